// One member's part in a change of the term, and the rule by which a proposer counts such parts. It has no clock
// and no I/O, and `npm run verify votes` enumerates it. The protocol is dynamic voting:
//
//   promise   the member stops voting in earlier terms, and reports its term and its attempts
//   accept    it records the proposed term as an attempt: a term that may have been chosen
//   adopt     it learns that a term has been chosen, and drops the earlier attempts
//
// Invariant, which term-change.ts asserts: a term is chosen only with the consent of the latest term that any promise
// reports, and of each later attempt. An earlier proposer may have been cut off just after it had won, so its attempt counts as a term.

import { invariant } from '../../base/invariant.ts'
import { epochOf, isQuorum, isSameSeating, type Seat, type Term } from './term.ts'

export const ATTEMPTS_MAX = 64

export interface Standing {
  readonly term: Term | undefined
  readonly attempts: readonly Term[]
}

export class Acceptor implements Standing {
  term: Term | undefined
  attempts: readonly Term[] = []
  /** The greatest id that this member has promised. */
  promised = ''

  /** Whether a change has begun that this member has not seen end. Its votes do not count meanwhile. */
  get isChanging(): boolean {
    return this.promised > (this.term?.id ?? '')
  }

  promise(id: string): boolean {
    if (id <= this.promised || id <= (this.term?.id ?? '')) return false
    this.promised = id
    return true
  }

  accept(next: Term): boolean {
    const others = this.attempts.filter((attempt) => !hasSameQuorums(attempt, next))
    if (next.id !== this.promised || others.length >= ATTEMPTS_MAX) return false
    if (this.isChanging) this.attempts = [...others, next]
    invariant(
      this.attempts.every(({ id }) => id > (this.term?.id ?? '') && id <= this.promised),
      'each attempt of a member lies between its term and its promise',
    )
    return true
  }

  /** Returns whether the term is new to this member. */
  adopt(term: Term): boolean {
    if (term.id <= (this.term?.id ?? '')) return false
    this.term = term
    this.attempts = this.attempts.filter(({ id }) => id > term.id)
    return true
  }
}

/** An attempt replaces an earlier one with the same quorums. With a witness, these also depend on its row. */
function hasSameQuorums(one: Term, other: Term): boolean {
  const isSameRow = one.tie === other.tie && (one.tie === undefined || one.origin === other.origin)
  return isSameRow && isSameSeating(one.seats, other.seats)
}

/** The tie of a new term with a witness. Repeated attempts share theirs, so that each replaces the one before. */
export function tieFor(next: Omit<Term, 'tie'>, standings: Iterable<Standing>): number {
  const [, ...attempts] = openTerms(standings)
  const isSame = (one: Term) => one.origin === next.origin && isSameSeating(one.seats, next.seats)
  return attempts.find(isSame)?.tie ?? epochOf(next.id)
}

/** The terms that may be in force: the latest that was reported, and all later attempts. */
export function openTerms(standings: Iterable<Standing>): readonly Term[] {
  let latest: Term | undefined
  const attemptById = new Map<string, Term>()
  for (const { term, attempts } of standings) {
    if (term !== undefined && term.id > (latest?.id ?? '')) latest = term
    for (const attempt of attempts) attemptById.set(attempt.id, attempt)
  }
  const later = [...attemptById.values()].filter(({ id }) => id > (latest?.id ?? ''))
  return latest === undefined ? later : [latest, ...later]
}

/** The usual consent to a change: a quorum of each open term. Without a term, only a roll call consents. */
export function hasConsent(
  standings: Iterable<Standing>,
  has: (seat: Seat) => boolean,
  winnerOf?: (term: Term) => string | undefined,
): boolean {
  const all = [...standings]
  if (all.every(({ term }) => term === undefined)) return false
  return openTerms(all).every((term) => isQuorum(term, has, winnerOf?.(term)))
}
