// Chooses the seats of the next term, without clock or I/O. Seats stay where they are, go to processes that are
// likely to last, and spread over hosts.

import type { Millis } from '../../../core/index.ts'
import { SEATS_MAX } from './term.ts'

/** A further seat goes only to a process of this age, so scripts and cron pods get none. */
export const SEASON_MS = 60_000
/** Processes that start within this time of the oldest one need not wait for that. */
const TOGETHER_MS = 15_000

export interface Applicant {
  readonly name: string
  readonly host: string
  /** When its process began, by the clock of this node. */
  readonly bornMs: Millis
}

export interface Applicants<T extends Applicant> {
  /** The seats that stay, in their order. */
  readonly staying: readonly T[]
  readonly others: readonly T[]
  /** The number of seats before. A vacated seat is filled at once. */
  readonly size: number
  readonly nowMs: Millis
}

/** The first seat, which breaks a tie, comes first. */
export function chooseSeats<T extends Applicant>(applicants: Applicants<T>): readonly T[] {
  const { staying, size, nowMs } = applicants
  const others = [...applicants.others].sort((one, other) => one.bornMs - other.bornMs)
  const oldestMs = Math.min(...[...staying, ...others.slice(0, 1)].map(({ bornMs }) => bornMs))
  const latestMs = Math.max(nowMs - SEASON_MS, oldestMs + TOGETHER_MS)
  const seasoned = others.filter(({ bornMs }) => bornMs <= latestMs)
  const seats = spread([], [...staying, ...seasoned], SEATS_MAX)
  const filled = spread(seats, others.slice(seasoned.length), size)
  const kept = new Set(withoutDecidingHost(filled))
  return [...staying, ...others].filter((one) => kept.has(one))
}

/** Adds seats up to this size, each on a host with the fewest. Of equal ones, the earlier in the pool wins. */
function spread<T extends Applicant>(chosen: readonly T[], pool: readonly T[], size: number): T[] {
  const [seats, rest] = [[...chosen], new Set(pool)]
  while (seats.length < size && rest.size > 0) {
    const best = [...rest].reduce((one, other) =>
      countOn(other, seats) < countOn(one, seats) ? other : one,
    )
    seats.push(best)
    rest.delete(best)
  }
  return seats
}

/** From three hosts on, the council must outlast the loss of any one. */
function withoutDecidingHost<T extends Applicant>(seats: readonly T[]): readonly T[] {
  if (new Set(seats.map(({ host }) => host)).size < 3) return seats
  const spare = seats.findLast((seat) => 2 * countOn(seat, seats) >= seats.length)
  return spare ? withoutDecidingHost(seats.filter((seat) => seat !== spare)) : seats
}

function countOn({ host }: Applicant, seats: readonly Applicant[]): number {
  return seats.filter((seat) => seat.host === host).length
}
