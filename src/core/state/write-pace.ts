// Decides when the writes of a feed are sent. A key that is written again and again waits a moment, so
// that only its latest value travels.
//
// A feed is idle, waiting (`dueMs` is in the future), or due. Each write calls `noteWrite` and then
// `schedule`. A repeat, which replaces a recent write, waits for a budget of packets. Any other write,
// or `hurry`, makes all unsent writes due. The sender calls `take`, which makes a due feed idle.
//
// Invariant: a due feed stays due until it is taken, so a busy key cannot delay the write of another
// one.

import { TokenBucket } from '../base/token-bucket.ts'

/** A write counts as recent for at least one such period, and for less than three. */
const PERIOD_MS = 200
/** The packets that repeated writes may cause. */
const PACKETS_AT_ONCE = 90
const PACKETS_PER_SECOND = 300
/** One send counts as at most this many packets, so no write waits longer than 100 ms. */
const COST_MAX = 30
/** So many members answer a send for which a caller waits. */
const ANSWERS = 2
const NEVER = Number.POSITIVE_INFINITY

/** Tells recent versions from old ones, without a time for each. Versions rise with time, so one bound is enough. */
class RecentVersions {
  /** The lowest recent version: the first of the previous period, unless that is long ago. */
  lowest = 0
  #period = { sinceMs: Number.NEGATIVE_INFINITY, firstVersion: 0 }

  /** Records a write. It begins a new period if the last one is over. */
  note(version: number, nowMs: number): void {
    const ageMs = nowMs - this.#period.sinceMs
    if (ageMs < PERIOD_MS) return
    this.lowest = ageMs < 2 * PERIOD_MS ? this.#period.firstVersion : version
    this.#period = { sinceMs: nowMs, firstVersion: version }
  }
}

export class WritePace {
  /** When the unsent writes are due; Infinity while idle. */
  dueMs = NEVER
  readonly #packets = new TokenBucket(PACKETS_AT_ONCE, PACKETS_PER_SECOND)
  readonly #recent = new RecentVersions()
  /** From `noteWrite` for `schedule`: the last write has replaced a recent one. */
  #isRepeat = false
  /** From `schedule` for `take`: the packets that the send is charged with. */
  #cost = 0

  /** Records that `version` replaces the entry with version `replaced`; 0 if there was none. */
  noteWrite(version: number, replaced: number, nowMs: number): void {
    this.#recent.note(version, nowMs)
    this.#isRepeat = replaced >= this.#recent.lowest
  }

  /** Sets `dueMs` for the last write, which so many members need. */
  schedule(receivers: number, nowMs: number): void {
    if (this.dueMs <= nowMs) return
    this.#cost = this.#isRepeat ? Math.min(receivers, COST_MAX) : 0
    this.dueMs = this.#isRepeat ? this.#packets.nextAt(nowMs, this.#cost) : nowMs
  }

  /** Charges a send of repeats with its acknowledgements, too. */
  noteAnswered(receivers: number): void {
    if (this.#cost > 0) this.#cost = Math.min(receivers + ANSWERS, COST_MAX)
  }

  /** Ends the wait of the unsent writes. */
  hurry(nowMs: number): void {
    if (this.dueMs === NEVER) return
    this.dueMs = nowMs
    this.#cost = 0
  }

  /** Whether unsent writes may be sent now. If so, they count as sent. */
  take(nowMs: number): boolean {
    if (this.dueMs === NEVER) return true
    if (this.dueMs > nowMs) return false
    this.#packets.charge(nowMs, this.#cost)
    this.dueMs = NEVER
    return true
  }
}
