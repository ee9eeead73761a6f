// A term names the seats of the council: up to five processes, of which each grant and renewal needs a quorum.
// This file has the term, its id and its quorum, without clock or I/O. docs/internals/locks.md has the argument.

export const SEATS_MAX = 5
const EPOCH_DIGITS = 10

export interface Seat {
  readonly name: string
  /** A restarted process has lost its claims, so it does not inherit the seat. */
  readonly process: string
  readonly address: string
  /** The seeds that have listed its address. The seat stops voting if they drop it (listing.ts). */
  readonly listedBy?: string | undefined
}

export interface Term {
  /** A later term has a greater id. It is the ballot with which the term was proposed. */
  readonly id: string
  /** The id of the last term that a roll call has founded. */
  readonly origin: string
  readonly seats: readonly Seat[]
}

/** An id that sorts by its epoch. The process makes it unique. */
export function idOf(epoch: number, process: string): string {
  return `${String(epoch).padStart(EPOCH_DIGITS, '0')} ${process}`
}

export const epochOf = (id: string): number => Number(id.slice(0, EPOCH_DIGITS))

/** More than half of the seats, or half of them with the first. Any two quorums share a seat. */
export function isQuorum({ seats }: Pick<Term, 'seats'>, has: (seat: Seat) => boolean): boolean {
  let votes = 0
  for (const seat of seats) if (has(seat)) votes += seat === seats[0] ? 3 : 2
  return votes > seats.length
}

export function isSameSeating(one: readonly Seat[], other: readonly Seat[]): boolean {
  const isSame = ({ process, address, listedBy }: Seat, at: number) =>
    process === other[at]?.process &&
    address === other[at].address &&
    listedBy === other[at].listedBy
  return one.length === other.length && one.every(isSame)
}
