// Decides whether a call gets its key: it bids with one run after the other, until the outcome is clear.
// docs/internals/locks.md shows the messages.
//
// A lock asks its seats at once, which takes one round trip. Runs that meet may all lose, and the line then orders them.
// A shard does the same, since usually only its owner bids. Jobs and tries wait in no line, so they ask the first seat first.
// A job that waits in no line loses only to a rival that has begun, and whose holder lives. Otherwise two runs
// could each leave the job to the other, or leave it to a process that has ended.

import { backOffMs } from '../../../../core/base/back-off.ts'
import type { Millis, Random } from '../../../../core/index.ts'
import { type Begin, type WaitGroup, wait as waitFor } from '../../../base/async/waiting.ts'
import { invariant } from '../../../base/invariant.ts'
import type { Faults } from '../../../reports/faults/faults.ts'
import { ASK_MS, LEASE_MS, PAUSE_MS_MAX, PAUSE_MS_MIN } from '../../base/times.ts'
import { ANSWER_MS } from '../../council/envoy.ts'
import { isLasting, problemOf } from '../../council/state.ts'
import { type Claim, DEPARTED, hasBegun, isFinished } from '../protocol/claims.ts'
import type { LostVote, Verdict } from './ballot.ts'
import { type Call, RULES } from './call.ts'
import type { CallWait } from './call-wait.ts'
import { type Miss, noRoom } from './misses.ts'
import { Run, type RunParts } from './run.ts'

/** Unless its call ends, a vote gets at least this time, in which silent members usually answer or fail. */
export const DECIDE_MS_MIN = 15_000
/** The time for an answer doubles so often after undecided rounds, since members may only be busy. */
const DOUBLINGS_MAX = 2
/** A change of the term takes about so many round trips. Seats give no votes meanwhile, and further bids slow them. */
const ROUND_TRIPS_OF_CHANGE = 6
/** A lock asks this often on its turn, since the release may not have reached all seats. */
const ROUNDS_BESIDE_RIVAL = 4
/**
 * One of several tries at a free lock must win. So a try outlasts the others if the first seat has chosen it, and asks
 * again while that seat may still do so. The times count in usual answers of that seat.
 */
const ANSWERS_OF_TRY = { kept: 32, nothing: 8, refused: 0 }

export interface AttemptParts extends RunParts {
  readonly faults: Faults
  readonly random: Pick<Random, 'below'>
  pausesOf(call: Call): WaitGroup
}

export interface AttemptOptions {
  /** The attempt ends undecided after about this time. */
  readonly withinMs: Millis
  /** `none`: the call uses no line. `arriving`: it has not waited yet. `turn`: it has got its turn. */
  readonly line: 'none' | 'arriving' | 'turn'
}

/** After `won`, the seats keep the key at least until the time of the run's bid. */
export type Outcome = { readonly kind: 'won'; readonly run: Run } | Miss

export class Attempt {
  readonly #parts: AttemptParts
  readonly #wait: CallWait
  readonly #options: AttemptOptions
  #run: Run | undefined
  /** The outcome if the time ends during a further round. */
  #lastMiss: Miss | undefined
  #losses = 0
  #firstLossMs: Millis | undefined
  /** What the first seat has said to the present run. */
  #first: LostVote['first'] = 'nothing'
  #isOver = false

  constructor(parts: AttemptParts, wait: CallWait, options: AttemptOptions) {
    this.#parts = parts
    this.#wait = wait
    this.#options = options
  }

  /** Asks until the outcome is clear, or the wait of the call ends. */
  decide(): Promise<Outcome> {
    const wait = this.#wait
    const step = { waiting: wait.voteLimits, group: this.#parts.pausesOf(wait.call) }
    const begin: Begin<Outcome> = ({ resolve, reject }) => {
      this.#bid().then(resolve, reject)
      return () => {
        this.#isOver = true
      }
    }
    wait.noteAsking()
    return new Promise((resolve, reject) => {
      const giveUp = (error: unknown) => {
        this.#withdraw()
        if (this.#lastMiss !== undefined && wait.isLimit(error)) resolve(this.#lastMiss)
        else reject(error)
      }
      wait.settle(begin, { resolve, reject: giveUp }, step)
    })
  }

  async #bid(): Promise<Outcome> {
    const { call } = this.#wait
    const { clock } = this.#parts.host
    const { leaseMs = LEASE_MS, kind, isTry = false } = call
    const endMs = clock.now() + this.#options.withinMs
    // A lock that arrives lets waiting calls go first. Otherwise a process in a loop would keep the key.
    const yields = this.#options.line === 'arriving' && kind === 'lock'
    const isOrdered = isTry || RULES[kind].isOrdered
    // The deputy gives a turn when it sees the key stay free, so it must see each bid that follows a turn.
    const asksAll = this.#options.line === 'turn'
    for (let rounds = 0, doublings = 0; !this.#isOver; rounds++) {
      const run = this.#run ?? new Run(this.#parts, call, leaseMs)
      this.#run = run
      const askMs = ASK_MS * 2 ** Math.min(doublings, DOUBLINGS_MAX)
      const askedMs = clock.now()
      const verdict = await run.take(yields, { askMs, asksAll, isOrdered })
      if (verdict.kind === 'won') return { kind: 'won', run }
      if (verdict.kind === 'lost' && verdict.first !== 'nothing') this.#first = verdict.first
      const miss = this.#judge(verdict)
      // Without its votes, the line would give the next turn, or the first seat would choose another try.
      const isChosen = this.#options.line === 'turn' || (isTry && this.#first !== 'refused')
      const keepsVotes = miss === undefined && verdict.kind === 'lost' && isChosen
      if (!keepsVotes || clock.now() >= endMs) this.#withdraw()
      if (miss !== undefined) return miss
      this.#lastMiss = this.#missOf(verdict)
      if (clock.now() >= endMs) break
      if (verdict.kind === 'too-few') doublings++
      const roundMs = clock.now() - askedMs
      // A round that has timed out shows no round trip.
      const roundTripMs = roundMs < askMs ? roundMs : 0
      if (verdict.kind !== 'again' || rounds >= ROUNDS_BESIDE_RIVAL)
        await this.#pause(this.#pauseMs(verdict, rounds, roundTripMs))
    }
    return this.#lastMiss ?? { kind: 'undecided' }
  }

  #withdraw(): void {
    this.#run?.release(false)
    this.#run = undefined
    this.#first = 'nothing'
  }

