// Judges which members are late. A member is late while a request of hearsay's own has waited for its
// receipt for longer than 10 ms plus twice the usual round trip. An answer carries the receipt; a request
// that waits by design, as for the end of a run, gets the receipt alone.
//
// Invariant: a block of this process makes no member late. The verdict falls only after arrived bytes
// were read, and a request that a block may have kept from being written gets its time once more.

import type { Millis } from '../../../core/index.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { NEVER } from '../../base/deadline.ts'
import { RoundTrips } from './round-trips.ts'

/** The open requests at one member. */
interface Debt {
  /** The oldest comes first. */
  readonly sentMsByRequest: Map<object, Millis>
  /** The end of the block of this process that excuses the oldest request. */
  excusedMs: Millis | undefined
  isLate: boolean
}

const MARGIN_MS = 10
/** An alarm that rings this much too late shows a block of this process. */
const BLOCK_MS = 5

export class Lateness {
  readonly roundTrips = new RoundTrips()
  readonly #clock: Clock
  readonly #onLate: (name: string) => void
  readonly #debtByName = new Map<string, Debt>()
  readonly #alarm: Alarm
  #alarmAtMs = NEVER

  constructor(clock: Clock, onLate: (name: string) => void) {
    this.#clock = clock
    this.#onLate = onLate
    this.#alarm = clock.alarm(() => {
      const rangMs = clock.now()
      const hasBlocked = rangMs - this.#alarmAtMs > BLOCK_MS
      clock.soon(() => this.#look(rangMs, hasBlocked))
    })
  }

  afterMs(name: string): Millis {
    return MARGIN_MS + 2 * this.roundTrips.usualMs(name)
  }

  has(name: string): boolean {
    return this.#debtByName.get(name)?.isLate === true
  }

  /** Whether this member is late, and no other. */
  hasOnly(name: string): boolean {
    return (
      this.has(name) && [...this.#debtByName.values()].filter(({ isLate }) => isLate).length === 1
    )
  }

  /** Notes a request. `settled` must follow. */
  asked(name: string, request: object): void {
    const nowMs = this.#clock.now()
    const debt = this.#debtByName.get(name)
    if (debt !== undefined) return void debt.sentMsByRequest.set(request, nowMs)
    const sentMsByRequest = new Map<object, Millis>().set(request, nowMs)
    this.#debtByName.set(name, { sentMsByRequest, excusedMs: undefined, isLate: false })
    this.#lookBy(nowMs + this.afterMs(name))
  }

  settled(name: string, request: object, hasArrived: boolean): void {
    const debt = this.#debtByName.get(name)
    const sentMs = debt?.sentMsByRequest.get(request)
    if (debt === undefined || sentMs === undefined) return
    const nowMs = this.#clock.now()
    // The requests that one block has kept waiting are a single sample.
    if (hasArrived && (debt.sentMsByRequest.size === 1 || !debt.isLate))
      this.roundTrips.note(name, nowMs - sentMs, nowMs)
    debt.sentMsByRequest.delete(request)
    debt.excusedMs = undefined
    if (debt.sentMsByRequest.size === 0) this.#endDebt(name)
    else if (debt.isLate) this.#judge(name, debt, nowMs)
  }

  /** An alarm that rings for nothing would cost more than the request. */
  #endDebt(name: string): void {
    this.#debtByName.delete(name)
    if (this.#debtByName.size > 0) return
    this.#alarmAtMs = NEVER
    this.#alarm.clear()
  }

  #look(rangMs: Millis, hasBlocked: boolean): void {
    this.#alarmAtMs = NEVER
    for (const [name, debt] of this.#debtByName) {
      if (debt.isLate) continue
      if (hasBlocked) debt.excusedMs ??= rangMs
      if (this.#judge(name, debt, rangMs)) this.#onLate(name)
    }
  }

  #judge(name: string, debt: Debt, atMs: Millis): boolean {
    const [oldestMs = NEVER] = debt.sentMsByRequest.values()
    const dueMs = Math.max(oldestMs, debt.excusedMs ?? oldestMs) + this.afterMs(name)
    debt.isLate = atMs >= dueMs
    if (!debt.isLate) this.#lookBy(dueMs)
    return debt.isLate
  }

  #lookBy(atMs: Millis): void {
    if (atMs >= this.#alarmAtMs) return
    this.#alarmAtMs = atMs
    this.#alarm.set(atMs)
  }
}
