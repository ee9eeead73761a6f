// Compares the wall clock of this node with those of other members. If most of them differ by more
// than half a minute, this node's clock is wrong, and replicated state corrects it. For the expiry of
// keys, smaller differences count as well.

import { BoundedMap } from '../base/bounded-map.ts'
import { DRIFT_MAX_MS } from './lattices/clock.ts'

/** The clocks that suffice for a median in any cluster. */
const ENOUGH = 5
const ENTRIES_MAX = 64
/** Later answers to a question for the time are ignored. */
export const ANSWER_MS = 5000
/** Clocks that differ by less count as equal. */
export const TOLERANCE_MS = 250

export class PeerClocks {
  /** How far the clock of each member is ahead of this node's. */
  readonly #aheadByName = new BoundedMap<string, number>(ENTRIES_MAX)

  /** How far the fastest known clock is ahead of this node's; minus infinity if none is known. */
  get mostAheadMs(): number {
    return Math.max(...this.#aheadByName.values())
  }

  /**
   * Notes an answer that took `tookMs`: the member's clock is ahead by `leastMs`, or by up to that much
   * more. The estimate moves only as far as needed, so a slow answer makes no clock look wrong.
   */
  note(name: string, leastMs: number, tookMs = 0): void {
    const aheadMs = Math.min(leastMs + tookMs, Math.max(leastMs, this.#aheadByName.get(name) ?? 0))
    this.#aheadByName.setNewest(name, aheadMs)
  }

  #keepLatest(count: number): void {
    for (const oldest of this.#aheadByName.keys()) {
      if (this.#aheadByName.size > count) this.#aheadByName.delete(oldest)
    }
  }

  /** Forgets the clocks of former members, the oldest first, as long as enough clocks are left. */
  forgetFormer(isMember: (name: string) => boolean, others: number): void {
    for (const name of this.#aheadByName.keys()) {
      if (this.#aheadByName.size > neededOf(others) && !isMember(name))
        this.#aheadByName.delete(name)
    }
  }

  /** Adapts the differences after this node's clock was set back. */
  shift(byMs: number): void {
    // The other clocks may have been set too, so the next answers must be able to outvote the old ones.
    if (Math.abs(byMs) >= TOLERANCE_MS) this.#keepLatest(ENOUGH)
    for (const [name, aheadMs] of this.#aheadByName) this.#aheadByName.set(name, aheadMs + byMs)
  }

  /** Whether enough members have sent their time. */
  isEnough(others: number): boolean {
    return this.#aheadByName.size >= neededOf(others)
  }

  /**
   * The correction of this node's clock; 0 if it is right, or if too few others are known. Between two equal
   * halves it stays near `presentMs`, the correction so far: clocks that have jumped win no tie.
   */
  correctionMs(others: number, presentMs: number = 0): number {
    if (!this.isEnough(others)) return 0
    const medianMs = nearer(...this.#middle(), presentMs)
    return Math.abs(medianMs) > DRIFT_MAX_MS / 2 ? Math.round(medianMs) : 0
  }

  /**
   * How far the time that all members agree on is ahead of this node's; undefined if too few are known.
   * Of two middle clocks all take the later one, unless they are over a minute apart.
   */
  agreedAheadMs(others: number): number | undefined {
    if (this.#aheadByName.size < Math.min(others, neededOf(others))) return undefined
    const [low, high] = this.#middle()
    return Math.round(high - low > DRIFT_MAX_MS ? nearer(low, high) : high)
  }

  /** How far two halves of all members are apart, if that is too far to agree on a time. */
  splitMs(others: number): number | undefined {
    const [low, high] = this.#middle()
    const isSplit = this.#aheadByName.size >= others && high - low > DRIFT_MAX_MS
    return isSplit ? Math.round(high - low) : undefined
  }

  /** The two middle clocks, this node's included; the same one twice if their number is odd. */
  #middle(): readonly [low: number, high: number] {
    const sorted = [0, ...this.#aheadByName.values()].sort((one, other) => one - other)
    return [sorted[(sorted.length - 1) >> 1] ?? 0, sorted[sorted.length >> 1] ?? 0]
  }
}

/** Of two corrections, the one that is nearer to `toMs`. */
function nearer(low: number, high: number, toMs: number = 0): number {
  return Math.abs(low - toMs) < Math.abs(high - toMs) ? low : high
}

function neededOf(others: number): number {
  return Math.max(2, Math.min(ENOUGH, Math.ceil(others / 2)))
}
