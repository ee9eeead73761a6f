// A job in Nest's registry may also use `runOnce`, under the same name. It would find its key taken and
// never run, so the member that has taken the key permits one such call.

import type { Node } from '../../host/api/node-api.ts'
import { ofNode } from '../../host/base/copies.ts'
import type { ScheduledRun } from './options.ts'

interface Permit {
  readonly run: ScheduledRun
  readonly timer: NodeJS.Timeout
}

const VALID_MS = 60_000
const permitsOf = (node: Node) => ofNode(node, 'permits of jobs', () => new Map<string, Permit>())

export function grantPermit(node: Node, name: string, run: ScheduledRun): void {
  const permits = permitsOf(node)
  clearTimeout(permits.get(name)?.timer)
  permits.set(name, { run, timer: setTimeout(() => permits.delete(name), VALID_MS).unref() })
}

/** The run that the permit is for; undefined if there is none. */
export function takePermit(node: Node, name: string): ScheduledRun | undefined {
  const permits = permitsOf(node)
  const permit = permits.get(name)
  clearTimeout(permit?.timer)
  permits.delete(name)
  return permit?.run
}
