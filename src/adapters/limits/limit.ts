// The limit with which a package compares its counts, and the option that says when its hits reach their owners.

import { configError, show } from '../../host/base/texts.ts'

/** The option that all stores of rate limits take. */
export interface WhenLateOptions {
  /**
   * With `'estimate'`, a hit far below its limit needs no round trip, and reaches the member that counts it within 100 ms.
   * The limit is as exact, but the remaining hits in the headers lag. Default `'wait'`: only hits to a late member are estimated.
   */
  readonly whenLate?: 'wait' | 'estimate' | undefined
}

export interface Limit {
  readonly hitsMax: number
  readonly reportsLater: boolean
}

/** Whether the option asks for estimates. Throws if it is invalid. */
export function wantsEstimates(whenLate: unknown = 'wait'): boolean {
  if (whenLate === 'wait' || whenLate === 'estimate') return whenLate === 'estimate'
  throw configError(`whenLate: 'wait' or 'estimate' expected, got ${show(whenLate)}`)
}

/** Undefined unless the package has passed a number, perhaps as text. */
export function limitOf(given: unknown, reportsLater: boolean): Limit | undefined {
  const hitsMax = Number(given)
  return Number.isNaN(hitsMax) ? undefined : { hitsMax, reportsLater }
}
