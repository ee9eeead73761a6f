// One round in which a run asks the seats to keep its claim. Grants, renewals and ends all use it.
//
// A round is won only with a quorum of one term. Lateness only decides how long it waits.
// The first seat for the key orders the calls, so the round also awaits that seat, unless it is late.
// A bid for a free key asks just over half of the seats, and the others as soon as one of those is late or gives no vote.

import { type Millis, majorityOf } from '../../../../core/index.ts'
import { invariant } from '../../../base/invariant.ts'
import type { CoordinationHost } from '../../base/host.ts'
import type { Council } from '../../council/council.ts'
import { isQuorum, type Term } from '../../council/term.ts'
import type { Put, Reply, Result } from '../protocol/claim-messages.ts'
import { type Claim, hasBegun, isFinished } from '../protocol/claims.ts'
import type { Traces } from '../protocol/traces.ts'
import type { Counter, VoterClient } from '../protocol/voter-client.ts'

export interface BallotParts {
  readonly host: Pick<CoordinationHost, 'paths' | 'roster' | 'selfName'>
  readonly client: Pick<VoterClient, 'send'>
  readonly council: Pick<Council, 'doubt' | 'expectSeats' | 'isMixed' | 'seatsFor' | 'term'>
  readonly traces: Pick<Traces, 'rowsOf'>
}

export interface Round {
  readonly request: Put
  readonly askMs: Millis
  /** The option `quorum`: so many members must agree, with or without a seat. */
  readonly minimum: number
  /** The first seat that answers decides alone, since runs that asked all at once could get one vote each. */
  readonly isOrdered: boolean
  /** The round asks all seats from the start, and not only a quorum. */
  readonly asksAll: boolean
  /** The round also awaits late seats. */
  readonly awaitsAll?: boolean
  /** Receives the members that were asked. */
  readonly recipients: Set<string>
  /** Whether the run has sent its release. Members that were asked after that would never get it. */
  readonly isReleased?: () => boolean
}

export interface Shortfall {
  readonly reached: number
  readonly needed: number
}

export interface LostVote {
  readonly kind: 'lost'
  /** The rival; undefined if the key is free, but other calls wait for it. */
  readonly to: Claim | undefined
  /** What the first seat for the key has said. */
  readonly first: 'kept' | 'refused' | 'nothing'
}

export type Verdict =
  | { readonly kind: 'won' }
  | LostVote
  | ({ readonly kind: 'too-few' } & Shortfall)
  /** The term has changed, or the token was too low. Another round is likely to decide. */
  | { readonly kind: 'again' }
  /** A seat reports that others may grant keys without this council. */
  | { readonly kind: 'barred' }
  | { readonly kind: 'full' }

export function holdRound(parts: BallotParts, round: Round): Promise<Verdict> {
  return new Promise((resolve) => new Ballot(parts, round, resolve).begin())
}

/** `kept`: the member has the claim, but its answer is no vote in this term. */
type State = 'asked' | 'late' | 'voted' | 'kept' | 'refused' | 'silent'

const OPEN_STATES: readonly (State | undefined)[] = ['asked', 'late', undefined]

class Ballot implements Counter {
  readonly askMs: Millis
  readonly #parts: BallotParts
  readonly #round: Round
  readonly #term: Term | undefined
  /** The seats come first. */
  readonly #members: readonly string[]
  readonly #isGrant: boolean
  readonly #isFirstRound: boolean
  readonly #stateByMember = new Map<string, State>()
  readonly #cancels: (() => void)[] = []
  #resolve: ((verdict: Verdict) => void) | undefined
  /** The numbers of members in the states `asked` and `voted`, and of those that have the claim. */
  #asked = 0
  #votes = 0
  #kept = 0
  #hasWon = false
  #rival: Claim | undefined
  /** Why a seat has given no vote, if not because of a rival. */
  #refusal: 'again' | 'barred' | 'full' | undefined

  constructor(parts: BallotParts, round: Round, resolve: (verdict: Verdict) => void) {
    const seats = parts.council.seatsFor(round.request.put.key)
    this.askMs = round.askMs
    this.#parts = parts
    this.#round = round
    this.#resolve = resolve
    this.#term = parts.council.term
    this.#members = round.minimum > 1 ? [...new Set([...seats, ...parts.host.roster.names])] : seats
    this.#isGrant = !hasBegun(round.request.put)
    this.#isFirstRound = round.recipients.size === 0
  }

