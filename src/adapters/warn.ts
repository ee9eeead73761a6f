// Reports problems of adapters that have no caller to return to, as warnings of the process.

import { realClock } from '../host/base/clock.ts'
import { messageOf } from '../host/base/thrown.ts'

const QUIET_MS = 60_000
const clock = realClock()
const quietUntilByProblem = new Map<string, number>()

/** Warns of each problem at most once a minute, and returns whether it did. `problem` is a fixed text; values belong in `detail`. */
export function warn(problem: string, detail: unknown): boolean {
  if (clock.now() < (quietUntilByProblem.get(problem) ?? 0)) return false
  quietUntilByProblem.set(problem, clock.now() + QUIET_MS)
  process.emitWarning(`hearsay: ${problem}: ${messageOf(detail)}`)
  return true
}

/** Warns of options that an adapter does not have, such as those for the connection to Redis. */
export function warnOfUnused(adapter: string, unused: object): void {
  const names = Object.keys(unused).join(', ')
  if (names !== '') warn(`${adapter} ignores some options`, `${names}; remove them`)
}
