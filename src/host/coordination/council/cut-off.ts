// Judges whether this node is on a side of a partition that lacks the seats. Silence alone does not show that, since
// a blocked process is silent too. Its system still accepts connections, so this node dials the silent seats.

import type { CoordinationHost } from '../base/host.ts'
import type { Attendance } from './attendance.ts'
import { isQuorum, type Seat, type Term } from './term.ts'

const DIAL_EVERY_MS = 1000

export class CutOff {
  readonly #host: CoordinationHost
  readonly #attendance: Attendance
  /** The seats whose last dial has failed. */
  readonly #unreached = new Set<string>()
  #dialMs = 0

  constructor(host: CoordinationHost, attendance: Attendance) {
    this.#host = host
    this.#attendance = attendance
  }

  /** Whether the silent seats could decide without this node. They may only be blocked. */
  isPossible(term: Term | undefined): boolean {
    // Among many members, most have no term or an old one.
    return term !== undefined && this.#host.roster.isFew && isQuorum(term, this.#isSilent)
  }

  /** Whether the seats that this node does not reach could decide without it. Only calls cause dials. */
  check(term: Term | undefined): boolean {
    const { clock, paths, roster } = this.#host
    if (term === undefined || !this.isPossible(term)) {
      this.#unreached.clear()
      return false
    }
    if (clock.now() >= this.#dialMs) {
      this.#dialMs = clock.now() + DIAL_EVERY_MS
      for (const { name } of term.seats.filter(this.#isSilent)) this.#dial(name)
    }
    // A suspect that refuses the dial has exited, which the member table shows soon.
    const isUnreached = ({ name }: Seat) =>
      roster.lives(name) ? paths.isDoubted(name) : this.#unreached.has(name)
    return isQuorum(term, (seat) => this.#isSilent(seat) && isUnreached(seat))
  }

  readonly #isSilent = (seat: Seat): boolean => {
    const { paths, roster } = this.#host
    if (roster.isSelf(seat.name) || this.#attendance.hasEnded(seat)) return false
    return roster.view(seat.name)?.status !== 'alive' || paths.isDoubted(seat.name)
  }

  #dial(name: string): void {
    const { paths, roster } = this.#host
    const note = (hasOpened: boolean) =>
      void (hasOpened ? this.#unreached.delete(name) : this.#unreached.add(name))
    paths.check(name, note, roster.view(name)?.address)
  }
}
