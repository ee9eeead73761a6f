// Chooses the seats of the next term, without clock or I/O. Seats stay where they are, go to processes that are
// likely to last, and spread over zones and hosts.

import type { Millis } from '../../../core/index.ts'
import { SEATS_MAX } from './term.ts'

/** A further seat goes only to a process of this age, so scripts and cron pods get none. */
export const SEASON_MS = 60_000
/** Processes that start within this time of the oldest one need not wait for that. */
export const TOGETHER_MS = 15_000
/** Births are only known to within a round trip, so closer ones count as one. */
const BIRTH_MS = 1000

export interface Applicant {
  readonly name: string
  readonly host: string
  /** Its tag `zone`. A member without one counts as a zone of its host. */
  readonly zone?: string | undefined
  /** When its process began, by the clock of this node. */
  readonly bornMs: Millis
  /** A lasting process had its name or address before, so it is no script. */
  readonly isReturning?: boolean
  /** It is known to have the store of this node. */
  readonly hasStore?: boolean
}

export interface Applicants<T extends Applicant> {
  /** The seats that stay, in their order. */
  readonly staying: readonly T[]
  readonly others: readonly T[]
  /** The number of seats before. A vacated seat is filled at once. */
  readonly size: number
  readonly nowMs: Millis
  /** The result of `doubledAtMs` for all members, and not only for these. */
  readonly doubledAtMs?: Millis | undefined
}

/** The failures that the seats should outlast, the larger first. */
const DOMAINS = [({ host, zone }: Applicant) => zone ?? host, ({ host }: Applicant) => host]

/** Returns the test of whether one of these processes is likely to last. */
export function seasonedAmong(all: readonly Applicant[], nowMs: Millis) {
  const oldestMs = all.reduce((min, { bornMs }) => Math.min(min, bornMs), nowMs)
  const latestMs = Math.max(nowMs - SEASON_MS, oldestMs + TOGETHER_MS)
  return ({ bornMs, isReturning = false }: Applicant) => isReturning || bornMs <= latestMs
}

/** When the younger half of the members began, as in a deployment with overlap. Undefined unless half are young. */
export function doubledAtMs(all: readonly Applicant[], nowMs: Millis): Millis | undefined {
  const isSeasoned = seasonedAmong(all, nowMs)
  const births = all.filter((one) => !isSeasoned(one)).map(({ bornMs }) => bornMs)
  const firstMs = births.sort((one, other) => other - one)[Math.ceil(all.length / 2) - 1]
  return firstMs === undefined ? undefined : firstMs - BIRTH_MS
}

/** The first seat, which breaks a tie unless a store does, comes first. It is seasoned if any is. */
export function chooseSeats<T extends Applicant>(applicants: Applicants<T>): readonly T[] {
  const { staying, size, nowMs, doubledAtMs: newMs } = applicants
  const others = applicants.others.toSorted((one, other) => one.bornMs - other.bornMs)
  const all = [...staying, ...others]
  const isSeasoned = seasonedAmong(all, nowMs)
  const isYoung = (one: T) => !isSeasoned(one)
  const lasting = spread([], [...staying, ...others.filter(isSeasoned)], SEATS_MAX)
  const usual = withoutDecidingDomain(spread(lasting, others.filter(isYoung), size))
  const isNew = (one: T) => isYoung(one) && one.bornMs >= (newMs ?? nowMs)
  const hasHalf = (is: (one: T) => boolean) => 2 * usual.filter(is).length >= usual.length
  // Soon after a deployment, the old group is young too. Scripts look the same, so it must have most seats already.
  const isOld = hasHalf(isSeasoned) ? isSeasoned : (one: T) => usual.includes(one) && !isNew(one)
  const mayHalve = newMs !== undefined && hasHalf(isOld)
  const even = mayHalve ? evenSeats(all.filter(isOld), all.filter(isNew)) : undefined
  const chosen = all.filter((one) => (even ?? usual).includes(one))
  return [...chosen.filter(isSeasoned), ...chosen.filter(isYoung)]
}

/** Old and young processes get as many seats each, so that the store can let either half go on. */
function evenSeats<T extends Applicant>(old: readonly T[], young: readonly T[]) {
  const half = Math.min(old.length, Math.floor(SEATS_MAX / 2))
  const withStore = (pool: readonly T[]) => pool.filter(({ hasStore }) => hasStore)
  const seats = spread(spread([], withStore(old), half), withStore(young), 2 * half)
  return seats.length === 2 * half && withStore(old).length >= half ? seats : undefined
}

/** Adds seats up to this size, each in a zone and then on a host with the fewest. Of equal ones, the earlier in the pool wins. */
function spread<T extends Applicant>(chosen: readonly T[], pool: readonly T[], size: number): T[] {
  const [seats, rest] = [[...chosen], new Set(pool)]
  const crowdOf = (one: T) =>
    DOMAINS.reduce((sum, domainOf) => sum * SEATS_MAX + countIn(domainOf, one, seats), 0)
  while (seats.length < size && rest.size > 0) {
    const best = [...rest].reduce((one, other) => (crowdOf(other) < crowdOf(one) ? other : one))
    seats.push(best)
    rest.delete(best)
  }
  return seats
}

/** From three zones or hosts on, the council must outlast the loss of any one. */
function withoutDecidingDomain<T extends Applicant>(seats: readonly T[]): readonly T[] {
  for (const domainOf of DOMAINS) {
    if (new Set(seats.map(domainOf)).size < 3) continue
    const decides = (seat: T) => 2 * countIn(domainOf, seat, seats) >= seats.length
    const spare = seats.findLastIndex(decides)
    if (spare >= 0) return withoutDecidingDomain(seats.toSpliced(spare, 1))
  }
  return seats
}

function countIn(domainOf: (one: Applicant) => string, one: Applicant, all: readonly Applicant[]) {
  return all.filter((seat) => domainOf(seat) === domainOf(one)).length
}
