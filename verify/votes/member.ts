// One member of the model: the production acceptor, claims and tokens, joined as council.ts and voter.ts join them.
//
// These objects cannot be cloned. So a state is the list of operations that leads to it, and each operation runs once
// for each state, on a replay. States that answer all questions alike are one object.

import type { Clock } from '../../src/host/base/clock.ts'
import { Acceptor, type Standing } from '../../src/host/coordination/council/acceptor.ts'
import { epochOf, type Term } from '../../src/host/coordination/council/term.ts'
import { Tokens } from '../../src/host/coordination/council/tokens.ts'
import {
  type Claim,
  Claims,
  hasBegun,
  isFinished,
  type Stage,
} from '../../src/host/coordination/leases/protocol/claims.ts'
import type { End, Rule } from './rules.ts'

const KEY = 'key'
/** The numbers of all runs and of all tokens that a scenario may have. */
const NUMBERS = [1, 2, 3]

/** The marks do not depend on the clock. */
const CLOCK = { now: () => 0, wallOffset: () => 0 } as Clock

interface Parts {
  readonly acceptor: Acceptor
  readonly claims: Claims
  readonly tokens: Tokens
  now: number
}

/** Returns false if the member refuses. */
type Operation = (parts: Parts) => unknown

export function claimOf(run: number, token: number, stage: Stage, untilMs: number): Claim {
  const holder = { holder: '', address: '', hasFailed: false }
  return { key: KEY, run: String(run), token, stage, untilMs, ...holder }
}

const textByTerm = new Map<Term | undefined, string>([[undefined, 'no term']])

export function termText(term: Term | undefined): string {
  return textByTerm.getOrInsertComputed(term, () => describe(term as Term))
}

/** As `2{ab}`, or as `2{ab, tie 1 of 0}` with a witness. */
export function describe({ id, origin, seats, tie }: Term): string {
  const row = `${tie === undefined ? '' : `, tie ${tie}`}${origin === id ? '' : ` of ${epochOf(origin)}`}`
  return `${epochOf(id)}{${seats.map(({ name }) => name).join('')}${row}}`
}

const claimText = ({ run, stage, untilMs }: Claim) => `${run} ${stage} ${untilMs}`

export class Member implements Standing {
  readonly id: number
  readonly term: Term | undefined
  readonly attempts: readonly Term[]
  readonly isVoting: boolean
  readonly claims: readonly Claim[]
  /** The claims that a proposer pulls. */
  readonly copies: readonly Claim[]
  readonly token: number
  readonly #rule: Rule
  readonly #history: readonly Operation[]
  readonly #stateByText: Map<string, Member>
  readonly #nextByOperation = new Map<unknown, Member | null>()

  /** A process that has just started. */
  constructor(rule: Rule, history: readonly Operation[] = [], states = new Map<string, Member>()) {
    const { acceptor, claims, now, tokens } = replay(history)
    this.id = states.size + 1
    this.term = acceptor.term
    this.attempts = rule.attemptsOf(acceptor)
    this.isVoting = rule.isVoting(acceptor)
    this.claims = claims.changes(0, NUMBERS.length + 1, now).claims
    this.copies = rule.copiesOf(claims, now)
    this.token = tokens.highest
    this.#rule = rule
    this.#history = history
    this.#stateByText = states
    if (history.length === 0) states.set(textOf([]), this)
  }

  promise(id: string): Member | undefined {
    return this.#after(id, ({ acceptor }) => acceptor.promise(id))
  }

  accept(next: Term): Member | undefined {
    return this.#after(next.seats, ({ acceptor }) => this.#rule.accept(acceptor, next))
  }

  adopt(term: Term): Member | undefined {
    return this.#after(term, ({ acceptor }) => acceptor.adopt(term))
  }

  /** This member as it is, and after the news of each of these terms that is new to it. */
  informedOf(terms: readonly Term[]): readonly Member[] {
    const states: Member[] = [this]
    for (const term of terms) {
      const informed = this.adopt(term)
      if (informed !== undefined) states.push(informed)
    }
    return states
  }

