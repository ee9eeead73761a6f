// One attempt to take a key, and all that it asks of the voters. The run collects votes (`asked`), has
// the result confirmed (tentative), reports that it begins, and then renews, finishes or releases the key.
//
// Invariant: a run begins only after its voters have confirmed it, and a voter confirms one run at a time.
// Votes and tentative claims may still be withdrawn. If a run gave up because of those, two runs could
// each leave the job to the other.
//
// A run does not wait for a voter to which no connection opens, but counts it as silent. That changes no
// overlap: fewer members are silent than agree, so all winners have three of the five nearest. A run that
// fails this test asks again, and then waits for each member.

import { backOffMs } from '../../core/base/back-off.ts'
import { HearsayError, type Millis, majorityOf, type Random } from '../../core/index.ts'
import type { ClaimOptions } from '../api/once-api.ts'
import { FEW } from '../hand-over/roster.ts'
import type { TableHost } from '../hand-over/table.ts'
import { type BallotParts, confirm, NEAREST, type Shortfall, type Verdict, vote } from './ballot.ts'
import { type Claim, endsWithSuccessor, hasBegun, isLater, type Stage } from './claims.ts'
import type { Pauses } from './pauses.ts'
import type { OwnRun } from './runs.ts'
import type { Settling } from './settling.ts'
import { ASK_MS, type Asking, copiesOf, type Voter } from './voter.ts'

/** How long a vote lasts that is neither confirmed nor withdrawn. */
const VOTE_MS = 30_000
/**
 * If too many members are silent, a run without a quorum asks again until they have answered or failed,
 * and starts after this time unless it is cut off from most living members.
 */
export const UNSURE_MS = 15_000
/** The time for an answer doubles up to this after each round with too few, since members may only be busy. */
const ASK_MS_MAX = 4 * ASK_MS
/** The pause between two rounds doubles between these times. */
const PAUSE_MS_MIN = 4
const PAUSE_MS_MAX = 1000
/** On its turn, a lock asks so often. The release may not have reached all voters yet. */
const TURN_TRIES = 4

export interface AttemptParts {
  readonly host: TableHost
  readonly voter: Voter
  readonly settling: Pick<Settling, 'widthFor'>
  /** Up to `count` members, the nearest to the key first. Leaves out those that have just joined. */
  readonly owners: (key: string, count: number) => readonly string[]
  readonly random: Pick<Random, 'below'>
  pausesOf(call: Call): Pauses
}

/** A call of the application. */
export interface Call extends Omit<ClaimOptions, 'ttlMs'> {
  readonly kind: 'once' | 'claim' | 'singleton' | 'lock'
  /** The key as the application knows it. */
  readonly name: string
  readonly key: string
  readonly leaseMs?: Millis | undefined
  /** A lock that gives up if another run has the key. */
  readonly isTry?: boolean
}

export interface Terms {
  readonly stage: Stage
  /** For how long the key is taken. */
  readonly ms: Millis
  /** No further round begins after this time. */
  readonly withinMs: Millis
  /** Given if the call waits in a line when another run is ahead. */
  readonly line?: 'arriving' | 'turn' | undefined
}

export type Outcome =
  /** The voters keep the key at least until the time of `claim`. */
  | { readonly kind: 'won'; readonly claim: Claim }
  /** The run of `claim` has begun, unless the call waits in a line. */
  | { readonly kind: 'lost'; readonly claim: Claim }
  | ({ readonly kind: 'alone' } & Shortfall)
  | { readonly kind: 'undecided' }

const WON: Asking = { hasWon: true }
const FINISHED: Asking = { hasWon: true, isHasty: true }

export class Attempt {
  readonly #parts: AttemptParts
  readonly #call: Call
  readonly #run: OwnRun
  readonly #address: string
  readonly #sinceMs: Millis

  constructor(parts: AttemptParts, call: Call) {
    const { clock, roster, selfName } = parts.host
    this.#parts = parts
    this.#call = call
    this.#run = parts.voter.runs.begin()
    this.#address = String(roster.view(selfName)?.address)
    this.#sinceMs = Math.round(clock.now() + clock.wallOffset())
  }

