// Decides whether a run gets its key. docs/internals/locks.md shows the messages. There are two paths:
//
//   fast path   a lock without a quorum                  confirm
//   vote        all other calls, and a lock whose        vote, then confirm; both again after a pause
//               fast path has decided nothing            until the outcome is clear
//
// Invariant: a run wins only after its voters have confirmed it, and a voter confirms one run at a time.
// A rival that has not begun may still withdraw. So a job that waits in no line loses only to a rival that has
// begun. Otherwise two runs could each leave the job to the other.

import { backOffMs } from '../../core/base/back-off.ts'
import type { Millis, Random } from '../../core/index.ts'
import type { TableHost } from '../hand-over/table.ts'
import {
  confirm,
  type LostVote,
  NEAREST,
  type Round,
  type Verdict,
  vote,
  type WonVote,
} from './ballot.ts'
import type { Call } from './call.ts'
import { type Claim, hasBegun, isLater, NO_HOLDER, type Stage } from './claims.ts'
import { type Miss, noRoom } from './misses.ts'
import type { Pauses } from './pauses.ts'
import type { Run } from './run.ts'
import type { Settling } from './settling.ts'
import { ASK_MS, type AskOptions } from './voter.ts'

/** How long a vote lasts that is neither confirmed nor withdrawn. */
const VOTE_MS = 30_000
/** For this time, a run without a quorum waits for silent members to answer or fail. */
export const UNSURE_MS = 15_000
/** The time for an answer doubles up to this after each vote with too few, since members may only be busy. */
const ASK_MS_MAX = 4 * ASK_MS
/** The pause between two votes doubles between these times. */
const PAUSE_MS_MIN = 4
const PAUSE_MS_MAX = 1000
/** On its turn, a lock asks this often. The release may not have reached all voters yet. */
const ROUNDS_ON_TURN = 4
/** A try repeats its vote this often while its rival may withdraw. */
const RETRIES_OF_TRY = 4

export interface AttemptParts {
  readonly host: TableHost
  readonly settling: Pick<Settling, 'widthFor'>
  readonly random: Pick<Random, 'below'>
  pausesOf(call: Call): Pauses
}

export interface AttemptOptions {
  /** The claim to win: its stage, and how long it lasts. */
  readonly stage: Stage
  readonly claimMs: Millis
  /** The attempt ends undecided after about this time. */
  readonly withinMs: Millis
  /** `none`: the call uses no line. `arriving`: it has not waited yet. `turn`: it has got its turn. */
  readonly line: 'none' | 'arriving' | 'turn'
}

/** After `won`, the voters keep the key at least until the time of `claim`. */
export type Outcome = { readonly kind: 'won'; readonly claim: Claim } | Miss

/** The state of an attempt after one of its votes. */
interface Progress {
  /** The number of votes before this one. */
  readonly retries: number
  /** The time from the start until the end of this vote, and of the first. */
  readonly tookMs: Millis
  readonly firstTookMs: Millis
  /** The members had the longest time to answer. */
  readonly wasPatient: boolean
}

export class Attempt {
  readonly #parts: AttemptParts
  readonly #run: Run
  readonly #options: AttemptOptions
  /**
   * At first, a doubted member counts as silent without a wait. That is safe while more members agree than are silent:
   * a winner then has three of the five nearest, so two winners would share a voter. If too few agree, later votes
   * wait for doubted members too.
   */
  #skipsDoubted = true

  constructor(parts: AttemptParts, run: Run, options: AttemptOptions) {
    this.#parts = parts
    this.#run = run
    this.#options = options
  }

  /** Asks until the outcome is clear, or the time is over. Ends the run unless it has won. */
  async decide(): Promise<Outcome> {
    const { kind, quorum } = this.#run.call
    let outcome: Outcome | undefined
    try {
      if (kind === 'lock' && quorum === undefined) outcome = await this.#takeFastPath()
      outcome ??= await this.#voteAndConfirm()
      return outcome
    } finally {
      if (outcome?.kind !== 'won') this.#run.giveUp()
    }
  }

