// Detects an overloaded event loop by ticks that come late. Meanwhile replicated state does less,
// so that there is time for failure detection.

/** A tick that is later than this shows an overload. */
const LATE_MS = 200
/** The overload ends this long after the last late tick. */
const RELIEF_MS = 1000
/** Pulls wait for at most this long, since a process may stay busy for hours. */
const PULLS_WAIT_MS = 1000

export class Overload {
  /** When the overload ends, if no more ticks come late. */
  untilMs = Number.NEGATIVE_INFINITY
  #sinceMs = 0

  isOn(nowMs: number): boolean {
    return nowMs < this.untilMs
  }

  delaysPulls(nowMs: number): boolean {
    return this.isOn(nowMs) && nowMs - this.#sinceMs < PULLS_WAIT_MS
  }

  /** Records how late a tick came. Returns whether an overload begins. */
  note(lagMs: number, nowMs: number): boolean {
    if (lagMs <= LATE_MS) return false
    const begins = !this.isOn(nowMs)
    // A turn can be longer than the relief. Only time on schedule ends a busy period.
    if (!this.isOn(nowMs - lagMs)) this.#sinceMs = nowMs
    this.untilMs = nowMs + RELIEF_MS
    return begins
  }
}
