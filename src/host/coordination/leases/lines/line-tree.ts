// Chooses the member at which this node waits for a key. The seats, and then the members nearest to the key, form a
// tree with the first seat as its root. All other members spread over that tree.

import { Rendezvous } from '../../../base/rendezvous.ts'
import type { CoordinationHost } from '../../base/host.ts'
import { FEW } from '../../base/roster.ts'

const FAN_OUT = 8
const PARENTS = 3

/**
 * The parent of this node, and two substitutes. Empty for the root. Each ranks before this node, so members with
 * different views of one term form no cycle.
 */
export function parentsOf(
  { roster, selfName }: CoordinationHost,
  seats: readonly string[],
  key: string,
): readonly string[] {
  const innerCount = Math.ceil((roster.names.size + roster.leaves.size) / FEW)
  const nearest = roster.nearest(key, innerCount + PARENTS - 1)
  const ranked = [...new Set([...seats, ...nearest])].slice(
    0,
    Math.max(seats.length, innerCount + PARENTS - 1),
  )
  const rank = ranked.indexOf(selfName)
  // A busy member accepts connections slowly, so those near the root serve only other inner members.
  const lowest = ranked.slice(Math.floor(innerCount / FAN_OUT), innerCount)
  const first =
    rank >= 0
      ? Math.max(0, Math.floor((rank - 1) / FAN_OUT))
      : ranked.indexOf(new Rendezvous(lowest).first(selfName) ?? '')
  return ranked.slice(first, rank >= 0 ? rank : undefined).slice(0, PARENTS)
}
