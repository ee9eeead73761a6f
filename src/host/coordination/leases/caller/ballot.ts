// One round in which a run asks members to accept a claim. Votes, confirmations, renewals and ends all use it.
//
// The round asks the nearest three, and then the members that rule.ts or the quorum still needs. Invariant: lateness
// only decides whom to ask and how long to wait, never what wins. A late member still receives the claim.

import { majorityOf } from '../../../../core/index.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { type Claim, hasBegun, isFinished } from '../protocol/claims.ts'
import {
  ALL,
  type Goal,
  isReached,
  nextVoters,
  renews,
  type Tally,
  takes,
  type View,
} from '../protocol/rule.ts'
import type { Vote } from '../protocol/voter-client.ts'
import type { Call } from './call.ts'

export interface Round extends Pick<Tally, 'horizon' | 'isCutOff' | 'isInContact'> {
  readonly host: Pick<TableHost, 'paths' | 'roster' | 'selfName'>
  readonly claim: Claim
  readonly quorum: Call['quorum']
  /** The members that are asked in any case, the nearest to the key first. */
  readonly members: readonly string[]
  /** The nearest member that answers decides first. Runs that asked all at once could get one vote each. */
  readonly isOrdered: boolean
  /** The round waits for late members too. */
  readonly awaitsAll: boolean
  /** Resolves with undefined if the member gives no vote. */
  readonly ask: (member: string) => Promise<Vote | undefined>
  readonly ownView: () => View
  /** The run has its votes already: it renews, finishes, or confirms with a quorum. A rival then ends no round. */
  readonly isRenewal: boolean
  /** Receives the rivals that a renewal meets, also after its end. */
  readonly onRival: ((rival: Claim) => void) | undefined
}

export interface Shortfall {
  readonly reached: number
  readonly needed: number
}

export interface LostVote {
  readonly kind: 'lost'
  /** The rival, which has the key or a vote for it. */
  readonly to: Claim
  /** Another member has voted for this run. */
  readonly wasAhead: boolean
}

export type Verdict =
  | { readonly kind: 'won' }
  | LostVote
  /** The quorum is missing, or no member could be reached. */
  | ({ readonly kind: 'too-few' } & Shortfall)
  /** A rival may have won among the silent members. */
  | { readonly kind: 'undecided' }
  /** Too many members have no room for another key. */
  | { readonly kind: 'full' }

export function holdRound(round: Round): Promise<Verdict> {
  return new Promise((resolve) => new Ballot(round, resolve).advance())
}

class Ballot {
  readonly #round: Round
  readonly #asked = new Set<string>()
  readonly #pending = new Set<string>()
  readonly #late = new Set<string>()
  readonly #agreed = new Set<string>()
  readonly #silent = new Set<string>()
  readonly #viewByName = new Map<string, View>()
  #resolve: ((verdict: Verdict) => void) | undefined
  #rival: Claim | undefined
  #isFull = false
  #size: number

  constructor(round: Round, resolve: (verdict: Verdict) => void) {
    this.#round = round
    this.#resolve = resolve
    this.#size = round.host.roster.size
  }

