// What the member table has shown about other processes: which live, which have ended, and which have fallen silent.
// It sends nothing.
//
// Silence is never an end. A process has ended if it has left, if its port has refused a connection, or
// if another process has taken its address. The table forgets that when a successor takes the name, so it is kept here.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import {
  type Address,
  type Change,
  isLiving,
  type MemberView,
  type Millis,
} from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Roster } from '../base/roster.ts'
import { LEASE_MS } from '../base/times.ts'
import type { Absentee } from './messages.ts'
import { SEASON_MS, TOGETHER_MS } from './seating.ts'
import { isQuorum, type Seat, type Term } from './term.ts'

const REMEMBERED_MAX = 4096
const FORMER_PLACES_MAX = 64
/** No cache of the seeds lists an ended process for so long. */
const ADDRESS_KEPT_MS = 86_400_000
/** The verdicts that one partition causes fall within this time. */
const VERDICT_MS = 60_000

/** After `left` and `removed`, the runs of the process may go on. */
type End = 'exited' | 'left' | 'removed'

export interface Silent extends Absentee {
  readonly sinceMs: Millis
}

interface Presence {
  readonly runId: number | undefined
  readonly address: Address
  bornMs: Millis
  /** A lasting process had its name or address before. */
  readonly isReturning: boolean
  /** When its connection last closed. */
  closedMs?: Millis
}

/** Begins with the run id that the process announces, so the member table shows which process has ended. */
export function processIdOf(runId: number | undefined, random: number): string {
  return `${runOf(runId)}.${random.toString(36)}`
}

const runOf = (runId: number | undefined) =>
  runId === undefined ? '' : (runId & 0xffff).toString(36)

export class Attendance {
  readonly #clock: Clock
  readonly #roster: Roster
  readonly #processId: string
  readonly #startMs: Millis
  /** Whether a refused connection proves the exit of a member that accepts connections. */
  readonly #showsExits: boolean
  readonly #latestMsByRun = new BoundedMap<string, Millis>(REMEMBERED_MAX)
  readonly #presenceByName = new Map<string, Presence>()
  readonly #endByRun = new BoundedMap<string, End>(REMEMBERED_MAX)
  readonly #endedMsByAddress = new BoundedMap<string, Millis>(REMEMBERED_MAX)
  readonly #silentByAddress = new BoundedMap<string, Silent>(REMEMBERED_MAX)
  /** The names and addresses of the lasting processes that have gone. */
  readonly #formerPlaces = new BoundedMap<string, true>(FORMER_PLACES_MAX)
  /** Since when the seats of the term have had no quorum in the table; Infinity while they have one. */
  quorumLostMs = Number.NEGATIVE_INFINITY
  /** When a member that accepts no connections last failed. */
  leafSilentMs = Number.NEGATIVE_INFINITY
  /** A quorum of the term was in contact with this node at this time. */
  #contactMs = Number.NEGATIVE_INFINITY
  #recent = { seats: 0, untilMs: 0 }

  constructor({ clock, roster, processId }: CoordinationHost, showsExits: boolean) {
    this.#showsExits = showsExits
    this.#processId = processId
    this.#clock = clock
    this.#startMs = clock.now()
    this.#roster = roster
  }

  /** Says whether a member has appeared, or another process has taken its name. */
  memberChanged(member: MemberView, change: Change): 'appeared' | 'restarted' | undefined {
    const { name, runId, address } = member
    if (!member.hearsay) return undefined
    if (!isLiving(member)) {
      if (change === 'forget') this.#forgetOldAddresses()
      else this.#noteAbsence(member, String(address))
      return undefined
    }
    const before = this.#presenceByName.get(name)
    const isThere = before?.address.equals(address) === true
    const isOther = before?.runId !== undefined && runId !== undefined && before.runId !== runId
    if (isOther && isThere) this.#noteEnd(name, before.runId, 'exited')
    if (!isOther && isThere) return undefined
    if (before !== undefined) this.#notePlace(name, before)
    this.#notePresence(member)
    return isOther ? 'restarted' : 'appeared'
  }

