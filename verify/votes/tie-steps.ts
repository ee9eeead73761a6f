// The steps by which the store breaks a tie, after witness.ts and review.ts.
//
// An offer matters only to a proposal that counts on it, so it comes from a seat that has promised one. Proposers have more
// freedom than in production: each may use any answer that the store has ever given, and ties are offered in any order.

import { openTerms } from '../../src/host/coordination/council/acceptor.ts'
import type { Term } from '../../src/host/coordination/council/term.ts'
import { termText } from './member.ts'
import { among, type Model, type Store, type Visit, type World } from './world.ts'

export function tieSteps(model: Model, world: World, visit: Visit): void {
  if (!model.scenario.hasStore) return
  for (const proposal of world.proposals) {
    if (proposal === undefined || proposal.next !== undefined) continue
    const has = among(proposal.agreed)
    for (const term of openTerms(proposal.standings)) {
      if (term.tie === undefined || 2 * term.seats.filter(has).length !== term.seats.length)
        continue
      for (const { process } of term.seats.filter(has)) {
        const store = model.store(offer(model, world.store, term, process))
        visit({ ...world, store }, () => `${process} offers itself for ${termText(term)}`)
      }
    }
  }
}

function offer({ rule }: Model, { rows, wins }: Store, term: Term, process: string): Store {
  const offered = { key: term.origin, rank: term.tie as number, text: process }
  const row = rule.settle(rows[term.origin], offered)
  const win = winText(term, rule.winnerIn(row, offered))
  return { rows: { ...rows, [term.origin]: row }, wins: [...new Set([...wins, win])].sort() }
}

/** A winner among these members, if the store has ever named one for the term. */
export const winnerAmong =
  ({ wins }: Store, set: number) =>
  (term: Term): string | undefined =>
    term.seats.find((seat) => among(set)(seat) && wins.includes(winText(term, seat.process)))
      ?.process

const winText = ({ origin, tie }: Term, winner: string) => `${origin} ${tie} ${winner}`
