// The messages between a sweep and its worker threads.

import type { DrawOptions } from '../sim/storm/draw.ts'
import type { Counts as StormCounts } from '../sim/storm/event-counts.ts'
import type { Measured } from '../sim/storm/liveness.ts'
import type { StormFailure, StormOutcome } from '../sim/storm/run.ts'

export interface Task {
  readonly seed: number
  readonly options: DrawOptions
}

/** A storm's outcome without its plan and transitions, which would be most of the data. */
export interface Result {
  readonly seed: number
  readonly failure: StormFailure | undefined
  readonly counts: StormCounts
  readonly measured: readonly Measured[]
  readonly lastedMs: number
}

export function resultOf(outcome: StormOutcome): Result {
  const { plan, failure, counts, measured, lastedMs } = outcome
  return { seed: plan.seed, failure, counts, measured, lastedMs }
}
