// Describes the members as applicants for seating.ts: by the member table alone, or by their answers to a review.

import type { Millis } from '../../../core/index.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Acceptor } from './acceptor.ts'
import type { Attendance } from './attendance.ts'
import { type Answers, isIn, votesIn } from './envoy.ts'
import type { Listed, Listing } from './listing.ts'
import type { ReleaseCheck } from './release-check.ts'
import { type Applicant, chooseSeats, doubledAtMs, seasonedAmong } from './seating.ts'
import type { SharedStore } from './shared-store.ts'
import { isQuorum, SEATS_MAX, type Seat, type Term } from './term.ts'

export interface SeatParts {
  readonly acceptor: Acceptor
  readonly attendance: Attendance
  readonly host: CoordinationHost
  readonly listing: Listing
  readonly releases: Pick<ReleaseCheck, 'others'>
  readonly sharedStore: SharedStore
  readonly allowsSplit: boolean
}

function applicantOf(parts: SeatParts, name: string, bornMs?: Millis): Applicant {
  const { attendance, host, sharedStore } = parts
  const view = host.roster.view(name)
  return {
    name,
    host: view?.address.host ?? '',
    zone: view?.tags.get('zone'),
    bornMs: bornMs ?? attendance.bornMs(name),
    isReturning: attendance.isReturning(name),
    hasStore: sharedStore.isWith(name),
  }
}

/** Where both sides go on anyway, or a member of another release could propose, the first seat breaks the tie. */
function mayUseStore({ allowsSplit, host, releases, sharedStore }: SeatParts): boolean {
  return sharedStore.isWith(host.selfName) && !allowsSplit && releases.others.size === 0
}

const membersOf = (parts: SeatParts) =>
  [...parts.host.roster.names].map((name) => applicantOf(parts, name))

/** Undefined unless two groups of members may get half of the seats each. */
function halvedAtMs(parts: SeatParts): Millis | undefined {
  const { clock, roster } = parts.host
  return mayUseStore(parts) && roster.isFew ? doubledAtMs(membersOf(parts), clock.now()) : undefined
}

/** Whether these seats can tie, and are known to share a store that can break the tie. */
export function mayHaveWitness(parts: SeatParts, seats: readonly Seat[]): boolean {
  return seats.length % 2 === 0 && mayUseStore(parts) && seats.every(parts.sharedStore.includes)
}

/** The members of which the first seat must know whether they have its store. */
export function namesForWitness(parts: SeatParts, { seats }: Term): Iterable<string> {
  if (halvedAtMs(parts) !== undefined) return parts.host.roster.names
  const isWanted = mayUseStore(parts) && seats.length % 2 === 0
  return isWanted ? seats.filter(parts.attendance.mayLive).map(({ name }) => name) : []
}

/** Whether this seat may belong to a script. */
export function isYoung(parts: SeatParts, { seats }: Term, name: string): boolean {
  const all = seats.map((seat) => applicantOf(parts, seat.name))
  return !seasonedAmong(all, parts.host.clock.now())(applicantOf(parts, name))
}

/** The names that would get seats by the member table alone, and two spare ones for each seat that is vacated. */
export function wantedSeats(parts: SeatParts, vacated = 0): readonly string[] {
  const staying = seatsBefore(parts)
    .filter(parts.attendance.mayLive)
    .map(({ name }) => applicantOf(parts, name))
  const others = membersOf(parts).filter(({ name }) => !staying.some((one) => one.name === name))
  const chosen = choose(parts, staying, others)
  const spare = others.filter((one) => !chosen.includes(one))
  spare.sort((one, other) => one.bornMs - other.bornMs)
  return [...chosen, ...spare.slice(0, 2 * vacated)].map(({ name }) => name)
}

/** Deployments end the old members, so the youngest are most likely to stay. */
export function youngestBut(parts: SeatParts, asked: ReadonlySet<string>): readonly string[] {
  const { attendance, host } = parts
  return [...host.roster.names]
    .filter((name) => !asked.has(name))
    .sort((one, other) => attendance.bornMs(other) - attendance.bornMs(one))
    .slice(0, 2 * SEATS_MAX)
}

/** The seats of the next term. A new one goes only to a member that has answered, but a seat that is only late stays. */
export function nextSeats(
  parts: SeatParts,
  polled: Answers,
  listed: Listed | undefined,
): readonly Seat[] {
  const { attendance, host, listing } = parts
  const applicant = ({ name, process, listedBy }: Omit<Seat, 'address'>) => {
    // A member that has moved keeps its seat at the new address.
    const [address, answer] = [host.roster.addressOf(name), polled.get(name)]
    const isListed = listed?.targetByAddress.has(address) && answer?.source === listing.source
    const source = isListed && listing.source !== '' ? listing.source : undefined
    const seat: Seat = { name, process, address, listedBy: listedBy ?? source }
    return { ...applicantOf(parts, name, answer && host.clock.now() - answer.ageMs), seat }
  }
  const stays = (seat: Seat) =>
    polled.has(seat.name)
      ? isIn(polled)(seat) && !polled.get(seat.name)?.declines
      : attendance.mayLive(seat)
  const staying = seatsBefore(parts).filter(stays)
  const others = [...polled]
    .filter(([name, { declines }]) => !declines && host.roster.lives(name))
    .filter(([name]) => !staying.some((seat) => seat.name === name))
    .map(([name, { process }]) => applicant({ name, process }))
  const seats = choose(parts, staying.map(applicant), others).map(({ seat }) => seat)
  return withAnsweringQuorum(seats, polled)
}

const seatsBefore = ({ acceptor }: SeatParts) => acceptor.term?.seats ?? []

function choose<T extends Applicant>(parts: SeatParts, staying: T[], others: T[]): readonly T[] {
  const size = Math.max(seatsBefore(parts).length, parts.attendance.recentSeats)
  const nowMs = parts.host.clock.now()
  return chooseSeats({ staying, others, size, nowMs, doubledAtMs: halvedAtMs(parts) })
}

/** A term needs a quorum of its own seats. If only half have answered, one of these must be the first. */
function withAnsweringQuorum(seats: readonly Seat[], polled: Answers): readonly Seat[] {
  const first = seats.find(isIn(polled))
  if (first === undefined || isQuorum({ seats, tie: undefined }, isIn(polled))) return seats
  return [first, ...seats.filter((seat) => seat !== first)]
}

/** With a witness, that quorum is more than half. So after a tie, the winner is the first seat until the others answer again. */
export function getsWitness(parts: SeatParts, seats: readonly Seat[], polled: Answers): boolean {
  return mayHaveWitness(parts, seats) && 2 * seats.filter(votesIn(polled)).length > seats.length
}