  /** Undefined if the call bids again. */
  #judge(verdict: Verdict): Miss | undefined {
    const { faults, host } = this.#parts
    const { call } = this.#wait
    if (verdict.kind === 'full') {
      faults.count('limit', 'keys of jobs and locks')
      throw noRoom(call)
    }
    if (verdict.kind === 'lost') {
      if (!this.#isLossFinal(verdict)) return undefined
      const isLeftToBid = this.#options.line === 'none' && verdict.to?.stage === 'tentative'
      invariant(!isLeftToBid, 'a job that waits in no line loses only to a run that has begun')
      return { kind: 'lost', claim: verdict.to }
    }
    const { council } = this.#parts
    if (verdict.kind !== 'too-few') return undefined
    const voters = host.roster.isLeafAmongOthers
      ? host.roster.names.size
      : Math.max(1, host.roster.names.size)
    const lacksMembers = voters < Math.max(1, this.#parts.minimumOf(call.quorum))
    return lacksMembers || (call.isTry && isLasting(council.state))
      ? { ...verdict, why: problemOf(council.state) }
      : undefined
  }

  #isLossFinal({ to }: LostVote): boolean {
    const { line } = this.#options
    const { isTry, kind } = this.#wait.call
    const mayRetry = ++this.#losses < ROUNDS_BESIDE_RIVAL
    if (to !== undefined && this.#isLeftOver(to) && this.#losses < 3 * ROUNDS_BESIDE_RIVAL)
      return false
    if (isTry) {
      // In a new term, the rival may be the copy of a bid that is about to be withdrawn.
      const isSure = this.#first !== 'refused' || this.#parts.council.termAgeMs >= ANSWER_MS
      const answers = ANSWERS_OF_TRY[isSure ? this.#first : 'nothing']
      this.#firstLossMs ??= this.#parts.host.clock.now()
      const isOver = this.#parts.host.clock.now() >= this.#firstLossMs + answers * this.#answerMs
      return isOver || (to !== undefined && hasBegun(to))
    }
    // If the rival withdraws, the line gives the next turn.
    if (line !== 'none')
      return !(line === 'turn' && kind === 'lock' && mayRetry && this.#first !== 'refused')
    return to === undefined || isFinished(to) || (hasBegun(to) && this.#lives(to))
  }

  get #answerMs(): Millis {
    const [first = ''] = this.#parts.council.seatsFor(this.#wait.call.key)
    return this.#parts.host.paths.lateAfterMs(first)
  }

  /** Whether a claim is that of an earlier process at this node's address. The seats are about to free it. */
  #isLeftOver(claim: Claim): boolean {
    const { host, runs } = this.#parts
    return claim.address === host.roster.ownAddress && !runs.isOwn(claim.run)
  }

  /** A failed or unknown holder may return or have ended. The call waits for the one, or for the end of the lease. */
  #lives(claim: Claim): boolean {
    const { host, runs } = this.#parts
    if (claim.address === DEPARTED) return true
    if (claim.holder === host.selfName) return runs.isOwn(claim.run)
    return (host.roster.view(claim.holder)?.status ?? 'dead') !== 'dead'
  }

  #missOf(verdict: Verdict): Miss {
    const { council, host } = this.#parts
    const why = problemOf(council.state)
    const isShort =
      verdict.kind === 'too-few' &&
      (why !== undefined ||
        this.#wait.call.quorum !== undefined ||
        host.roster.names.size < verdict.needed)
    return isShort ? { ...verdict, why } : { kind: 'undecided' }
  }

  /** A new term ends the pause. Otherwise the call could miss each of several terms that follow each other quickly. */
  #pause(timeoutMs: Millis): Promise<void> {
    const [{ call }, { council, host }] = [this.#wait, this.#parts]
    return waitFor({
      clock: host.clock,
      waiting: { timeoutMs, signal: call.signal },
      group: this.#parts.pausesOf(call),
      begin: ({ resolve }) => council.onNextTerm(resolve),
    })
  }

  /** With equal pauses, two runs would meet again. */
  #pauseMs(verdict: Verdict, rounds: number, roundTripMs: Millis): Millis {
    if (verdict.kind === 'lost' && this.#wait.call.isTry) return this.#answerMs / 2
    if (verdict.kind === 'lost' && this.#options.line !== 'none') return this.#losses
    const changeMs = verdict.kind === 'too-few' ? ROUND_TRIPS_OF_CHANGE * roundTripMs : 0
    const halfMs = backOffMs(rounds, Math.max(PAUSE_MS_MIN, changeMs), PAUSE_MS_MAX) / 2
    return halfMs + this.#parts.random.below(halfMs)
  }
}
