// Ends a wait that a load has prolonged, before a call with a time limit suffers from it.
//
// No call ends the wait before its plain end. After that, a call gives it a small share of the time that the
// call has left, and keeps the rest for its work. This share counts in plain time, as the limit itself does.

import type { Millis } from '../../core/index.ts'
import type { Waiting } from '../api/waiting-api.ts'
import type { Clock } from '../base/clock.ts'
import { Deadline, NEVER } from '../base/deadline.ts'

const SHARE = 0.1
/** A signal does not show its limit. Seeds that are well answer within this time. */
const SIGNAL_MS = 250

interface Limit {
  readonly endMs: Millis
  readonly hasSignal: boolean
}

export class ProlongedWait {
  readonly #clock: Clock
  readonly #plainEndMs: Millis
  /** The shares begin here, or after a load that covers this time. */
  readonly #sharesFromMs: Millis
  readonly #shares: Deadline
  readonly #end: Deadline
  readonly #limits: Limit[] = []
  #isLimited = false
  #isAnswered = false

  constructor(clock: Clock, plainMs: Millis, end: () => void) {
    this.#clock = clock
    this.#plainEndMs = clock.now() + plainMs
    this.#sharesFromMs = this.#plainEndMs - SIGNAL_MS
    this.#shares = new Deadline(clock, () => this.#beginShares(clock.now()))
    this.#end = new Deadline(clock, end)
  }

  /** Adds a call that waits. Returns whether the wait must end at once. */
  add({ signal, timeoutMs = NEVER }: Waiting): boolean {
    const nowMs = this.#clock.now()
    const limit = { endMs: nowMs + timeoutMs, hasSignal: signal !== undefined }
    if (limit.endMs <= this.#plainEndMs || (limit.endMs === NEVER && !limit.hasSignal)) return false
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

  /** Returns when the first share ends. A call whose limit has passed during a load is lost, and has none. */
  #beginShares(nowMs: Millis): Millis {
    let shareMs = NEVER
    for (const { endMs, hasSignal } of this.#limits.splice(0))
      if (endMs >= nowMs)
        shareMs = Math.min(shareMs, SHARE * (endMs - nowMs), hasSignal ? SIGNAL_MS : NEVER)
    if (shareMs === NEVER) return NEVER
    this.#isLimited = true
    const atMs = Math.max(this.#plainEndMs, nowMs + (this.#isAnswered ? 0 : shareMs))
    this.#end.by(atMs)
    return atMs
  }
}
