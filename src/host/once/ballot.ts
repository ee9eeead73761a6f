// The two rounds in which a run asks members for a key: `vote` collects their votes, the nearest to
// the key first, and `confirm` asks them all at once whether the run has the key.
//
// A ballot ends as won, lost, too few or full. Invariant: unless it is won, each vote is withdrawn, also
// at silent members, which may have received the question. All runs ask the first three members one
// after the other. If they asked at once, three runs could get one vote each, and none would win.

import { type Claim, hasBegun } from './claims.ts'

/** The answer of one member. */
export interface Vote {
  /** The run that has the key there; null if the member has no room. */
  readonly claim: Claim | null
  /** The number of members in the cluster, as it counts. */
  readonly size: number
  /** Taken keys may still be on their way to it. */
  readonly isNew?: boolean | undefined
}

/** One claim, and the members that are asked to accept it. */
export interface Round {
  readonly claim: Claim
  /** All members that may be asked, the nearest to the key first. */
  readonly members: readonly string[]
  /** Rejects if the member cannot be reached. */
  readonly ask: (member: string) => Promise<Vote>
  readonly withdraw: (member: string) => void
  /** How many members must agree in a cluster of this size; undefined if those that can be reached are enough. */
  readonly needed: (size: number) => number | undefined
  /** The size of the cluster, as this node counts. */
  readonly size: number
}

export interface Shortfall {
  readonly reached: number
  readonly needed: number
}

export interface WonVote {
  readonly kind: 'won'
  readonly voters: readonly string[]
  /** False if as many members were silent as agreed: another run may have won among them. */
  readonly isSure: boolean
}

export interface LostVote {
  readonly kind: 'lost'
  /** The rival, which has the key or a vote for it. */
  readonly to: Claim
  /** A nearer member has voted for this run. */
  readonly wasAhead: boolean
}

export type Verdict =
  | WonVote
  | LostVote
  /** Too few members could be reached. */
  | ({ readonly kind: 'too-few' } & Shortfall)
  /** The members that were reached have no room for another key. */
  | { readonly kind: 'full' }

/** How many members remember a key that needs no quorum. */
export const NEAREST = 3
/** The same with a quorum. */
export const ALL = Number.MAX_SAFE_INTEGER

/** `width` is the number of votes to collect without a quorum. */
export async function vote(round: Round, width = NEAREST): Promise<Verdict> {
  const { members } = round
  const ballot = new Ballot(round, width)
  let next = 0
  while (ballot.missing > 0 && next < members.length && ballot.lostTo === undefined) {
    // A later run asks only the nearest members, so votes of others would not exclude it.
    if (next === NEAREST && ballot.isFull && ballot.voters.length === 0) break
    const count = next < NEAREST ? 1 : ballot.missing
    await ballot.ask(members.slice(next, next + count))
    next += count
  }
  const { isSure, needed } = ballot
  const reached = ballot.voters.length
  // The nearest member that is not new knows whether the key was taken before the new ones came.
  if (ballot.areAllNew && ballot.lostTo === undefined) await ballot.ask(members.slice(next))
  if (ballot.lostTo !== undefined)
    return ballot.giveUp({ kind: 'lost', to: ballot.lostTo, wasAhead: reached > 0 })
  if (reached < needed)
    return ballot.giveUp(ballot.isFull ? { kind: 'full' } : { kind: 'too-few', reached, needed })
  for (const member of ballot.voters.splice(reached)) round.withdraw(member)
  return { kind: 'won', isSure, voters: ballot.voters }
}

class Ballot {
  readonly voters: string[] = []
  lostTo: Claim | undefined
  isFull = false
  areAllNew = true
  readonly #round: Round
  readonly #width: number
  /** Members that did not answer; the question may have reached them. */
  readonly #silent: string[] = []
  #size: number

  constructor(round: Round, width: number) {
    this.#width = width
    this.#round = round
    this.#size = round.size
  }

  /** How many more members should be asked. */
  get missing(): number {
    return (this.#round.needed(this.#size) ?? this.#width) - this.voters.length
  }

  get needed(): number {
    return this.#round.needed(this.#size) ?? 1
  }

  get isSure(): boolean {
    return this.voters.length > this.#silent.length
  }

  async ask(members: readonly string[]): Promise<void> {
    await Promise.all(
      members.map(async (member) => {
        const answer = await this.#round.ask(member).catch(() => undefined)
        if (answer === undefined) this.#silent.push(member)
        else this.#count(member, answer)
      }),
    )
  }

  #count(member: string, { claim, size, isNew }: Vote): void {
    this.areAllNew &&= isNew === true
    this.#size = Math.max(this.#size, size)
    if (claim === null) this.isFull = true
    else if (claim.run === this.#round.claim.run) this.voters.push(member)
    else if (this.lostTo === undefined || hasBegun(claim)) this.lostTo = claim
  }

  giveUp(verdict: Verdict): Verdict {
    for (const member of [...this.voters, ...this.#silent]) this.#round.withdraw(member)
    return verdict
  }
}

/**
 * Resolves with true as soon as the quorum has confirmed, or without one all members. `onRival` receives
 * each other run that a member has for the key, also after that.
 */
export function confirm(
  round: Round,
  onRival?: (rival: Claim, member: string) => void,
): Promise<boolean> {
  const { ask, members, needed, claim } = round
  let { size } = round
  let confirmed = 0
  return new Promise((resolve) => {
    const asked = members.map(async (member) => {
      const vote = await ask(member)
      size = Math.max(size, vote.size)
      if (vote.claim?.run === claim.run) confirmed++
      else if (vote.claim !== null) onRival?.(vote.claim, member)
      if (confirmed >= (needed(size) ?? members.length)) resolve(true)
    })
    void Promise.allSettled(asked).then(() => resolve(false))
  })
}