  // ---- the fast path ----------------------------------------------------------------------

  /** Asks all voters at once. Runs that meet may all lose, and the line then orders them. Undefined if a vote must decide. */
  async #takeFastPath(): Promise<Outcome | undefined> {
    const run = this.#run
    const { paths } = this.#parts.host
    for (let rounds = 1; ; rounds++) {
      const round = this.#fastRound()
      // Only a vote can pass over a voter.
      if (round.members.some((member) => paths.isDoubted(member))) return undefined
      const answer = await this.#confirmOrFindRival(round)
      if (answer === 'confirmed') return run.areVotersReplaced() ? undefined : won(round.claim)
      if (answer === 'unclear' || run.isLeftOver(answer)) return undefined
      if (run.call.isTry && this.#precedes(answer)) return undefined
      const asksAgain = this.#options.line === 'turn' && rounds < ROUNDS_ON_TURN
      if (!asksAgain) return { kind: 'lost', claim: answer }
      const pauseMs = rounds
      await this.#parts.pausesOf(run.call).pause(pauseMs, run.call)
    }
  }

  #fastRound(): Round {
    const run = this.#run
    const claim = this.#tentativeClaim()
    const nearest = run.candidates(NEAREST)
    // Just after a start or joins, members may disagree on the nearest three, so the run asks more.
    const width = this.#parts.settling.widthFor(nearest)
    const members = width > NEAREST ? run.candidates(width) : nearest
    return run.round(claim, members, { hasWon: false, yields: this.#yields, skipsDoubted: true })
  }

  /**
   * Tries wait in no line, so the first voter chooses among them: only its refusal counts. A try that it refuses
   * does not await the other voters, because the chosen try waits for its withdrawal.
   */
  #confirmOrFindRival(round: Round): Promise<'confirmed' | 'unclear' | Claim> {
    return new Promise((resolve) => {
      let first: Claim | undefined
      const onRival = (rival: Claim, member: string) => {
        if (!this.#run.call.isTry) first ??= rival
        else if (member === round.members[0]) resolve(rival)
      }
      void confirm(round, onRival).then((isWon) =>
        resolve(isWon ? 'confirmed' : (first ?? 'unclear')),
      )
    })
  }

  // ---- the vote ---------------------------------------------------------------------------

  async #voteAndConfirm(): Promise<Outcome> {
    const run = this.#run
    const { clock } = this.#parts.host
    const pauses = this.#parts.pausesOf(run.call)
    const startMs = clock.now()
    let timeoutMs = ASK_MS
    let firstTookMs: Millis | undefined
    for (let retries = 0; ; retries++) {
      const options = { hasWon: false, timeoutMs, skipsDoubted: this.#skipsDoubted }
      const verdict = await this.#vote(options)
      const tookMs = clock.now() - startMs
      firstTookMs ??= tookMs
      const progress = { retries, tookMs, firstTookMs, wasPatient: timeoutMs === ASK_MS_MAX }
      pauses.throwIfEnded()

      if (verdict.kind !== 'won') {
        run.withdraw()
        const miss = this.#afterFailedVote(verdict, progress)
        if (miss !== undefined) return miss
      } else if (this.#mayConfirm(verdict, progress)) {
        const claim = this.#tentativeClaim()
        const round = run.round(claim, claim.hasQuorum ? run.candidates() : verdict.voters, options)
        if ((await confirm(round)) && !run.areVotersReplaced()) return won(claim)
      } else this.#skipsDoubted = false

      if (this.#isTimeOver(verdict, progress)) return { kind: 'undecided' }
      if (verdict.kind !== 'lost') timeoutMs = Math.min(2 * timeoutMs, ASK_MS_MAX)
      await pauses.pause(this.#randomPauseMs(retries), run.call)
    }
  }

  #vote(options: AskOptions): Promise<Verdict> {
    const run = this.#run
    const members = run.candidates()
    const width = this.#parts.settling.widthFor(members.slice(0, NEAREST))
    const claim = run.claim('asked', VOTE_MS)
    return vote(run.round(claim, members, { yields: this.#yields, ...options }), width)
  }

  /** Without a quorum, a rival may have won among the silent members. The run takes that risk only after a long wait. */
  #mayConfirm({ isSure, voters }: WonVote, { tookMs, wasPatient }: Progress): boolean {
    if (isSure || this.#run.call.quorum !== undefined) return true
    if (!wasPatient || tookMs < UNSURE_MS) return false
    // Members that answer pings, but not over TCP, will not fail. If they are more, they decide without this node.
    const { paths } = this.#parts.host
    const cutOff = this.#run.candidates().filter((name) => paths.faultOf(name)?.answersPings)
    return cutOff.length <= voters.length
  }

  /** Returns the outcome, or prepares another vote. */
  #afterFailedVote(verdict: Exclude<Verdict, WonVote>, progress: Progress): Miss | undefined {
    if (verdict.kind === 'full') throw noRoom(this.#run.call)
    if (verdict.kind === 'too-few') {
      this.#skipsDoubted = false
      const lacksMembers = this.#parts.host.roster.names.size < verdict.needed
      return lacksMembers || this.#isTimeOver(verdict, progress) ? verdict : undefined
    }
    if (this.#run.isLeftOver(verdict.to)) this.#run.releaseLeftOver(verdict.to)
    else if (this.#isLossFinal(verdict, progress)) return { kind: 'lost', claim: verdict.to }
    return undefined
  }

  #isLossFinal(verdict: LostVote, progress: Progress): boolean {
    const rival = verdict.to
    if (this.#run.call.isTry) return hasBegun(rival) || !this.#mayTryStillWin(verdict, progress)
    // If the rival withdraws, the line gives the next turn.
    if (this.#options.line !== 'none') return true
    // Release 0.2 sends votes like leases, both without an address. Only a vote is withdrawn soon.
    const mayBeVote = rival.stage === 'running' && rival.address === '' && progress.tookMs < ASK_MS
    return hasBegun(rival) && !mayBeVote
  }

  /**
   * One of several tries at a free lock must win. So a try asks again if a nearer voter chose it, or if it is the
   * earlier one. It then gets several votes: after a join, it may meet a handed-over copy of a try that has given up.
   */
  #mayTryStillWin({ to, wasAhead }: LostVote, { retries, tookMs, firstTookMs }: Progress): boolean {
    if (retries === 0) return wasAhead || this.#precedes(to)
    // The rival needs time to withdraw, but a vote that this node's own voter refuses takes none.
    // So the try also goes on for a multiple of the duration of its first vote.
    if (retries < RETRIES_OF_TRY || tookMs < RETRIES_OF_TRY * firstTookMs) return true
    return wasAhead && tookMs < ASK_MS
  }

  /** A run that wins its votes goes on until silent members have had the longest time to answer. */
  #isTimeOver({ kind }: Verdict, { tookMs, wasPatient }: Progress): boolean {
    return tookMs >= this.#options.withinMs && (kind !== 'won' || wasPatient)
  }

  /** With equal pauses, two runs would meet again. */
  #randomPauseMs(retries: number): Millis {
    const halfMs = backOffMs(retries, PAUSE_MS_MIN, PAUSE_MS_MAX) / 2
    return halfMs + this.#parts.random.below(halfMs)
  }

  // ---- for both paths ---------------------------------------------------------------------

  #tentativeClaim(): Claim {
    return this.#run.claim(this.#options.stage, this.#options.claimMs, true)
  }

  /** A lock that arrives lets waiting calls go first. Otherwise a process in a loop would keep the key. */
  get #yields(): boolean {
    return this.#options.line === 'arriving' && this.#run.call.kind === 'lock'
  }

  /** While members come or go, two tries can have different first voters. The earlier one then goes on. */
  #precedes(rival: Claim): boolean {
    return rival.holder !== NO_HOLDER && !hasBegun(rival) && isLater(rival, this.#tentativeClaim())
  }
}

function won(claim: Claim): Outcome {
  return { kind: 'won', claim: { ...claim, isTentative: undefined } }
}
