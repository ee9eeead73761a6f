// Ends a wait that a load has prolonged, before a call with a time limit suffers from it.
//
// No call ends the wait before its plain end. After that, a call gives it a small share of the time that the
// call has left, and keeps the rest for its work. This share counts in plain time, as the limit itself does.

import type { Millis } from '../../core/index.ts'
import type { Waiting } from '../api/waiting-api.ts'
import type { Clock } from '../base/clock.ts'
import { Deadline, NEVER } from '../base/deadline.ts'

const SHARE = 0.1
/** Seeds that are well answer within this time. It is the share of a limit that is unknown, or has passed. */
const ANSWER_MS = 250
/** Seeds that have not answered within this part of the wait are not well. */
const PATIENCE_MS = 1000

interface Limit {
  readonly endMs: Millis
  readonly hasSignal: boolean
}

interface ProlongedWaitParts {
  readonly clock: Clock
  readonly plainMs: Millis
  /** The time of the wait so far, without its loads. */
  readonly usedMs: () => Millis
  readonly end: () => void
}

export class ProlongedWait {
  readonly #clock: Clock
  readonly #plainEndMs: Millis
  readonly #usedMs: () => Millis
  /** The shares begin here, or after a load that covers this time. */
  readonly #sharesFromMs: Millis
  readonly #shares: Deadline
  readonly #end: Deadline
  readonly #limits: Limit[] = []
  #isLimited = false
  #isAnswered = false

  constructor({ clock, plainMs, usedMs, end }: ProlongedWaitParts) {
    this.#clock = clock
    this.#usedMs = usedMs
    this.#plainEndMs = clock.now() + plainMs
    this.#sharesFromMs = this.#plainEndMs - ANSWER_MS
    this.#shares = new Deadline(clock, () => this.#beginShares(clock.now()))
    this.#end = new Deadline(clock, end)
  }

  /** Whether this limit outlasts the plain wait. Such a call gets its try, however late a load makes it. */
  outlasts({ timeoutMs = NEVER }: Waiting): boolean {
    return this.#clock.now() + timeoutMs >= this.#plainEndMs
  }

  /** Adds a call that waits. Returns whether the wait must end at once. */
  add({ signal, timeoutMs = NEVER }: Waiting): boolean {
    const nowMs = this.#clock.now()
    const limit = { endMs: nowMs + timeoutMs, hasSignal: signal !== undefined }
    if (limit.endMs < this.#plainEndMs || (limit.endMs === NEVER && !limit.hasSignal)) return false
    this.#limits.push(limit)
    if (nowMs >= this.#sharesFromMs) return this.#beginShares(nowMs) <= nowMs
    this.#shares.by(this.#sharesFromMs)
    return false
  }

  /** One seed has answered. Calls with a limit do not prolong the wait for the others. */
  noteAnswer(): void {
    this.#isAnswered = true
    if (this.#isLimited) this.#end.by(this.#plainEndMs)
  }

  stop(): void {
    this.#limits.length = 0
    this.#shares.stop()
    this.#end.stop()
  }

  /** Returns when the first share ends. */
  #beginShares(nowMs: Millis): Millis {
    const answerMs = this.#usedMs() < PATIENCE_MS ? ANSWER_MS : 0
    let shareMs = NEVER
    for (const { endMs, hasSignal } of this.#limits.splice(0)) {
      const ofLimitMs = endMs < nowMs ? answerMs : SHARE * (endMs - nowMs)
      shareMs = Math.min(shareMs, ofLimitMs, hasSignal ? answerMs : NEVER)
    }
    if (shareMs === NEVER) return NEVER
    this.#isLimited = true
    const atMs = Math.max(this.#plainEndMs, nowMs + (this.#isAnswered ? 0 : shareMs))
    this.#end.by(atMs)
    return atMs
  }
}