  #notePresence({ name, runId, address }: MemberView): void {
    const former = this.#formerPlaces
    const isReturning = former.size > 0 && (former.has(name) || former.has(String(address)))
    this.#presenceByName.set(name, { runId, address, bornMs: this.#clock.now(), isReturning })
    if (this.#silentByAddress.size + this.#endedMsByAddress.size > 0) {
      this.forget(String(address))
      this.#endedMsByAddress.delete(String(address))
    }
    if (this.#endByRun.size + this.#latestMsByRun.size === 0) return
    // The member may have refuted a verdict.
    this.#endByRun.delete(`${runOf(runId)} ${name}`)
    this.#endByRun.delete(` ${name}`)
    this.#latestMsByRun.delete(`${runOf(runId)} ${name}`)
  }

  #noteAbsence({ name, runId, status, hasCrashed, isLeaf }: MemberView, address: string): void {
    const nowMs = this.#clock.now()
    const presence = this.#presenceByName.get(name)
    if (presence !== undefined && !isLeaf) this.#notePlace(name, presence)
    const hasClosed = nowMs < (presence?.closedMs ?? Number.NEGATIVE_INFINITY) + VERDICT_MS
    const mayHaveExited = status === 'dead' && hasClosed && (isLeaf || !this.#showsExits)
    if (mayHaveExited) this.#latestMsByRun.setNewest(`${runOf(runId)} ${name}`, nowMs + LEASE_MS)
    this.#presenceByName.delete(name)
    if (status === 'left' || hasCrashed) {
      this.#noteEnd(name, runId, status === 'left' ? 'left' : 'exited')
      this.forget(address)
      this.#endedMsByAddress.setNewest(address, nowMs)
    } else if (isLeaf) this.leafSilentMs = nowMs
    else this.noteSilence({ name, address })
  }

  /** A process counts as lasting if it has run for a minute, or has started with this one. */
  #notePlace(name: string, { address, bornMs, isReturning }: Presence): void {
    const isOld = bornMs <= Math.max(this.#clock.now() - SEASON_MS, this.#startMs + TOGETHER_MS)
    if (!isOld && !isReturning) return
    for (const place of [name, String(address)]) this.#formerPlaces.setNewest(place, true)
  }

  #forgetOldAddresses(): void {
    const untilMs = this.#clock.now() - ADDRESS_KEPT_MS
    for (const [address, endedMs] of this.#endedMsByAddress)
      if (endedMs <= untilMs) this.#endedMsByAddress.delete(address)
  }

  noteSilence({ name, address }: Absentee): void {
    if (!this.#silentByAddress.has(address))
      this.#silentByAddress.setNewest(address, { name, address, sinceMs: this.#clock.now() })
  }

  #noteEnd(name: string, runId: number | undefined, end: End): void {
    this.#endByRun.setNewest(`${runOf(runId)} ${name}`, end)
  }

  /** Takes the word of an operator that the missing process of this name has stopped for good. Returns whether one was missed. */
  remove(name: string, seats: readonly Seat[]): boolean {
    const present = this.#presenceByName.get(name)?.address.toString()
    const isMissing = (seat: Seat) =>
      seat.address !== present && !this.mayLive(seat) && !this.hasEnded(seat)
    const missing = seats.filter((seat) => seat.name === name && isMissing(seat))
    const silent = this.silent.filter((one) => one.name === name)
    for (const { process } of missing) this.#endByRun.setNewest(keyOf(name, process), 'removed')
    for (const { address } of [...missing, ...silent]) {
      this.forget(address)
      this.#endedMsByAddress.setNewest(address, Number.POSITIVE_INFINITY)
    }
    return missing.length + silent.length > 0
  }

