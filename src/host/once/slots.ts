// The keys that this member remembers as taken, each with the run that took it. Time and the state
// of members come in as arguments.

import type { Millis } from '../../core/index.ts'
import { ExpiringRows } from '../hand-over/expiring-rows.ts'
import type { Placed } from '../hand-over/table.ts'

/** `asked`: the run still collects votes. `done`: the key stays taken if its holder fails. */
export type Stage = 'asked' | 'running' | 'done'

/** A key that is taken. */
export interface Slot extends Placed {
  readonly key: string
  /** Identifies the attempt that took it. Begins with the id of its process. */
  readonly run: string
  /** The member that made the call, and its address. */
  readonly holder: string
  readonly address: string
  readonly stage: Stage
  readonly hasQuorum: boolean
  /** When the run began, by the clock of its holder. It only decides which of two runs aborts. */
  readonly sinceMs: Millis
  readonly untilMs: Millis
}

export interface SlotsParts {
  /** Whether a member has failed or left. */
  readonly isGone: (member: string) => boolean
}

/** The most keys that a member remembers. */
export const SLOTS_MAX = 100_000
/**
 * Released runs are remembered, since copies of their leases may still be on the way. A copy that comes
 * later only keeps the key taken until that lease ends.
 */
const RELEASED_MS = 60_000
const RELEASED_MAX = 10_000
const RIVALS_MAX = 8
const RANK: Readonly<Record<Stage, number>> = { asked: 0, running: 1, done: 2 }

export class Slots {
  readonly #parts: SlotsParts
  readonly #slots = new ExpiringRows<Slot>(SLOTS_MAX)
  /**
   * Leases with a quorum that arrived while another one had their key. That one may be an outdated
   * copy, so they take its place when it ends.
   */
  readonly #rivals = new ExpiringRows<{ untilMs: Millis; slots: readonly Slot[] }>(SLOTS_MAX)
  readonly #released = new ExpiringRows(RELEASED_MAX)
  /** No key is taken after this time. */
  lastUntilMs: Millis = 0

  constructor(parts: SlotsParts) {
    this.#parts = parts
  }

  keys(now: Millis): readonly string[] {
    return this.#slots.keys(now)
  }

  /** The run that has a key now. */
  get(key: string, now: Millis): Slot | undefined {
    const slot = this.#slots.get(key, now)
    if (slot !== undefined && !this.#hasEnded(slot, now)) return slot
    const [next] = this.#rivalsOf(key, now)
    if (next !== undefined) this.#slots.set(key, next, now)
    return next
  }

  /** Takes a key that no other run has won. Returns the run that has it now; undefined without room. */
  take(slot: Slot, now: Millis): Slot | undefined {
    const held = this.get(slot.key, now)
    const isWon = held !== undefined && held.run !== slot.run && held.stage !== 'asked'
    return isWon ? held : this.merge(slot, now)
  }

  /** The same for a run that has won already. Of two such runs, all members keep the same one. */
  merge(slot: Slot, now: Millis): Slot | undefined {
    const held = this.get(slot.key, now)
    if (held?.run !== slot.run && held?.stage === 'running' && isSafeLease(slot))
      this.#noteRival(slot, now)
    if (slot.stage === 'done') this.#dropRival(slot.key, slot.run, now)
    if (held !== undefined && (this.#hasEnded(slot, now) || !replaces(slot, held))) return held
    const untilMs =
      held !== undefined && held.run !== slot.run && isSafeLease(held) ? held.untilMs : 0
    const next = { ...slot, untilMs: Math.max(slot.untilMs, untilMs) }
    if (!this.#slots.set(slot.key, next, now)) return undefined
    this.lastUntilMs = Math.max(this.lastUntilMs, next.untilMs)
    return next
  }

  /** Withdraws the vote for a run that has not won. */
  withdraw(key: string, run: string, now: Millis): void {
    if (this.#slots.get(key, now)?.run === run) this.#slots.delete(key)
    this.#dropRival(key, run, now)
  }

  /** Frees the key of a run that has ended unfinished. */
  release(key: string, run: string, now: Millis): void {
    if (this.#slots.get(key, now)?.stage !== 'done') this.withdraw(key, run, now)
    this.#released.setEvicting(run, { untilMs: now + RELEASED_MS }, now)
  }

  #rivalsOf(key: string, now: Millis): readonly Slot[] {
    return this.#rivals.get(key, now)?.slots.filter((slot) => !this.#hasEnded(slot, now)) ?? []
  }

  /** Keeps the longest lease of each run. */
  #noteRival(slot: Slot, now: Millis): void {
    const slots = [slot, ...this.#rivalsOf(slot.key, now)]
      .sort((one, other) => other.untilMs - one.untilMs)
      .filter(({ run }, at, all) => all.findIndex((one) => one.run === run) === at)
      .slice(0, RIVALS_MAX)
    this.#rivals.set(slot.key, { slots, untilMs: (slots[0] ?? slot).untilMs }, now)
  }

  #dropRival(key: string, run: string, now: Millis): void {
    const rivals = this.#rivals.get(key, now)
    if (rivals !== undefined) rivals.slots = rivals.slots.filter((slot) => slot.run !== run)
  }

  #hasEnded(slot: Slot, now: Millis): boolean {
    if (slot.untilMs <= now) return true
    if (slot.stage === 'done') return false
    if (this.#released.get(slot.run, now) !== undefined) return true
    return !isSafeLease(slot) && this.#parts.isGone(slot.holder)
  }
}

/** Such a lease lasts although its holder counts as failed, since the holder may only be slow. */
function isSafeLease({ hasQuorum, stage }: Slot): boolean {
  return hasQuorum && stage === 'running'
}

/** Whether a slot takes the place of another at a voter. */
function replaces(slot: Slot, held: Slot): boolean {
  if (slot.stage !== held.stage) return RANK[slot.stage] > RANK[held.stage]
  if (slot.stage === 'done') return false
  if (slot.run === held.run) return slot.untilMs > held.untilMs
  if (slot.stage === 'asked' || held.hasQuorum) return false
  return slot.hasQuorum || isLater(slot, held)
}

/** Whether a running job must abort because a voter has another run. Voters keep each of two leases with a quorum. */
export function mustYield(own: Slot, rival: Slot): boolean {
  return own.hasQuorum ? isSafeLease(rival) && isLater(rival, own) : replaces(rival, own)
}

/** The later of two runs wins, since the earlier one may be left over from a process that has ended. */
function isLater(slot: Slot, held: Slot): boolean {
  return slot.sinceMs === held.sinceMs ? slot.run > held.run : slot.sinceMs > held.sinceMs
}
