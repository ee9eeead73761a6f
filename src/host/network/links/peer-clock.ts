// Tells how late a message of a member arrives, from the time of its own clock that it carries. The
// two clocks need not agree: the fastest message so far counts as not late at all.

import type { Millis } from '../../../core/index.ts'

/** The two clocks may drift apart at this rate, without a message seeming late. */
const DRIFT = 1e-4

/** The form in which a time travels. It wraps after 49 days. */
export const sendTimeOf = (nowMs: Millis): number => nowMs >>> 0

export class PeerClock {
  /** The send time of the fastest message, and our time of its arrival. */
  #sendTime: number | undefined
  #arrivedMs: Millis = 0
  #driftsSinceMs: Millis = 0

  /** Notes the send time of a message that arrives now. Returns for how long it was under way at least. */
  note(sendTime: number, nowMs: Millis): Millis {
    const passedMs = Math.floor(nowMs - this.#arrivedMs - (nowMs - this.#driftsSinceMs) * DRIFT)
    const lateMs = this.#sendTime === undefined ? 0 : (this.#sendTime + passedMs - sendTime) | 0
    if (lateMs < 0 || this.#sendTime === undefined) this.reset(sendTime, nowMs)
    return Math.max(0, lateMs)
  }

  /** Forgets earlier send times. The member's clock may have stood still, as in a suspended machine. */
  reset(sendTime: number, nowMs: Millis): void {
    this.#sendTime = sendTime
    this.#arrivedMs = nowMs
    this.#driftsSinceMs = nowMs
  }

  /** In a lasting overload all messages are late. More and more of their wait would pass for drift. */
  denyDrift(nowMs: Millis): void {
    this.#driftsSinceMs = nowMs
  }
}