  /** Asks further members, waits, or ends the round. */
  advance(): void {
    if (this.#resolve === undefined || (this.#round.awaitsAll && this.#pending.size > 0)) return
    const { isOrdered, isRenewal, members, quorum } = this.#round
    const isWaiting = this.#pending.size > this.#passed.size
    if (this.#asked.size > 0 && isRenewal && this.#isWon()) return this.#end({ kind: 'won' })
    if (isWaiting && (!isRenewal || quorum !== undefined)) return
    if (this.#rival !== undefined)
      return this.#end({ kind: 'lost', to: this.#rival, wasAhead: this.#agreed.size > 0 })
    const unasked = members.filter((name) => !this.#asked.has(name))
    if (unasked.length > 0)
      return this.#ask(isOrdered && this.#agreed.size === 0 ? unasked.slice(0, 1) : unasked)
    if (this.#isWon()) return this.#end({ kind: 'won' })
    const further = this.#further(this.#passed) ?? this.#further(new Set())
    if (further !== undefined && further.length > 0) this.#ask(further)
    else if (this.#pending.size === 0) this.#end(this.#failure())
  }

  /**
   * The late members that the round does not wait for. If several are late, load is the likely cause, and more
   * requests would add to it. Runs of earlier releases count on a rival to wait for a late voter.
   */
  get #passed(): ReadonlySet<string> {
    const needed = this.#needed
    if (this.#late.size === 0 || this.#round.isRenewal) return this.#late
    // Two small quorums share a voter only if both wait for the nearest members.
    if (needed !== undefined) return 2 * needed > this.#size ? this.#late : new Set()
    const isMixed = [...this.#viewByName.values()].some(({ panels }) => panels === undefined)
    return this.#late.size > 1 || isMixed ? new Set() : this.#late
  }

  get #goal(): Goal {
    return this.#round.isRenewal ? renews : takes
  }

  get #needed(): number | undefined {
    const { quorum } = this.#round
    return quorum === 'majority' ? majorityOf(this.#size) : quorum
  }

  /** Among many, a quorum of newcomers may still lack the key. The round then asks all members. */
  get #lacksOldVoter(): boolean {
    if (this.#asked.size >= this.#round.host.roster.names.size) return false
    return this.#agreed.size > 0 && [...this.#viewByName.values()].every(({ isNew }) => isNew)
  }

  #isWon(): boolean {
    const needed = this.#needed
    if (needed !== undefined) return this.#agreed.size >= needed && !this.#lacksOldVoter
    return isReached(this.#goal, this.#tally(this.#agreed))
  }

  #further(passed: ReadonlySet<string>): readonly string[] | undefined {
    const { claim, host } = this.#round
    const needed = this.#needed
    const hoped = new Set([...this.#agreed, ...this.#pending].filter((name) => !passed.has(name)))
    const wasAsked = (name: string) => this.#asked.has(name)
    if (needed === undefined) return nextVoters(this.#goal, this.#tally(hoped), wasAsked)
    const missing = this.#agreed.size >= needed ? ALL : Math.max(0, needed - hoped.size)
    return host.roster
      .voters(claim.key, ALL)
      .filter((name) => !wasAsked(name))
      .slice(0, missing)
  }

  /** Reads the own view anew, since members may change during a round. */
  #tally(agreed: ReadonlySet<string>): Tally {
    const { horizon, host, isCutOff, isInContact, ownView } = this.#round
    const viewByName = this.#viewByName.set(host.selfName, ownView())
    const isGone = (name: string) => !host.roster.names.has(name) && host.roster.isGone(name)
    return { agreed, horizon, isCutOff, isGone, isInContact, silent: this.#silent, viewByName }
  }

  #failure(): Verdict {
    const [reached, needed = 1] = [this.#agreed.size, this.#needed]
    if (this.#isFull) return { kind: 'full' }
    const lacksVoters =
      this.#needed !== undefined || (reached === 0 && this.#round.host.roster.isLeafAmongOthers)
    return lacksVoters ? { kind: 'too-few', reached, needed } : { kind: 'undecided' }
  }

  #ask(members: readonly string[]): void {
    const { ask, host } = this.#round
    for (const member of members) {
      this.#asked.add(member)
      this.#pending.add(member)
      const asking = ask(member)
      const cancel = host.paths.whenLate(member, () => {
        if (this.#pending.has(member)) this.#late.add(member)
        this.advance()
      })
      void asking.then((vote) => {
        cancel()
        this.#count(member, vote)
        this.advance()
      })
    }
  }

  #count(member: string, vote: Vote | undefined): void {
    const { claim, isRenewal, onRival } = this.#round
    this.#pending.delete(member)
    const wasLate = this.#late.delete(member)
    if (vote === undefined) return void this.#silent.add(member)
    // A late member counts the time of a finished key from a later moment. A second copy corrects that.
    if (wasLate && this.#resolve === undefined && isFinished(claim)) void this.#round.ask(member)
    this.#viewByName.set(member, vote)
    this.#size = Math.max(this.#size, vote.size)
    if (vote.claim === null) this.#isFull = true
    else if (vote.claim.run === claim.run) this.#agreed.add(member)
    else if (isRenewal) {
      // A late member may name a finished run whose time is over. The next renewal shows a real rival.
      if (!wasLate || vote.claim.stage !== 'done' || this.#agreed.size < 2) onRival?.(vote.claim)
    } else if (this.#rival === undefined || hasBegun(vote.claim)) this.#rival = vote.claim
  }

  #end(verdict: Verdict): void {
    this.#resolve?.(verdict)
    this.#resolve = undefined
  }
}