  begin(): void {
    // Votes that cannot win would only keep other runs from the key.
    if (this.#isGrant && !this.#mayWin()) this.#fail()
    else this.#advance()
  }

  count(member: string, reply: Reply | undefined, result: Result | undefined): void {
    const before = this.#stateByMember.get(member)
    const wasLate = before === 'late'
    invariant(
      wasLate || before === 'asked',
      'a round counts one answer of each member that it has asked',
    )
    const { request } = this.#round
    // A late seat counts the time of a finished key from a later moment. A second copy corrects that.
    if (wasLate && reply !== undefined && isFinished(request.put))
      this.#parts.client.send(member, request)
    const state = this.#stateOf(reply, result)
    this.#setState(member, state)
    if (this.#hasWon && state === 'refused') this.#reportWin(member)
    if (this.#resolve === undefined) return
    if (reply?.isBarred) this.#refusal = 'barred'
    if (result === 'kept') this.#kept++
    if (result === 'low' || result === 'full') this.#refusal ??= result === 'low' ? 'again' : 'full'
    if (
      state === 'refused' &&
      typeof result === 'object' &&
      (this.#rival === undefined || hasBegun(result))
    )
      this.#rival = result
    if (state !== 'refused' || !this.#isGrant || !this.#isFinalRefusal(member))
      return this.#advance()
    // A seat that has refused the only bid of a run has nothing to withdraw.
    if (this.#isFirstRound && this.#round.isOrdered) this.#round.recipients.delete(member)
    this.#lose()
  }

  /** Outside its term, a seat may order the calls differently, or have a bid that is about to be withdrawn. */
  #stateOf(reply: Reply | undefined, result: Result | undefined): State {
    const votes = reply?.votes === true && reply.termId === this.#term?.id
    if (result === 'kept') return votes ? 'voted' : 'kept'
    if (typeof result === 'object') return votes || isFinished(result) ? 'refused' : 'silent'
    return votes && result === 'awaited' ? 'refused' : 'silent'
  }

  /** Tells a seat that has refused the winner. It would otherwise take the lock for free once the loser withdraws, and give turns. */
  #reportWin(member: string): void {
    const { isOrdered, request } = this.#round
    // An ordered run reports its begin to all seats anyway.
    if (!this.#isGrant || isOrdered) return
    // The rival there may also be an earlier holder, whose release that seat has missed.
    const traces = this.#parts.traces.rowsOf(request.put.key).map(({ trace }) => trace)
    this.#parts.client.send(member, { put: { ...request.put, stage: 'running', traces } })
  }

  #isFinalRefusal(member: string): boolean {
    return (
      member === this.#members[0] ||
      isFinished(this.#rival) ||
      (this.#round.isOrdered && this.#kept === 0)
    )
  }

  /** Asks further members, waits, or ends the round. */
  #advance(): void {
    if (this.#resolve === undefined) return
    const isVoid = this.#parts.council.term !== this.#term || this.#round.isReleased?.() === true
    if (isVoid) this.#end({ kind: 'again' })
    else if (this.#isWon()) {
      if (!this.#awaitsBeyondQuorum()) this.#end({ kind: 'won' })
    } else if (this.#stateByMember.size < this.#members.length) this.#ask(this.#nextMembers())
    else if (!this.#isGrant) {
      if (this.#asked === 0 && !this.#has('late')) this.#fail()
    } else if (this.#has('refused') && !(this.#asked > 0 && this.#mayWin())) this.#lose()
    else if (!this.#mayWin()) this.#fail()
  }

  #has(state: State): boolean {
    for (const one of this.#stateByMember.values()) if (one === state) return true
    return false
  }

  #awaitsBeyondQuorum(): boolean {
    const { awaitsAll, request } = this.#round
    if (awaitsAll) return this.#asked > 0 || this.#has('late')
    // One seat of a pair can be a quorum alone. An end that only this seat has would be lost with it.
    if (isFinished(request.put)) return this.#asked > 0
    return this.#stateByMember.get(this.#members[0] ?? '') === 'asked'
  }

  /** The members to ask now; none while the answers that are on their way can decide the round. */
  #nextMembers(): readonly string[] {
    const { asksAll, isOrdered, minimum } = this.#round
    const { paths, selfName } = this.#parts.host
    const first = this.#members[0] ?? ''
    if (isOrdered && this.#kept === 0) return this.#asked > 0 ? [] : this.#unasked().slice(0, 1)
    const isSmooth = this.#asked + this.#votes === this.#stateByMember.size && !paths.isLate(first)
    if (asksAll || minimum > 1 || !isSmooth) return this.#unasked()
    const lacking = majorityOf(this.#term?.seats.length ?? 0) - this.#stateByMember.size
    if (lacking <= 0) return this.#asked > 0 ? [] : this.#unasked()
    const unasked = this.#unasked()
    // The first seat orders the calls, and the vote of this node needs no message.
    const chosen = unasked.filter((name) => name === first || name === selfName).slice(0, lacking)
    for (const name of unasked)
      if (chosen.length < lacking && !chosen.includes(name) && !paths.isLate(name))
        chosen.push(name)
    return chosen.length < lacking ? unasked : chosen
  }

  #unasked(): readonly string[] {
    if (this.#stateByMember.size === 0) return this.#members
    return this.#members.filter((name) => !this.#stateByMember.has(name))
  }

  #setState(member: string, state: State): void {
    if (this.#stateByMember.get(member) === 'asked') this.#asked--
    if (state === 'asked') this.#asked++
    if (state === 'voted') this.#votes++
    this.#stateByMember.set(member, state)
  }

  #ask(members: readonly string[]): void {
    if (members.length === 0) return
    const { client, host } = this.#parts
    const { recipients, request } = this.#round
    for (const member of members) {
      // The term of a faulty member may have a name twice.
      if (this.#stateByMember.has(member)) continue
      // A vote that came late would only keep other runs from the key.
      const isSkipped = this.#isGrant && host.paths.isDoubted(member)
      this.#setState(member, isSkipped ? 'silent' : 'asked')
      if (isSkipped) continue
      recipients.add(member)
      client.send(member, request, this)
      if (member !== host.selfName)
        this.#cancels.push(host.paths.whenLate(member, () => this.#noteLate(member)))
    }
    if (members.every((member) => this.#stateByMember.get(member) === 'silent')) this.#advance()
  }

  #noteLate(member: string): void {
    if (this.#stateByMember.get(member) !== 'asked') return
    this.#setState(member, 'late')
    this.#advance()
    if (this.#resolve === undefined) return
    const { untilMs } = this.#round.request.put
    this.#cancels.push(this.#parts.council.expectSeats(() => this.#advance(), untilMs))
  }

  #hasQuorum(has: (name: string) => boolean): boolean {
    if (this.#isGrant && this.#parts.council.isMixed) return false
    return this.#term !== undefined && isQuorum(this.#term, ({ name }) => has(name))
  }

  #isWon(): boolean {
    if (this.#votes === 0 || this.#kept < this.#round.minimum) return false
    return this.#hasQuorum((name) => this.#hasVoted(name))
  }

  #hasVoted(member: string): boolean {
    return this.#stateByMember.get(member) === 'voted'
  }

  #mayWin(): boolean {
    const states = this.#stateByMember
    const isOpen = (name: string) => OPEN_STATES.includes(states.get(name))
    const open = states.size === 0 ? this.#members : this.#members.filter(isOpen)
    const mayVote = (name: string) => open.includes(name) || this.#hasVoted(name)
    return this.#kept + open.length >= this.#round.minimum && this.#hasQuorum(mayVote)
  }

  #lose(): void {
    const state = this.#stateByMember.get(this.#members[0] ?? '')
    const first = state === 'voted' || state === 'kept' ? 'kept' : 'nothing'
    this.#end({ kind: 'lost', to: this.#rival, first: state === 'refused' ? state : first })
  }

  #fail(): void {
    const isTaken = this.#hasQuorum((name) => this.#stateByMember.get(name) === 'refused')
    if (isTaken && this.#rival !== undefined && hasBegun(this.#rival)) return this.#lose()
    if (this.#refusal === 'barred' && this.#isGrant) this.#refusal = undefined
    if (this.#refusal !== undefined) return this.#end({ kind: this.#refusal })
    const { council, host } = this.#parts
    const { minimum } = this.#round
    const needed = majorityOf(this.#term?.seats.length ?? 0)
    const lacksSeats = this.#stateByMember.size === 0 && !council.isMixed
    const reached = lacksSeats ? this.#members.length : this.#kept
    this.#end({ kind: 'too-few', reached, needed: Math.max(minimum, needed) })
    if (host.roster.names.size >= minimum || minimum <= 1) council.doubt()
  }

  #end(verdict: Verdict): void {
    for (const cancel of this.#cancels) cancel()
    this.#hasWon = verdict.kind === 'won'
    if (this.#hasWon) {
      const { term } = this.#parts.council
      const votes = term?.seats.filter(({ name }) => this.#hasVoted(name)).length ?? 0
      const hasHalf = term === this.#term && 2 * votes >= (term?.seats.length ?? 1)
      invariant(hasHalf, 'a round is won with at least half of the seats of the present term')
      for (const member of this.#members)
        if (this.#stateByMember.get(member) === 'refused') this.#reportWin(member)
    }
    this.#resolve?.(verdict)
    this.#resolve = undefined
  }
}
