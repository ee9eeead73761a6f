// Detects an overloaded event loop by ticks that come late. Meanwhile replicated state does less,
// so that there is time for failure detection. Also detects a burst of writes, during which a comparison
// finds mostly writes that are on their way.

/** A tick that is later than this shows an overload. */
const LATE_MS = 200
/** The overload ends this long after the last late tick. */
const RELIEF_MS = 1000
/** Pulls wait for at most this long, since a process may stay busy for hours. */
const PULLS_WAIT_MS = 1000
/** A burst ends after such a pause. During a long one, a comparison may still start a pull this often. */
const BURST_PAUSE_MS = 250
const BURST_PULL_EVERY_MS = 5000
/** A busy loop needs two iterations for a window, so it gets this many more to read a full queue of the writer. */
const BURST_ITERATIONS = 24
/** An idle loop is up to this late, since alarms ring together. */
const IDLE_LAG_MS = 25
/** A busy loop reads 32 packets in an iteration, so it takes this many for the windows of two writers. */
const BACKLOG_ITERATIONS = 6

export class Overload {
  /** When the overload ends, if no more ticks come late. */
  untilMs = Number.NEGATIVE_INFINITY
  #sinceMs = 0
  #burstUntilMs = Number.NEGATIVE_INFINITY
  #burstPullMs = 0
  /** About the duration of an event loop iteration, by the latest ticks; 0 while it is idle. */
  #iterationMs = 0

  isOn(nowMs: number): boolean {
    return nowMs < this.untilMs
  }

  delaysPulls(nowMs: number): boolean {
    return this.isOn(nowMs) && nowMs - this.#sinceMs < PULLS_WAIT_MS
  }

  isInBurst(nowMs: number): boolean {
    return nowMs < this.#burstUntilMs
  }

  /** Records that packets carry writes in bulk. */
  noteBurst(nowMs: number): void {
    if (!this.isInBurst(nowMs)) this.#burstPullMs = nowMs + BURST_PULL_EVERY_MS
    this.#burstUntilMs = nowMs + BURST_PAUSE_MS + 2 * this.#iterationMs
  }

  /** How long a packet may wait unread in the socket. */
  backlogMs(nowMs: number): number {
    return this.isInBurst(nowMs) ? BACKLOG_ITERATIONS * this.#iterationMs : 0
  }

  /** Whether a difference in a comparison may start a pull now. If so, that pull counts. */
  admitsRepair(nowMs: number): boolean {
    const dueMs = this.#burstPullMs + BURST_ITERATIONS * this.#iterationMs
    if (this.isInBurst(nowMs) && nowMs < dueMs) return false
    this.#burstPullMs = nowMs + BURST_PULL_EVERY_MS
    return true
  }

  /** Records how late a tick came. Returns whether an overload begins. */
  note(lagMs: number, nowMs: number): boolean {
    const iterationMs = Math.max(lagMs, 0.75 * this.#iterationMs)
    this.#iterationMs = iterationMs > IDLE_LAG_MS ? Math.min(iterationMs, RELIEF_MS) : 0
    if (lagMs <= LATE_MS) return false
    const begins = !this.isOn(nowMs)
    // An iteration can be longer than the relief. Only time on schedule ends a busy period.
    if (!this.isOn(nowMs - lagMs)) this.#sinceMs = nowMs
    this.untilMs = nowMs + RELIEF_MS
    return begins
  }
}