  noteAge(name: string, ageMs: Millis): void {
    const presence = this.#presenceByName.get(name)
    if (presence) presence.bornMs = Math.min(presence.bornMs, this.#clock.now() - ageMs)
  }

  /** When the process began, at the latest. */
  bornMs(name: string): Millis {
    return this.#presenceByName.get(name)?.bornMs ?? this.#clock.now()
  }

  isReturning(name: string): boolean {
    return this.#presenceByName.get(name)?.isReturning === true
  }

  /** Whether the table shows this process as a member. */
  readonly mayLive = ({ name, process }: Seat): boolean => {
    if (process === this.#processId) return true
    const view = this.#roster.view(name)
    if (view === undefined || !isLiving(view)) return false
    return view.runId === undefined || process.startsWith(`${runOf(view.runId)}.`)
  }

  hasEnded({ name, process }: Seat): boolean {
    return this.#endOf(name, process) !== undefined
  }

  /** Whether the runs of a process are over. `process` may also be the id of one of them. */
  readonly hasExited = (name: string, process: string): boolean =>
    this.#endOf(name, process) === 'exited'

  #endOf(name: string, process: string): End | undefined {
    if (this.#endByRun.size === 0) return undefined
    return this.#endByRun.get(keyOf(name, process)) ?? this.#endByRun.get(` ${name}`)
  }

  connectionLost(name: string): void {
    const presence = this.#presenceByName.get(name)
    if (presence !== undefined) presence.closedMs = this.#clock.now()
  }

  /**
   * The latest end of the leases of a process. No check proves the exit of a worker, or one behind a proxy. But a blocked
   * process keeps its connections. So one that closed them and then failed gets a default lease, in which it aborts if it runs.
   */
  readonly latestMs = (name: string, process: string): Millis => {
    const latestMs =
      this.#latestMsByRun.size === 0 ? undefined : this.#latestMsByRun.get(keyOf(name, process))
    return latestMs ?? Number.POSITIVE_INFINITY
  }

  /** Whether the process at this address has ended after this time. */
  hasEndedAt(address: string, sinceMs: Millis): boolean {
    return (this.#endedMsByAddress.get(address) ?? Number.NEGATIVE_INFINITY) > sinceMs
  }

  // ---- silence ----------------------------------------------------------------------------

  /** The members that have failed in silence, and have not returned. */
  get silent(): readonly Silent[] {
    return [...this.#silentByAddress.values()]
  }

  isSilentAt(address: string): boolean {
    return this.#silentByAddress.has(address)
  }

  get silentCount(): number {
    return this.#silentByAddress.size
  }

  forget(address: string): void {
    this.#silentByAddress.delete(address)
  }

  /** Notes that a term with so many seats has ended. */
  noteVacated(seats: number): void {
    if (seats >= this.recentSeats) this.#recent = { seats, untilMs: this.#clock.now() + SEASON_MS }
  }

  /** The most seats of the last minute. A process that restarts, or returns from a pause, gets its seat back at once. */
  get recentSeats(): number {
    return this.#clock.now() < this.#recent.untilMs ? this.#recent.seats : 0
  }

  /** Call it after each change of a seat, and with `isNew` for each new term. */
  checkQuorum(term: Term, isNew: boolean): void {
    const nowMs = this.#clock.now()
    const hadQuorum = this.quorumLostMs > nowMs
    if (isQuorum(term, this.mayLive)) this.quorumLostMs = Number.POSITIVE_INFINITY
    else if (isNew || hadQuorum) this.quorumLostMs = nowMs
    if (isNew) this.#contactMs = nowMs
    else if (hadQuorum && this.quorumLostMs === nowMs) this.#contactMs = this.#lastContactMs(term)
  }

  /** In a partition, members fail in any order. So the verdicts on the seats do not show how long they were reached. */
  #lastContactMs(term: Term): Millis {
    const nowMs = this.#clock.now()
    const seenMs = (seat: Seat) =>
      this.#roster.isSelf(seat.name) ? nowMs : (this.#roster.view(seat.name)?.seenMs ?? 0)
    const times = term.seats
      .map(seenMs)
      .filter((atMs) => isQuorum(term, (seat) => seenMs(seat) >= atMs))
    return Math.max(this.#contactMs, nowMs - VERDICT_MS, ...times)
  }

  /** The council has gone on without this member, and so has not passed its seats to it. */
  isExcused({ sinceMs }: Silent): boolean {
    return this.quorumLostMs === Number.POSITIVE_INFINITY || sinceMs <= this.#contactMs
  }
}

const keyOf = (name: string, process: string) => `${process.slice(0, process.indexOf('.'))} ${name}`
