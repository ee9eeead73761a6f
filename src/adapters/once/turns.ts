// Decides what a member does when it gets the key of a run with `takeOver`.
//
// No member knows who else waits for that key. So one that is less fit to repeat the run passes its turn:
// it releases the key, pauses, and waits again. If no repeat has begun by its next turn, no fitter member is left.

import type { Millis } from '../../core/index.ts'
import type { History } from '../../host/schedules/run-notes.ts'

/**
 * `scheduler`: it got the tick, with the arguments for the job. `newcomer`: it got the job after the planned time.
 * `bystander`: it had the job then and got no tick, so it does not schedule the job.
 */
export type Standing = 'scheduler' | 'newcomer' | 'bystander'

export type Turn =
  | { readonly kind: 'run' }
  | { readonly kind: 'pass'; readonly pauseMs: Millis }
  | { readonly kind: 'lost'; readonly why: string }

const CRASH_REPEATS_MAX = 3
/** Also bounds a job whose failure makes the application call `leave()`. */
const REPEATS_MAX = 100

/** A member renews the note during its pause. That must stay below the minute by which a key outlasts a note. */
const PASSES = {
  scheduler: { count: 0, pauseMs: 0 },
  newcomer: { count: 1, pauseMs: 2000 },
  bystander: { count: 6, pauseMs: 30_000 },
} as const

const KEEPS_FAILING =
  'a scheduled job was cut off again and again, and is given up; check whether it ends or blocks its process, then run it by hand'
const UNSCHEDULED =
  'a scheduled job was cut off on another member, and no process that schedules it is left; run it by hand'

export class Turns {
  #starts = 0
  #passes = 0

  next(standing: Standing, { starts, leaves }: History): Turn {
    const crashes = starts - leaves
    if (crashes > CRASH_REPEATS_MAX || starts > REPEATS_MAX)
      return { kind: 'lost', why: KEEPS_FAILING }
    if (starts !== this.#starts) this.#passes = 0
    this.#starts = starts
    const { count, pauseMs } = PASSES[standing]
    if (this.#passes++ < count) return { kind: 'pass', pauseMs }
    return standing === 'bystander' ? { kind: 'lost', why: UNSCHEDULED } : { kind: 'run' }
  }
}
