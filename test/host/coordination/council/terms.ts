// Short ways to write seats and terms. Each letter is a member, and the first has the first seat.

import { idOf, type Seat, type Term } from '../../../../src/host/coordination/council/term.ts'

export const seatOf = (name: string): Seat => ({ name, process: name, address: `${name}:7946` })

export const ballot = (epoch: number): string => idOf(epoch, 'proposer')

export function termOf(epoch: number, names: string): Term {
  return { id: ballot(epoch), origin: ballot(0), seats: [...names].map(seatOf), tie: undefined }
}

export const among = (names: string) => (seat: Seat) => names.includes(seat.name)
