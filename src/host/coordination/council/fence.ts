// Stops the votes of a seat that the seeds have dropped while members are missing. listing.ts has the reason.

import type { Millis } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import type { TableHost } from '../hand-over/table.ts'
import type { Attendance } from './attendance.ts'
import { type Listed, type Listing, LOOK_UP_MS } from './listing.ts'
import type { Seat } from './term.ts'

export interface FenceParts {
  readonly host: TableHost
  readonly attendance: Attendance
  readonly listing: Listing
  readonly ownSeat: () => Seat | undefined
  /** Called after each look-up while this seat is fenced. */
  readonly onFenced: () => void
}

export class Fence {
  isUp = false
  /** The last look-up has listed only members, so a roll call can end the fence. */
  mayEnd = false
  readonly #parts: FenceParts
  readonly #alarm: Alarm
  #state: 'idle' | 'watching' | 'closed' = 'idle'
  #sinceMs: Millis = 0

  constructor(parts: FenceParts) {
    this.#parts = parts
    this.#alarm = parts.host.clock.alarm(() => void this.#lookUp())
  }

  /** Call it when a member has failed, or the term has changed. */
  watch(): void {
    if (this.#state !== 'idle' || !this.#isNeeded) return
    this.#state = 'watching'
    this.#sinceMs = this.#parts.host.clock.now()
    this.#alarm.set(this.#sinceMs)
  }

  close(): void {
    this.#state = 'closed'
    this.#alarm.clear()
  }

  get #isNeeded(): boolean {
    const { attendance, ownSeat } = this.#parts
    return ownSeat()?.listedBy !== undefined && (this.isUp || attendance.silent.length > 0)
  }

  async #lookUp(): Promise<void> {
    const { host, listing, onFenced } = this.#parts
    const listed = await listing.lookUp()
    if (this.#state === 'closed') return
    this.#state = this.#isNeeded ? 'watching' : 'idle'
    if (this.#state === 'idle') return
    this.#alarm.set(host.clock.now() + LOOK_UP_MS)
    if (listed === undefined) this.isUp ||= listing.isBlind(this.#sinceMs)
    else this.#judge(listed)
    if (this.isUp) onFenced()
  }

  /** Only listed members take over. So a seat need not stop while all of these are on its side. */
  #judge({ targetByAddress }: Listed): void {
    const { attendance, host, listing, ownSeat } = this.#parts
    const members = new Set(
      [...host.roster.names].map((name) => String(host.roster.view(name)?.address)),
    )
    const hasStrangers = [...targetByAddress.keys()].some(
      (address) =>
        !members.has(address) && !attendance.hasEndedAt(address, Number.NEGATIVE_INFINITY),
    )
    this.mayEnd = !hasStrangers
    if (!targetByAddress.has(ownSeat()?.address ?? '')) this.isUp ||= hasStrangers
    else if (!this.isUp)
      for (const silent of attendance.silent)
        if (attendance.isExcused(silent) && listing.isDelisted(silent.address))
          attendance.forget(silent.address)
  }
}
