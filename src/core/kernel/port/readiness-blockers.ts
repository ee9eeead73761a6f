// Tracks the reasons why other members do not accept this node or its events although it has
// joined. The host's `ready()` waits until there are none.

import type { Obstacle } from '../../contract/io.ts'
import { notify, type Port } from './parts.ts'

/** Adds an obstacle, in place of one of the same kind, and reports it to the host. */
export function addObstacle(parts: Port, obstacle: Obstacle): void {
  parts.obstacles.set(obstacle.kind, obstacle)
  reportObstacle(parts)
}

/** Removes an obstacle, if there is one of this kind. */
export function removeObstacle(parts: Port, kind: Obstacle['kind']): void {
  if (parts.obstacles.delete(kind)) reportObstacle(parts)
}

function reportObstacle(parts: Port): void {
  // A taken name is reported first, because no other obstacle can go away before it.
  const [first] = parts.obstacles.values()
  const obstacle = parts.obstacles.get('name-taken') ?? first
  notify(parts, { kind: 'obstacle', obstacle })
}
