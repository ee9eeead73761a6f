// One member of the model: the production acceptor, claims and tokens, joined as council.ts and voter.ts join them.
//
// These objects cannot be cloned. So a state is the list of operations that leads to it, and each operation runs once
// for each state, on a replay. States that answer all questions alike are one object.

import type { Clock } from '../../src/host/base/clock.ts'
import { Acceptor, type Standing } from '../../src/host/coordination/council/acceptor.ts'
import { epochOf, type Term } from '../../src/host/coordination/council/term.ts'
import { Tokens } from '../../src/host/coordination/council/tokens.ts'
import { type Claim, Claims } from '../../src/host/coordination/leases/protocol/claims.ts'
import type { Rule } from './rules.ts'

export const KEY = 'key'
/** Each run has its number as its token. They begin in any order, so their clocks may be wrong in any way. */
export const RUNS = [1, 2] as const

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

export function claimOf(run: number, stage: Claim['stage'], untilMs: number): Claim {
  return { key: KEY, run: String(run), holder: '', address: '', stage, hasFailed: false, untilMs }
}

export const termText = (term: Term | undefined): string =>
  term ? `${epochOf(term.id)}{${term.seats.map(({ name }) => name).join('')}}` : '-'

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
    this.claims = claims.changes(0, RUNS.length + 1, now).claims
    this.copies = rule.copiesOf(claims, now)
    this.token = tokens.highest
    this.#rule = rule
    this.#history = history
    this.#stateByText = states
    if (history.length === 0) states.set(textOf(replay([])), this)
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
      tokens.hear(Number(claim.run))
    })
  }

  /** Votes for a bid, a renewal or an end. */
  vote(claim: Claim): Member | undefined {
    return this.#after(claim, ({ acceptor, claims, now, tokens }) => {
      const termId = acceptor.term?.id ?? ''
      if (claim.stage === 'running' && this.#rule.hasRivalOfRenewal(claims, claim, termId, now))
        return false
      if (claim.stage === 'tentative') {
        if (claims.rivalOfBid(claim, now) !== undefined) return false
        const isRepeat = claims.hasVotedFor(claim, termId, now)
        if (!isRepeat && !tokens.admit(KEY, Number(claim.run))) return false
      }
      return claims.keep(claim, now, termId)
    })
  }

  release(run: number): Member {
    return this.#always(-run, ({ claims, now }) => claims.release(KEY, String(run), now))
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
      const parts = replay(this.#history)
      next = operation(parts) === false ? null : this.#stateOf(textOf(parts), operation)
      this.#nextByOperation.set(name, next)
    }
    return next ?? undefined
  }

  #stateOf(text: string, operation: Operation): Member {
    const state =
      this.#stateByText.get(text) ??
      new Member(this.#rule, [...this.#history, operation], this.#stateByText)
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

/** All that later operations depend on. Probing the token mark changes the parts. */
function textOf({ acceptor, claims, now, tokens }: Parts): string {
  const { attempts, promised, term } = acceptor
  const kept = claims.changes(0, RUNS.length + 1, now).claims
  return [
    [term, ...attempts].map(termText),
    acceptor.isChanging && promised,
    promised === term?.id,
    now,
    kept.map((claim) => `${claimText(claim)} ${claim.votedIn}`).sort(),
    RUNS.map((run) => claims.isOver(claimOf(run, 'running', 0), now)),
    tokens.highest,
    RUNS.find((token) => tokens.admit(KEY, token)),
  ].join('|')
}
