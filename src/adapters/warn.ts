// Reports problems of adapters that have no caller to return to, as warnings of the process.

import type { Node } from '../host/api/node-api.ts'
import { REPORT_ERROR } from '../host/base/async/listeners.ts'
import { realClock } from '../host/base/clock.ts'
import { partOf } from '../host/base/copies.ts'
import { messageOf } from '../host/base/thrown.ts'
import { visible } from '../host/base/visible.ts'
import { mayWarn } from '../host/base/warning-limit.ts'

const clock = realClock()

/** Warns of each problem and subject at most once a minute, and returns whether it did. `problem` is a fixed text; values belong in `detail`. */
export function warn(problem: string, detail: unknown, subject = ''): boolean {
  if (!mayWarn(process, problem, subject, clock.now())) return false
  process.emitWarning(visible(`hearsay: ${problem}: ${messageOf(detail)}`, 2000))
  return true
}

/** Gives the error of a callback to the node's logger. An object that only wraps a node has none. */
export function reportError(node: Node, subject: string, error: unknown): void {
  const report = partOf<(error: unknown, subject: string) => void>(node, REPORT_ERROR)
  if (report) report(error, subject)
  else warn('a listener failed', error, subject)
}
