// Finds out which voters and members this node reaches, for state.ts. It sends nothing while no member is suspected.
//
// Silence alone does not show a partition, since a paused process is silent too. But the system of a paused process still
// accepts connections. So this file dials silent members, and a member is unreachable only if that fails.

import type { Alarm } from '../../base/clock.ts'
import { REASON_TEXT } from '../../network/links/errors.ts'
import type { CoordinationHost } from '../base/host.ts'
import { FEW } from '../base/roster.ts'
import type { Attendance } from './attendance.ts'
import type { Reach } from './state.ts'
import { isQuorum, type Seat, type Term } from './term.ts'

const DIAL_EVERY_MS = 1000

export interface ContactParts {
  readonly host: Pick<CoordinationHost, 'clock' | 'paths' | 'roster'>
  readonly attendance: Attendance
  /** Called when the reach may have changed. */
  readonly onNews: () => void
}

export class Contact {
  readonly #parts: ContactParts
  readonly #alarm: Alarm
  /** The silent members whose system has accepted the last dial. */
  readonly #paused = new Set<string>()
  #state: 'idle' | 'watching' | 'closed' = 'idle'

  constructor(parts: ContactParts) {
    this.#parts = parts
    this.#alarm = parts.host.clock.alarm(() => this.#dialSilent())
  }

  /** Whether a member is suspected, has failed without a sign of its exit, or accepts no dials. */
  isSilent(name: string): boolean {
    const { paths, roster } = this.#parts.host
    if (roster.isSelf(name)) return false
    const view = roster.view(name)
    if (view?.status === 'left' || view?.hasCrashed) return false
    return view?.status !== 'alive' || paths.isDoubted(name)
  }

  reachOf(term: Term | undefined): Reach {
    const { attendance, host } = this.#parts
    const isSilent = (seat: Seat) => this.isSilent(seat.name) && !attendance.hasEnded(seat)
    const isUnreachable = (seat: Seat) => isSilent(seat) && this.#isUnreachable(seat.name)
    const isReached = (seat: Seat) => !attendance.hasEnded(seat) && !isUnreachable(seat)
    const silent = term?.seats.filter(isSilent).map(({ name }) => name) ?? []
    // Among many members, most have an old term, whose seats say nothing about the present one.
    const mayDecide = (isMissed: typeof isSilent) =>
      silent.length > 0 && host.roster.isFew && !isQuorum(term as Term, (seat) => !isMissed(seat))
    const elsewhere = mayDecide(isUnreachable) ? 'unreachable' : 'silent'
    return {
      silent,
      quorumElsewhere: mayDecide(isSilent) ? elsewhere : 'none',
      isOutnumbered: !(term && isQuorum(term, isReached)) && this.#missesMostMembers,
    }
  }

  /** One unreachable member may be the first sign that this node is cut off, so it then dials all. */
  suspected(name: string): void {
    const { clock, paths, roster } = this.#parts.host
    if (!roster.isFew || !roster.names.has(name) || this.#state === 'closed') return
    const dialOthers = () => {
      if (!paths.isDoubted(name) || this.#state === 'closed') return
      for (const other of roster.names)
        if (!roster.isSelf(other) && !paths.isDoubted(other)) this.#dial(other)
    }
    this.#dial(name, () => clock.soon(dialOthers))
  }

  /** While this node lacks its voters, it dials the silent members each second. */
  watch(isWanted: boolean): void {
    if (this.#state !== (isWanted ? 'idle' : 'watching')) return
    this.#state = isWanted ? 'watching' : 'idle'
    if (isWanted) this.#alarm.set(this.#parts.host.clock.now())
    else this.#alarm.clear()
  }

  /** Call it when a member is alive again, or is forgotten. */
  forget(name: string): void {
    this.#paused.delete(name)
  }

  close(): void {
    this.#state = 'closed'
    this.#alarm.clear()
  }

  /** A suspect that refuses the dial has exited, which the member table shows soon. */
  #isUnreachable(name: string): boolean {
    const { paths, roster } = this.#parts.host
    if (!roster.lives(name)) return !this.#paused.has(name)
    return paths.isDoubted(name) && paths.faultOf(name)?.reason !== REASON_TEXT.refused
  }

  /** Failed members count until others have replaced them. Those that have exited do not count. */
  get #missesMostMembers(): boolean {
    const { attendance, host } = this.#parts
    const { names, size } = host.roster
    const failed = Math.max(0, Math.min(attendance.silentCount, size - names.size))
    if (failed === 0 && !host.paths.hasFaults) return false
    const doubted = host.paths
      .doubted()
      .filter((name) => names.has(name) && this.#isUnreachable(name)).length
    const paused = [...this.#paused].filter((name) => !names.has(name)).length
    return 2 * (failed + doubted - paused) > names.size + failed
  }

  #dialSilent(): void {
    const { attendance, host, onNews } = this.#parts
    const { clock, paths, roster } = host
    this.#alarm.set(clock.now() + DIAL_EVERY_MS)
    // The paths repeat their own dials to doubted members.
    const living = roster.isFew ? [...roster.names].filter((name) => !paths.isDoubted(name)) : []
    const failed = attendance.silent.slice(-FEW).map(({ name }) => name)
    for (const name of new Set([...living, ...failed])) if (this.isSilent(name)) this.#dial(name)
    onNews()
  }

  #dial(name: string, onFailure?: () => void): void {
    const { clock, paths, roster } = this.#parts.host
    const onEnd = (hasOpened: boolean) => {
      if (hasOpened && this.isSilent(name)) this.#paused.add(name)
      else this.#paused.delete(name)
      if (!hasOpened) onFailure?.()
      // The paths note the outcome after this call.
      if (this.#state !== 'closed') clock.soon(this.#parts.onNews)
    }
    paths.check(name, onEnd, roster.view(name)?.address)
  }
}
