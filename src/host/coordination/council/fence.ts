// Stops the votes of a listed seat from which other members may have taken over. listing.ts has the reason.
//
// The seat looks itself up while members are missing. A paused process cannot do that, so a long pause fences it too.
// `isUp` reads the clock, so that holds at once after the pause, before any timer has run.

import type { Millis } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import { invariant } from '../../base/invariant.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Attendance } from './attendance.ts'
import { BLIND_MS, type Listed, type Listing, LOOK_UP_MS } from './listing.ts'
import type { Seat } from './term.ts'

export interface FenceParts {
  readonly host: CoordinationHost
  readonly attendance: Attendance
  readonly listing: Listing
  /** Called when `isDropped` may have risen. */
  readonly onNews: () => void
  /** Called after each look-up at which a roll call can end the fence. */
  readonly onMayEnd: () => void
}

export class Fence {
  /** The seeds have dropped this seat, or give no answer. */
  isDropped = false
  /** The last look-up has listed this seat, or only members. So a roll call may end the fence. */
  mayEnd = false
  readonly #parts: FenceParts
  readonly #alarm: Alarm
  /** The seat of this node, if the seeds have listed it. */
  #seat: Seat | undefined
  #hasPaused = false
  #isLookingUp = false
  /** Whether the seeds list a process that is no member; undefined before the first look-up of a term. */
  #hasStrangers: boolean | undefined
  /** By the wall clock, since the monotonic one may stop while a machine is suspended. */
  #awakeMs: Millis = 0
  #missingSinceMs: Millis | undefined

  constructor(parts: FenceParts) {
    this.#parts = parts
    this.#alarm = parts.host.clock.alarm(() => this.check())
  }

  get isUp(): boolean {
    this.#hasPaused ||= this.#seat !== undefined && this.#wallMs() >= this.#awakeMs + BLIND_MS
    return this.isDropped || this.#hasPaused
  }

  /** Follows the seat of this node in a new term. After a roll call, or without a seat, the fence has no reason. */
  follow(seat: Seat | undefined, isFounded: boolean): void {
    const staysUp = this.isUp && !isFounded && seat !== undefined
    if (!staysUp) {
      this.isDropped = this.#hasPaused = this.mayEnd = false
      this.#awakeMs = this.#wallMs()
    }
    if (this.#seat === undefined) this.#hasStrangers = this.#missingSinceMs = undefined
    this.#seat = seat?.listedBy === undefined ? undefined : seat
    // A newcomer has not seen the members fail that were cut off before it began.
    this.#hasStrangers ||= undefined
    this.check()
    invariant(this.isUp || !staysUp, 'a fenced seat votes again only after a roll call')
  }

  /** Call it when a member has failed. */
  check(): void {
    const { attendance, host, listing } = this.#parts
    if (this.#seat === undefined) return this.#alarm.clear()
    const isNeeded = this.isUp || this.#hasStrangers === true || attendance.silent.length > 0
    this.#awakeMs = this.#wallMs()
    this.#alarm.set(host.clock.now() + LOOK_UP_MS)
    this.#missingSinceMs = isNeeded ? (this.#missingSinceMs ?? host.clock.now()) : undefined
    this.isDropped ||= this.#missingSinceMs !== undefined && listing.isBlind(this.#missingSinceMs)
    if (this.isDropped) this.#parts.onNews()
    if ((isNeeded || this.#hasStrangers === undefined) && !this.#isLookingUp) void this.#lookUp()
  }

  close(): void {
    this.follow(undefined, false)
  }

  #wallMs(): Millis {
    const { clock } = this.#parts.host
    return clock.now() + clock.wallOffset()
  }

  async #lookUp(): Promise<void> {
    this.#isLookingUp = true
    const listed = await this.#parts.listing.lookUp()
    this.#isLookingUp = false
    if (listed === undefined || this.#seat === undefined) return
    this.#judge(listed, this.#seat)
    this.#parts.onNews()
    if (this.isUp && this.mayEnd) this.#parts.onMayEnd()
  }

  /** Only listed members take over. So a seat need not stop while all of these are on its side. */
  #judge({ targetByAddress }: Listed, own: Seat): void {
    const { attendance, host, listing } = this.#parts
    const members = new Set([...host.roster.names].map((name) => host.roster.addressOf(name)))
    const isStranger = (address: string) =>
      !members.has(address) && !attendance.hasEndedAt(address, Number.NEGATIVE_INFINITY)
    const hasStrangers = [...targetByAddress.keys()].some(isStranger)
    this.#hasStrangers = hasStrangers
    this.mayEnd = !hasStrangers || targetByAddress.has(own.address)
    if (!targetByAddress.has(own.address)) this.isDropped ||= hasStrangers
    else if (!this.isUp)
      for (const silent of attendance.silent)
        if (attendance.isExcused(silent) && listing.isDelisted(silent.address))
          attendance.forget(silent.address)
  }
}
