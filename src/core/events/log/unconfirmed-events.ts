// The events of this node whose broadcasts wait for a second member. ../confirming.ts completes them.

import type { NumberRange } from './number-set.ts'

export interface EventWait {
  /** The command that waits. */
  readonly id: number
  readonly event: { readonly ltime: bigint; readonly name: string }
  readonly seq: number
  readonly sinceMs: number
  readonly untilMs: number
}

export class UnconfirmedEvents {
  /** How often members were asked since no event waited. */
  tries = 0
  /** In ascending order. */
  #waits: EventWait[] = []
  #confirmedMs = 0

  get size(): number {
    return this.#waits.length
  }

  get numbers(): readonly number[] {
    return this.#waits.map(({ seq }) => seq)
  }

  /** Since when events wait, and none has been confirmed. */
  get waitsSinceMs(): number {
    return Math.max(this.#confirmedMs, this.#waits[0]?.sinceMs ?? 0)
  }

  add(wait: EventWait): void {
    if (this.size === 0) this.tries = 0
    this.#waits.push(wait)
  }

  /** Removes and returns the waits for these numbers. */
  takeHeld(ranges: readonly NumberRange[], nowMs: number): readonly EventWait[] {
    const oldest = this.#waits[0]
    const taken = ranges.flatMap(({ from, to }) => {
      const start = this.#indexOf(from)
      return this.#waits.splice(start, this.#indexOf(to + 1) - start)
    })
    // Receipts for later events must not postpone the repair of an earlier one.
    if (this.#waits[0] !== oldest) this.#confirmedMs = nowMs
    return taken
  }

  takeLate(nowMs: number): readonly EventWait[] {
    const late = this.#waits.filter(({ untilMs }) => untilMs <= nowMs)
    if (late.length > 0) this.#waits = this.#waits.filter(({ untilMs }) => untilMs > nowMs)
    return late
  }

  #indexOf(seq: number): number {
    const at = this.#waits.findIndex((wait) => wait.seq >= seq)
    return at < 0 ? this.size : at
  }
}
