// The decisions that the model leaves to a rule: the production functions, and faulty variants that the search must reject.

import type { RankedRow } from '../../src/host/api/store-api.ts'
import {
  type Acceptor,
  hasConsent,
  openTerms,
  type Standing,
} from '../../src/host/coordination/council/acceptor.ts'
import {
  judgeRollCall,
  type RollCallFacts,
} from '../../src/host/coordination/council/roll-call-rule.ts'
import { isQuorum, type Seat, type Term } from '../../src/host/coordination/council/term.ts'
import { winnerIn } from '../../src/host/coordination/council/witness.ts'
import type { Claim, Claims } from '../../src/host/coordination/leases/protocol/claims.ts'
import type { ScenarioName } from './scenarios.ts'

type Has = (seat: Seat) => boolean
type WinnerOf = (term: Term) => string | undefined

/** `released`: the run had won. `withdrawn`: it had not. `exited`: its process has ended. */
export type End = 'released' | 'withdrawn' | 'exited'

export interface Rule {
  isQuorum(term: Term, has: Has): boolean
  hasConsent(standings: readonly Standing[], has: Has, hasEnded: Has, winnerOf: WinnerOf): boolean
  /** The row that the store has after an offer. The tests of each store hold it to this rule. */
  settle(kept: RankedRow | undefined, offer: RankedRow): RankedRow
  /** The winner that a seat reads from the answer to its offer. */
  winnerIn(row: RankedRow, offer: RankedRow): string
  passesRollCall(facts: RollCallFacts): boolean
  accept(acceptor: Acceptor, next: Term): boolean
  /** The attempts that a promise reports. */
  attemptsOf(acceptor: Acceptor): readonly Term[]
  /** Whether the votes of a seat count. */
  isVoting(acceptor: Acceptor): boolean
  /** The claims that a proposer pulls. */
  copiesOf(claims: Claims, now: number): readonly Claim[]
  hasRival(claims: Claims, renewal: Claim, now: number, termId: string): boolean
  /** Whether the mark of a key falls back at this end of a run. */
  returnsToken(end: End): boolean
  readonly inheritsTokens: boolean
  readonly keepsOwnRuns: boolean
}

const ROWS_MAX = 10

export const PRODUCTION: Rule = {
  isQuorum,
  hasConsent: (standings, has, _, winnerOf) => hasConsent(standings, has, winnerOf),
  settle: (kept, offer) => (kept === undefined || offer.rank > kept.rank ? offer : kept),
  winnerIn: (row, { rank }) => winnerIn(row, rank),
  passesRollCall: (facts) => judgeRollCall(facts) === undefined,
  accept: (acceptor, next) => acceptor.accept(next),
  attemptsOf: ({ attempts }) => attempts,
  isVoting: ({ isChanging }) => !isChanging,
  copiesOf: (claims, now) => claims.changes(0, ROWS_MAX, now).claims,
  hasRival: (claims, renewal, now) => claims.rivalOf(renewal, now) !== undefined,
  returnsToken: (end) => end === 'withdrawn',
  inheritsTokens: true,
  keepsOwnRuns: true,
}

export interface Plant extends Partial<Rule> {
  /** The scenario in which the search must find it. */
  readonly shownBy: ScenarioName
  /** The seats of the first term, if the search would otherwise try several in vain. */
  readonly seats?: number
}

const isHalf = ({ seats }: Term, has: Has) => 2 * seats.filter(has).length >= seats.length

function consentsBy(standings: readonly Standing[], agrees: (term: Term) => boolean): boolean {
  return standings.some(({ term }) => term !== undefined) && openTerms(standings).every(agrees)
}

export const PLANTS: Readonly<Record<string, Plant>> = {
  'attempts are ignored': { shownBy: 'terms', attemptsOf: () => [] },
  'a term is accepted after a later promise': {
    shownBy: 'terms',
    accept: (acceptor, next) => acceptor.accept(next) || acceptor.promised > next.id,
  },
  'half of the seats decide without the first': {
    shownBy: 'terms',
    isQuorum: isHalf,
    hasConsent: (standings, has) => consentsBy(standings, (term) => isHalf(term, has)),
  },
  'a vote counts after a promise': { shownBy: 'locks', isVoting: () => true },
  'an ended seat is subtracted from the quorum': {
    shownBy: 'roll calls',
    seats: 2,
    hasConsent: (standings, has, hasEnded) =>
      consentsBy(standings, (term) =>
        isQuorum({ ...term, seats: term.seats.filter((seat) => !hasEnded(seat)) }, has),
      ),
  },
  'silence counts as an end': {
    shownBy: 'roll calls',
    passesRollCall: (facts) => PRODUCTION.passesRollCall({ ...facts, absent: [] }),
  },
  'a roll call awaits only the seats': {
    shownBy: 'roll calls',
    seats: 1,
    passesRollCall: (facts) => PRODUCTION.passesRollCall({ ...facts, unheard: [] }),
  },
  'a name counts as fixed seeds': {
    shownBy: 'roll calls',
    seats: 1,
    passesRollCall: ({ seeds, ...facts }) =>
      PRODUCTION.passesRollCall({ ...facts, seeds: seeds && { ...seeds, isComplete: false } }),
  },
  'a minority of fixed seeds founds a council': {
    shownBy: 'fixed seeds',
    passesRollCall: ({ seeds, ...facts }) =>
      PRODUCTION.passesRollCall({ ...facts, seeds: seeds && { ...seeds, silent: [] } }),
  },
  'the first seat grants alone beside a witness': {
    shownBy: 'ties',
    seats: 2,
    isQuorum: ({ seats }, has) => isQuorum({ seats, tie: undefined }, has),
  },
  'the first seat changes the term without the store': {
    shownBy: 'ties',
    seats: 2,
    hasConsent: (standings, has, _, winnerOf) =>
      hasConsent(standings, has, (term) => winnerOf(term) ?? term.seats[0]?.process),
  },
  'any answer of the store counts as a win': {
    shownBy: 'ties',
    seats: 2,
    winnerIn: (_, { text }) => text,
  },
  'the store loses a row, as in a failover': {
    shownBy: 'ties',
    seats: 2,
    settle: (_, offer) => offer,
  },
  'the winner of a later tie counts for an earlier one': {
    shownBy: 'ties in a row',
    winnerIn: ({ text }) => text,
  },
  'an offer for an earlier tie replaces the row': {
    shownBy: 'ties in a row',
    settle: (kept, offer) => (kept?.rank === offer.rank ? kept : offer),
  },
  'claims are not copied': { shownBy: 'locks', copiesOf: () => [] },
  'finished keys are not copied': { shownBy: 'jobs', copiesOf: (claims, now) => claims.open(now) },
  'the token mark is not inherited': { shownBy: 'locks', inheritsTokens: false },
  'a roll call forgets the leases of holders': { shownBy: 'ended seats', keepsOwnRuns: false },
  'a release takes its token back': { shownBy: 'withdrawals', returnsToken: () => true },
  'a renewal ignores a later bid': { shownBy: 'renewals', hasRival: () => false },
  'a renewal ignores the bids of an earlier term': {
    shownBy: 'renewals',
    hasRival: (claims, renewal, now, termId) =>
      claims.hasVotedFor(claims.rivalOf(renewal, now) ?? { ...renewal, run: '' }, termId, now),
  },
}
