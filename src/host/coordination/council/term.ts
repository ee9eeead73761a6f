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
  /** The number under which the store breaks a tie of these seats (witness.ts). Undefined if the first seat does. */
  readonly tie: number | undefined
  /** The tie by which this term or an earlier one was chosen, while the other half is missing. */
  readonly won?: Win | undefined
}

/** The row of the store that has broken a tie, and the addresses of the half that lost. */
export interface Win {
  readonly origin: string
  readonly tie: number
  readonly winner: string
  readonly losers: readonly string[]
}

/** An id that sorts by its epoch. The process makes it unique. */
export function idOf(epoch: number, process: string): string {
  return `${String(epoch).padStart(EPOCH_DIGITS, '0')} ${process}`
}

export const epochOf = (id: string): number => Number(id.slice(0, EPOCH_DIGITS))
export const proposerOf = (id: string): string => id.slice(EPOCH_DIGITS + 1)

/**
 * More than half of the seats, or half of them with the one that breaks a tie. Any two quorums share a seat.
 * That is the first seat, or with `tie` the `winner` that the store has named. Only a change of the term knows a winner.
 */
export function isQuorum(
  { seats, tie }: Pick<Term, 'seats' | 'tie'>,
  has: (seat: Seat) => boolean,
  winner?: string,
): boolean {
  const decider = tie === undefined ? seats[0]?.process : winner
  let votes = 0
  for (const seat of seats) if (has(seat)) votes += seat.process === decider ? 3 : 2
  return votes > seats.length
}

export function isSameSeating(one: readonly Seat[], other: readonly Seat[]): boolean {
  const isSame = ({ process, address, listedBy }: Seat, at: number) =>
    process === other[at]?.process &&
    address === other[at].address &&
    listedBy === other[at].listedBy
  return one.length === other.length && one.every(isSame)
}

/**
 * In messages, the store is a last seat without a name. A release that knows no witness then counts the same quorums,
 * and passes the term on whole. It would drop a field that it does not know.
 */
export function withWireForm(term: Term): Term {
  if (term.tie === undefined) return term
  const store = { name: '', address: '', process: String(term.tie) }
  const toJSON = () => ({ ...term, tie: undefined, seats: [...term.seats, store] })
  return Object.defineProperty({ ...term }, 'toJSON', { value: toJSON })
}
