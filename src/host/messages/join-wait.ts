// Decides how long calls wait for a join. The wait lasts 5 s, but a load must not use up its last part,
// or it would end before this node has read the answers of its seeds.
//
// The wait is due after 5 s of plain time, and overdue from then on. Callers can only shorten the overdue part.

import type { Millis } from '../../core/index.ts'
import { SteppedWait } from '../async/stepped-wait.ts'
import type { Alarm, Clock } from '../base/clock.ts'
import { Deadline } from '../base/deadline.ts'

/** The first member of a cluster may never find a seed, and must work too. */
export const JOIN_MS = 5000
/** A seed that is well answers within this time. */
const ANSWER_MS = 250
/** A join takes several turns of the event loop, so the last part has several steps. */
const STEP_MS = 50

export class JoinWait {
  /** Set by an alarm, so that the calls of the turn that has blocked still wait for its end. */
  isOverdue = false
  readonly #clock: Clock
  readonly #dueMs: Millis
  readonly #due: Alarm
  readonly #steps: SteppedWait
  readonly #deadline: Deadline
  readonly #end: () => void

  constructor(clock: Clock, end: () => void) {
    this.#clock = clock
    this.#end = end
    this.#dueMs = clock.now() + JOIN_MS
    this.#deadline = new Deadline(clock, end)
    this.#due = clock.alarm(() => {
      this.isOverdue = true
    })
    this.#due.set(this.#dueMs)
    this.#steps = new SteppedWait(clock, { stepMs: STEP_MS, onStep: () => this.#step() })
    this.#steps.begin(JOIN_MS)
  }

  isDueWithin(ms: Millis): boolean {
    return this.#clock.now() + ms >= this.#dueMs
  }

  /** Ends the wait within this time, but not before it is due. */
  endWithin(ms: Millis): void {
    if (this.isOverdue && ms === 0) this.#end()
    else this.#deadline.by(Math.max(this.#dueMs, this.#clock.now() + ms))
  }

  /** The first seed to answer may have just started itself, and know nobody. The others get a moment more. */
  noteAnswer(): void {
    if (this.isOverdue) this.#end()
    else this.#deadline.by(Math.min(this.#dueMs, this.#clock.now() + ANSWER_MS))
  }

  stop(): void {
    this.#due.clear()
    this.#steps.stop()
    this.#deadline.stop()
  }

  #step(): void {
    if (this.isDueWithin(ANSWER_MS)) this.#steps.shorten(ANSWER_MS)
    if (this.#steps.isRunning) return
    if (this.isDueWithin(0)) this.#end()
    else this.#deadline.by(this.#dueMs)
  }
}