  /** Asks until the answer is clear, or the time of the terms is over. */
  async acquire(terms: Terms): Promise<Outcome> {
    const { kind, quorum } = this.#call
    let outcome: Outcome | undefined
    try {
      if (kind === 'lock' && quorum === undefined) outcome = await this.#seize(terms)
      outcome ??= await this.#decide(terms)
      return outcome
    } finally {
      if (outcome?.kind !== 'won') {
        this.#withdraw()
        this.#parts.voter.runs.end(this.#run)
      }
    }
  }

  /** Resolves with whether enough members have confirmed. The first renewal also reports that the run begins. */
  renew(leaseMs: Millis, onRival: (rival: Claim) => void): Promise<boolean> {
    const { host } = this.#parts
    const { keepers } = this.#run
    const claim = this.#claim('running', leaseMs)
    for (const member of keepers) if (host.roster.view(member) === undefined) keepers.delete(member)
    this.#run.claim = claim
    const round = this.#round(claim, this.#members(copiesOf(claim)), WON)
    // A lock expires also without a quorum, and one silent voter must not cause that.
    const needsOne = this.#call.kind === 'lock' && !claim.hasQuorum
    return confirm(needsOne ? { ...round, needed: () => 1 } : round, onRival)
  }

  /** Notes that the job has ended: its key stays taken for this time. */
  async finish(ttlMs: Millis, hasFailed = false): Promise<void> {
    const { host, voter } = this.#parts
    const claim = { ...this.#claim('done', ttlMs), hasFailed: hasFailed || undefined }
    const members = this.#members(copiesOf(claim))
    voter.runs.end(this.#run, claim)
    const confirming = confirm(this.#round(claim, members, FINISHED))
    for (const member of this.#audience()) {
      if (!members.includes(member)) voter.ask(member, claim, WON).catch(() => {})
      // Release 0.3 keeps the lease if this time is over on arrival.
      if (ttlMs < PAUSE_MS_MAX && isRelease03(host, member)) voter.free(member, claim, true)
    }
    if (!(await confirming) || claim.hasQuorum) voter.spread(claim)
  }

  /** Frees the key. */
  release(): void {
    this.#parts.voter.runs.end(this.#run)
    this.#release(this.#run.id)
  }

  // ---- deciding ---------------------------------------------------------------------------

  /**
   * Asks for the confirmation without a vote, in one round trip. Runs that meet may all fail, and the
   * line then orders them. A try waits in no line, so it gives up only if the nearest voter refuses it.
   * Undefined if a vote must decide.
   */
  async #seize({ ms, line }: Terms): Promise<Outcome | undefined> {
    for (let tries = 1; ; tries++) {
      const claim = this.#claim('running', ms, true)
      const asking = { hasWon: false, yields: line === 'arriving', isHasty: true }
      const nearest = this.#members(NEAREST)
      const width = this.#parts.settling.widthFor(nearest)
      const members = width > NEAREST ? this.#members(width) : nearest
      if (members.some((member) => this.#parts.host.paths.isDoubted(member))) return undefined
      const rival = await this.#confirmOrMeet(this.#round(claim, members, asking))
      if (rival === 'confirmed') return this.#isCurrent() ? this.#won(claim) : undefined
      if (rival === undefined || this.#isOfPredecessor(rival)) return undefined
      if (this.#call.isTry && this.#precedes(rival)) return undefined
      if (line !== 'turn' || tries === TURN_TRIES) return { kind: 'lost', claim: rival }
      await this.#parts.pausesOf(this.#call).pause(tries, this.#call)
    }
  }

  /** Resolves with the run that is in the way, if one is known. A try ends early, since the winner waits for that. */
  #confirmOrMeet(round: BallotParts): Promise<'confirmed' | Claim | undefined> {
    return new Promise((resolve) => {
      let first: Claim | undefined
      const onRival = (rival: Claim, member: string) => {
        if (!this.#call.isTry) first ??= rival
        else if (member === round.members[0]) resolve(rival)
      }
      void confirm(round, onRival).then((isWon) => resolve(isWon ? 'confirmed' : first))
    })
  }

  async #decide({ stage, ms, withinMs, line }: Terms): Promise<Outcome> {
    const { host, random } = this.#parts
    const pauses = this.#parts.pausesOf(this.#call)
    const startMs = host.clock.now()
    const yields = line === 'arriving' && this.#call.kind === 'lock'
    let shortfalls = 0
    let isHasty = true
    let firstMs: Millis | undefined
    for (let retries = 0; ; retries++) {
      const timeoutMs = backOffMs(shortfalls, ASK_MS, ASK_MS_MAX)
      const verdict = await this.#vote({ hasWon: false, yields, timeoutMs, isHasty })
      const tookMs = host.clock.now() - startMs
      firstMs ??= tookMs
      const isPatient = timeoutMs === ASK_MS_MAX
      const isLast = tookMs >= withinMs && (isPatient || verdict.kind !== 'won')
      pauses.throwIfEnded()
      if (verdict.kind === 'won') {
        const claim = this.#claim(stage, ms, true)
        const members = claim.hasQuorum ? this.#members() : verdict.voters
        const mayStartAnyway = isPatient && tookMs >= UNSURE_MS && !this.#isCutOff(verdict.voters)
        const isSure = verdict.isSure || claim.hasQuorum || mayStartAnyway
        const round = this.#round(claim, members, { hasWon: false, timeoutMs, isHasty })
        isHasty &&= isSure
        if (isSure && (await confirm(round)) && this.#isCurrent()) return this.#won(claim)
      } else {
        this.#withdraw()
        isHasty &&= verdict.kind !== 'alone'
        const outcome = this.#judge(verdict, line !== undefined, isLast)
        const isDoubtful = this.#mayRivalWithdraw(verdict, line, { retries, tookMs, firstMs })
        if (outcome !== undefined && !isDoubtful) return outcome
      }
      if (isLast) return { kind: 'undecided' }
      if (verdict.kind !== 'lost') shortfalls++
      const pauseMs = backOffMs(retries, PAUSE_MS_MIN, PAUSE_MS_MAX)
      await pauses.pause(pauseMs / 2 + random.below(pauseMs / 2), this.#call)
    }
  }

  /** Whether most members answer pings, but not over TCP. They will not fail, and decide without this node. */
  #isCutOff(voters: readonly string[]): boolean {
    const { paths } = this.#parts.host
    return (
      this.#members().filter((name) => paths.faultOf(name)?.answersPings).length > voters.length
    )
  }

  /** Whether a call that waits in no line should ask again, since the other run may still withdraw. */
  #mayRivalWithdraw(
    verdict: Verdict,
    line: Terms['line'],
    { retries, tookMs, firstMs }: { retries: number; tookMs: Millis; firstMs: Millis },
  ): boolean {
    if (verdict.kind !== 'lost') return false
    if (!this.#call.isTry) return line === undefined && mayBeVote(verdict.to) && tookMs < ASK_MS
    if (hasBegun(verdict.to)) return false
    // After a join, a try that was ahead may meet a handed-over copy of one that has given up.
    // Rounds take seconds among busy members, and no time if this node's own voter refuses. So the try
    // gets some rounds, and at least the time that they would take at the speed of the first.
    return retries < TURN_TRIES || tookMs < TURN_TRIES * firstMs
      ? verdict.wasAhead || retries > 0 || this.#precedes(verdict.to)
      : verdict.wasAhead && tookMs < ASK_MS
  }

  /** While members come or go, two tries can have different nearest voters. The earlier one then goes on. */
  #precedes(rival: Claim): boolean {
    return rival.holder !== '' && !hasBegun(rival) && isLater(rival, this.#claim('asked', 0))
  }

  /** The outcome of a vote that was not won; undefined if another round may change it. */
  #judge(
    verdict: Exclude<Verdict, { kind: 'won' }>,
    waits: boolean,
    isLast: boolean,
  ): Outcome | undefined {
    if (verdict.kind === 'full') {
      const text = `${this.#call.name}: the members remember too many keys; use a shorter ttlMs`
      throw new HearsayError('HEARSAY_NO_ROOM', text)
    }
    if (verdict.kind === 'alone')
      return isLast || this.#parts.host.roster.names.size < verdict.needed ? verdict : undefined
    const claim = verdict.to
    if (this.#isOfPredecessor(claim)) return void this.#release(claim.run, this.#members())
    return waits || hasBegun(claim) ? { kind: 'lost', claim } : undefined
  }

  #vote(asking: Asking): Promise<Verdict> {
    const members = this.#members()
    const width = this.#parts.settling.widthFor(members.slice(0, NEAREST))
    return vote({ width, ...this.#round(this.#claim('asked', VOTE_MS), members, asking) })
  }

  /** Joins may replace all voters during a slow round. Another run could then win among the new ones. */
  #isCurrent(): boolean {
    if (this.#call.quorum !== undefined) return true
    return this.#members(NEAREST).some((member) => this.#run.keepers.has(member))
  }

  #won(claim: Claim): Outcome {
    return { kind: 'won', claim: { ...claim, isTentative: undefined } }
  }

  #isOfPredecessor(claim: Claim): boolean {
    const { host, voter } = this.#parts
    if (claim.holder !== host.selfName || voter.runs.isOwn(claim.run)) return false
    return endsWithSuccessor(claim, this.#address)
  }

  // ---- asking members ---------------------------------------------------------------------

  #withdraw(members: Iterable<string> = this.#run.keepers): void {
    const { id: run, keepers } = this.#run
    for (const member of members) {
      keepers.delete(member)
      this.#parts.voter.free(member, { key: this.#call.key, run })
    }
  }

  #release(run: string, members: Iterable<string> = this.#audience()): void {
    for (const member of members) this.#parts.voter.free(member, { key: this.#call.key, run }, true)
  }

  /** The members that must learn of the end of the run. */
  #audience(): ReadonlySet<string> {
    const { keepers } = this.#run
    for (const member of this.#parts.host.roster.nearest(this.#call.key, NEAREST))
      keepers.add(member)
    return keepers
  }

  #round(claim: Claim, members: readonly string[], asking: Asking): BallotParts {
    const { host, voter } = this.#parts
    const { quorum } = this.#call
    return {
      claim,
      members,
      size: host.roster.size,
      ask: (member) => {
        this.#run.keepers.add(member)
        return voter.ask(member, claim, asking)
      },
      withdraw: (member) => this.#withdraw([member]),
      needed: (count) => (quorum === 'majority' ? majorityOf(count) : quorum),
    }
  }

  #claim(stage: Stage, ms: Millis, isTentative?: true): Claim {
    const { clock, selfName } = this.#parts.host
    const { key, kind, leaseMs, quorum } = this.#call
    return {
      key,
      run: this.#run.id,
      holder: selfName,
      address: this.#address,
      stage,
      hasQuorum: quorum !== undefined,
      isFirm: leaseMs !== undefined || kind === 'lock' || undefined,
      isTentative,
      hasFailed: undefined,
      sinceMs: this.#sinceMs,
      untilMs: clock.now() + ms,
      placed: undefined,
    }
  }

  /** Up to `count` voters, the nearest to the key first. Members that have just joined come last. */
  #members(
    count = this.#call.quorum === undefined ? FEW : Number.MAX_SAFE_INTEGER,
  ): readonly string[] {
    const { host, owners } = this.#parts
    const { leaves, names, isSelfLeaf } = host.roster
    const nearest = owners(this.#call.key, Math.min(count + leaves.size, Number.MAX_SAFE_INTEGER))
    const voters = nearest.filter((name) => !leaves.has(name))
    if (voters.length >= count) return voters.slice(0, count)
    return [...new Set([...voters, ...names, ...(isSelfLeaf ? [] : [host.selfName])])].slice(
      0,
      count,
    )
  }
}

/** Release 0.2 sends votes like leases, both without an address. Only a vote is withdrawn soon. */
function mayBeVote({ stage, address }: Claim): boolean {
  return stage === 'running' && address === ''
}

function isRelease03({ roster }: TableHost, member: string): boolean {
  const { handsOverTables, acceptsExpiredEnds } = roster.releaseOf(member)
  return handsOverTables && !acceptsExpiredEnds
}
