// Decides whether a run gets its key. docs/internals/locks.md shows the messages. There are two paths:
//
//   fast path   a lock without a quorum                  confirm
//   vote        all other calls, and a lock whose        vote, then confirm; both again after a pause
//               fast path has decided nothing            until the outcome is clear
//
// Invariant: a run wins only after its voters have confirmed it, and a voter confirms one run at a time.
// A rival that has not begun may still withdraw. So a job that waits in no line loses only to a rival that has
// begun. Otherwise two runs could each leave the job to the other.

import { backOffMs } from '../../../../core/base/back-off.ts'
import { answerWaitMs } from '../../../../core/base/waits.ts'
import type { Millis, Random } from '../../../../core/index.ts'
import { ENDED } from '../../../base/async/on-abort.ts'
import type { WaitGroup } from '../../../base/async/waiting.ts'
import type { Faults } from '../../../reports/faults/faults.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { ASK_MS, PAUSE_MS_MAX, PAUSE_MS_MIN } from '../../hand-over/times.ts'
import {
  type Claim,
  hasBegun,
  isLater,
  LEASE_MS,
  NO_HOLDER,
  type Stage,
} from '../protocol/claims.ts'
import type { LostVote, Verdict } from './ballot.ts'
import type { Call } from './call.ts'
import type { CallWait } from './call-wait.ts'
import { type Miss, noRoom } from './misses.ts'
import type { Run } from './run.ts'

/** The time for an answer doubles so often after undecided votes, since members may only be busy. */
const DOUBLINGS_MAX = 2
/** On its turn, a lock asks this often. The release may not have reached all voters yet. */
const ROUNDS_ON_TURN = 4
/** A try repeats its vote this often while its rival may withdraw. */
const RETRIES_OF_TRY = 4

export interface AttemptParts {
  readonly faults: Faults
  readonly host: TableHost
  readonly random: Pick<Random, 'below'>
  pausesOf(call: Call): WaitGroup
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
}

export class Attempt {
  readonly #parts: AttemptParts
  readonly #run: Run
  readonly #options: AttemptOptions
  /** The outcome if the time ends during a further vote. */
  #lastMiss: Miss | undefined
  #isOver = false

  constructor(parts: AttemptParts, run: Run, options: AttemptOptions) {
    this.#parts = parts
    this.#run = run
    this.#options = options
  }

  /** Asks until the outcome is clear, or the wait of the call ends. Ends the run unless it has won. */
  async decide(wait: CallWait): Promise<Outcome> {
    let outcome: Outcome | undefined
    wait.noteAsking()
    try {
      outcome = await wait.until<Outcome>(
        ({ resolve, reject }) => {
          this.#takePath().then(resolve, reject)
          return () => {
            this.#isOver = true
          }
        },
        { waiting: wait.voteLimits },
      )
      return outcome
    } catch (error) {
      if (this.#lastMiss === undefined || !wait.isLimit(error)) throw error
      return this.#lastMiss
    } finally {
      if (outcome?.kind !== 'won') this.#run.giveUp()
    }
  }

  async #takePath(): Promise<Outcome> {
    const { kind, quorum } = this.#run.call
    const outcome = kind === 'lock' && quorum === undefined ? await this.#takeFastPath() : undefined
    return outcome ?? (await this.#voteAndConfirm())
  }

  // ---- the fast path ----------------------------------------------------------------------

  /** Runs that meet may all lose, and the line then orders them. Undefined if a vote must decide. */
  async #takeFastPath(): Promise<Outcome | undefined> {
    const run = this.#run
    const { isTry = false } = run.call
    for (let rounds = 1; ; rounds++) {
      const claim = this.#tentativeClaim()
      // Tries wait in no line, so the first voter chooses among them.
      const verdict = await this.#ask(claim, { isOrdered: isTry, yields: this.#yields })
      if (verdict.kind === 'won') return won(claim)
      if (verdict.kind !== 'lost' || run.isLeftOver(verdict.to)) return undefined
      if (isTry && (verdict.wasAhead || this.#precedes(verdict.to))) return undefined
      const asksAgain = this.#options.line === 'turn' && rounds < ROUNDS_ON_TURN
      if (!asksAgain) return { kind: 'lost', claim: verdict.to }
      const pauseMs = rounds
      await this.#parts.pausesOf(run.call).pause(pauseMs, run.call)
    }
  }

  // ---- the vote ---------------------------------------------------------------------------

  async #voteAndConfirm(): Promise<Outcome> {
    const run = this.#run
    const { clock, paths } = this.#parts.host
    const pauses = this.#parts.pausesOf(run.call)
    const startMs = clock.now()
    let doublings = 0
    let firstTookMs: Millis | undefined
    for (let retries = 0; ; retries++) {
      const timeoutMs = answerWaitMs(paths, ASK_MS * 2 ** Math.min(doublings, DOUBLINGS_MAX))
      let verdict = await this.#ask(run.claim('asked', LEASE_MS), {
        timeoutMs,
        isOrdered: true,
        yields: this.#yields,
      })
      pauses.throwIfEnded()
      if (verdict.kind === 'won') {
        const claim = this.#tentativeClaim()
        verdict = await this.#ask(claim, { timeoutMs })
        if (verdict.kind === 'won') return won(claim)
      }
      run.withdraw()
      const tookMs = clock.now() - startMs
      firstTookMs ??= tookMs
      const miss = this.#afterFailedVote(verdict, { retries, tookMs, firstTookMs })
      if (miss !== undefined) return miss
      this.#lastMiss = verdict.kind === 'too-few' ? verdict : { kind: 'undecided' }
      if (tookMs >= this.#options.withinMs) return this.#lastMiss
      if (verdict.kind !== 'lost') doublings++
      await pauses.pause(this.#randomPauseMs(retries), run.call)
    }
  }

  /** Returns the outcome, or prepares another vote. */
  #afterFailedVote(verdict: Verdict, progress: Progress): Miss | undefined {
    if (verdict.kind === 'full') {
      this.#parts.faults.count('limit', 'keys of jobs and locks')
      throw noRoom(this.#run.call)
    }
    if (verdict.kind === 'too-few' && this.#parts.host.roster.names.size < verdict.needed)
      return verdict
    if (verdict.kind !== 'lost') return undefined
    if (this.#run.isLeftOver(verdict.to)) this.#run.releaseLeftOver(verdict.to)
    else if (this.#isLossFinal(verdict, progress)) return { kind: 'lost', claim: verdict.to }
    return undefined
  }

  #isLossFinal(verdict: LostVote, progress: Progress): boolean {
    const rival = verdict.to
    if (this.#run.call.isTry) return hasBegun(rival) || !this.#mayTryStillWin(verdict, progress)
    // If the rival withdraws, the line gives the next turn.
    if (this.#options.line !== 'none') return true
    return hasBegun(rival)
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
    // Two tries may each meet the other's last vote. The earlier one stays, or both would give up.
    return (wasAhead || (to.stage === 'asked' && this.#precedes(to))) && tookMs < ASK_MS
  }

  /** With equal pauses, two runs would meet again. */
  #randomPauseMs(retries: number): Millis {
    const halfMs = backOffMs(retries, PAUSE_MS_MIN, PAUSE_MS_MAX) / 2
    return halfMs + this.#parts.random.below(halfMs)
  }

  // ---- for both paths ---------------------------------------------------------------------

  #ask(claim: Claim, options: Parameters<Run['ask']>[1]): Promise<Verdict> {
    if (this.#isOver) throw ENDED
    return this.#run.ask(claim, options)
  }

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