  /** Merges the claims of another member, and hears of its token. */
  pull(other: Member): Member {
    return this.#always(other, ({ claims, now, tokens }) => {
      for (const claim of other.copies) claims.keep(claim, now)
      tokens.hear(other.token)
    })
  }

  raise(token: number): Member {
    return this.#always(token, ({ tokens }) => tokens.raise(token))
  }

  /** Keeps a claim of its own run, whose token it has proposed. */
  keepOwn(claim: Claim): Member {
    return this.#always(`own ${claimText(claim)}`, ({ claims, now, tokens }) => {
      claims.keep(claim, now)
      tokens.hear(claim.token)
    })
  }

  /** Votes for a bid, a renewal or an end. */
  vote(claim: Claim): Member | undefined {
    return this.#after(claim, ({ acceptor, claims, now, tokens }) => {
      const termId = acceptor.term?.id ?? ''
      if (isFinished(claim)) return claims.keep(claim, now, termId)
      if (hasBegun(claim))
        return !this.#rule.hasRival(claims, claim, now, termId) && claims.keep(claim, now, termId)
      if (claims.rivalOfBid(claim, now) !== undefined) return false
      if (claims.hasVotedFor(claim, termId, now)) return true
      return tokens.admit(KEY, claim.token) && claims.keep(claim, now, termId)
    })
  }

  free(claim: Claim, end: End): Member {
    return this.#always(`${end} ${claim.run}`, ({ acceptor, claims, now, tokens }) => {
      const hasVoted = claims.hasVotedFor(claim, acceptor.term?.id ?? '', now)
      if (hasVoted && this.#rule.returnsToken(end)) tokens.withdraw(KEY, claim.token)
      claims.release(claim, now, end === 'released')
    })
  }

  tick(): Member {
    return this.#always('tick', (parts) => parts.now++)
  }

  #always(name: unknown, operation: Operation): Member {
    return this.#after(name, operation) as Member
  }

  /** `name` identifies the operation. The model has one object for each term and each claim. */
  #after(name: unknown, operation: Operation): Member | undefined {
    let next = this.#nextByOperation.get(name)
    if (next === undefined) {
      const isRefused = operation(replay(this.#history)) === false
      next = isRefused ? null : this.#stateOf([...this.#history, operation])
      this.#nextByOperation.set(name, next)
    }
    return next ?? undefined
  }

  #stateOf(history: readonly Operation[]): Member {
    const text = textOf(history)
    const state = this.#stateByText.get(text) ?? new Member(this.#rule, history, this.#stateByText)
    this.#stateByText.set(text, state)
    return state
  }
}

function replay(history: readonly Operation[]): Parts {
  const claims = new Claims({ hasExited: () => false })
  const parts = { acceptor: new Acceptor(), claims, tokens: new Tokens(CLOCK), now: 0 }
  for (const operation of history) operation(parts)
  return parts
}

/** All that later operations depend on. */
function textOf(history: readonly Operation[]): string {
  const { acceptor, claims, now, tokens } = replay(history)
  const { attempts, promised, term } = acceptor
  const kept = claims.changes(0, NUMBERS.length + 1, now).claims
  return [
    [term, ...attempts].map(termText),
    promised,
    now,
    kept.map((claim) => `${claimText(claim)} ${claim.votedIn}`).sort(),
    NUMBERS.map((run) => claims.isOver(claimOf(run, 0, 'running', 0), now)),
    tokens.highest,
    [0, ...NUMBERS].map((withdrawn) => lowestToken(replay(history), withdrawn)),
  ].join('|')
}

/** The lowest token that the member admits after the withdrawal of one. This changes the parts. */
function lowestToken({ tokens }: Parts, withdrawn: number): number | undefined {
  tokens.withdraw(KEY, withdrawn)
  return NUMBERS.find((token) => tokens.admit(KEY, token))
}
