// Compares the wall clock of this node with those of other members. If most of them differ by more
// than half a minute, this node's clock is wrong, and replicated state corrects it.

import type { Millis } from '../io.ts'
import { DRIFT_MAX_MS } from './clock.ts'

/** The clocks that suffice for a median in any cluster. */
const ENOUGH = 5
const ENTRIES_MAX = 64

export class PeerClocks {
  /** How far the clock of each member is ahead of this node's. */
  readonly #aheadByName = new Map<string, Millis>()

  /** How far the fastest known clock is ahead of this node's; minus infinity if none is known. */
  get mostAheadMs(): Millis {
    return Math.max(...this.#aheadByName.values())
  }

  note(name: string, aheadMs: Millis): void {
    this.#aheadByName.delete(name)
    this.#aheadByName.set(name, aheadMs)
    for (const oldest of this.#aheadByName.keys()) {
      if (this.#aheadByName.size > ENTRIES_MAX) this.#aheadByName.delete(oldest)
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
  shift(byMs: Millis): void {
    for (const [name, aheadMs] of this.#aheadByName) this.#aheadByName.set(name, aheadMs + byMs)
  }

  /** Whether enough members have sent their time. */
  isEnough(others: number): boolean {
    return this.#aheadByName.size >= neededOf(others)
  }

  /** The correction of this node's clock; 0 if it is right, or if too few others are known. */
  correctionMs(others: number): Millis {
    if (!this.isEnough(others)) return 0
    // This node's own clock takes part. Of two middle values, the smaller correction counts.
    const sorted = [0, ...this.#aheadByName.values()].sort((one, other) => one - other)
    const [low = 0, high = 0] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]]
    const medianMs = Math.abs(low) < Math.abs(high) ? low : high
    return Math.abs(medianMs) > DRIFT_MAX_MS / 2 ? Math.round(medianMs) : 0
  }
}

function neededOf(others: number): number {
  return Math.max(2, Math.min(ENOUGH, Math.ceil(others / 2)))
}
