// Takes keys for `once`, `claim`, `singleton`, `lock` and shards, and keeps their leases until the work or the node ends.
//
//   step                                                  file
//   wait for the join and the first term                  join-wait.ts
//   bid until the outcome is clear                        attempt.ts
//   after a miss, give up, or wait in line and bid again  this file, or line-calls.ts
//   after a win, await the writes of earlier holders      earlier-holders.ts
//   renew the key while the work goes on                  lease.ts
//
// call.ts has the table of how the kinds of calls differ. Invariant: a call gets a key only before its claim has expired.
// The process may pause after the vote, and another node may have the key by then. So the call reads the clock again
// after its last wait.

import { type Millis, majorityOf, Random } from '../../../../core/index.ts'
import { nextIteration, WaitGroup } from '../../../base/async/waiting.ts'
import type { Budget } from '../../../base/budget.ts'
import type { EarlierWrites } from '../../../messaging/messages/earlier-writes.ts'
import { type NodeLimits, tableBudget } from '../../../network/links/limits.ts'
import type { Faults } from '../../../reports/faults/faults.ts'
import type { StoredRows } from '../../../state/storage/stored-rows.ts'
import type { CoordinationHost } from '../../base/host.ts'
import { LEASE_MS } from '../../base/times.ts'
import type { Council } from '../../council/council.ts'
import { isFenced, problemOf } from '../../council/state.ts'
import type { Tokens } from '../../council/tokens.ts'
import type { Claim } from '../protocol/claims.ts'
import type { Runs } from '../protocol/runs.ts'
import type { Trace, Traces } from '../protocol/traces.ts'
import { VoterClient } from '../protocol/voter-client.ts'
import type { Lifeline } from '../trustees/lifeline.ts'
import type { Voter } from '../voter/voter.ts'
import { Attempt, type AttemptOptions, type AttemptParts, DECIDE_MS_MIN } from './attempt.ts'
import { type Call, RULES, titleOf } from './call.ts'
import { CallWait } from './call-wait.ts'
import { endClaim } from './claim-end.ts'
import { EarlierHolders } from './earlier-holders.ts'
import { HeldLeases, type LeaveLimits, leaving } from './held-leases.ts'
import { JoinWait } from './join-wait.ts'
import { BARRED, Lease } from './lease.ts'
import { LineCalls } from './line-calls.ts'
import { errorOf, type Miss, queueFull, UNWRITTEN, withTitle } from './misses.ts'
import { Reports } from './reports.ts'
import { Revocations } from './revocations.ts'
import type { Run } from './run.ts'
import { Stalls } from './stalls.ts'
import { VoteQueue } from './vote-queue.ts'

/** How long a vote may stay undecided by default. */
const DECIDE_MS = 60_000

export interface LeasesParts {
  readonly rows: StoredRows
  readonly host: CoordinationHost
  readonly council: Council
  readonly faults: Faults
  readonly isReady: () => boolean
  readonly limits: NodeLimits
  readonly runs: Runs
  readonly tokens: Tokens
  readonly traces: Traces
  readonly voter: Voter
  readonly writes: EarlierWrites
  readonly allowsSplit: boolean
  /** Whether the members can prove the exit of one that accepts connections. */
  readonly showsExits: boolean
}

export class Leases implements AttemptParts {
  /** Counts the calls of this node, until they give up or release their key. */
  readonly budget: Budget
  /** The waits of jobs. Those of locks and shards end later, since work that has begun may need them. */
  readonly pauses: WaitGroup
  readonly client: VoterClient
  readonly council: Council
  readonly faults: Faults
  readonly held: HeldLeases
  readonly host: CoordinationHost
  readonly join: JoinWait
  readonly lineCalls = new LineCalls(this)
  readonly random: Random
  readonly reports: Reports
  readonly revocations: Revocations
  readonly runs: Runs
  readonly showsExits: boolean
  readonly stalls: Stalls
  readonly tokens: Tokens
  readonly traces: Traces
  readonly voter: Voter
  readonly writes: EarlierWrites
  lostCount = 0
  /** The calls of `claim` that have won, and wait until their end is confirmed. */
  endingClaims = 0
  readonly #earlier: EarlierHolders
  readonly #allowsSplit: boolean
  readonly #lockPauses: WaitGroup
  readonly #votes: VoteQueue
  #iteration: Promise<void> | undefined
  #isClosed = false

  constructor(parts: LeasesParts) {
    const { host, council, faults, limits, runs, tokens, voter, allowsSplit } = parts
    this.showsExits = parts.showsExits
    this.host = host
    this.council = council
    this.faults = faults
    this.runs = runs
    this.tokens = tokens
    this.traces = parts.traces
    this.voter = voter
    this.writes = parts.writes
    this.#earlier = new EarlierHolders(parts)
    this.#allowsSplit = allowsSplit
    this.random = new Random(host.clock.seed())
    this.budget = tableBudget(limits)
    this.pauses = new WaitGroup(host.clock)
    this.#lockPauses = new WaitGroup(host.clock)
    this.#votes = new VoteQueue(this.budget, this.pauses)
    this.client = new VoterClient(host, council, parts.traces, voter)
    this.reports = new Reports(this, parts.rows)
    this.revocations = new Revocations(this)
    this.stalls = new Stalls(host, council)
    this.held = new HeldLeases(host.clock, this.budget)
    this.join = new JoinWait(this, parts.isReady)
    council.onChange(() => this.#followCouncil())
  }

  /** A majority is the default. Only where each side of a partition may go on does it need a count. */
  minimumOf(quorum: Call['quorum']): number {
    if (quorum !== 'majority') return quorum ?? 0
    return this.#allowsSplit ? majorityOf(this.host.roster.size) : 0
  }

  pausesOf({ kind }: Pick<Call, 'kind'>): WaitGroup {
    return RULES[kind].outlastsJobs ? this.#lockPauses : this.pauses
  }

  checkBudget(call: Call): void {
    const { entries, isFull } = this.budget
    if (isFull)
      throw queueFull(call, this.faults, `${entries} calls hold keys or wait for them`, false)
  }

  // ---- calls that make one attempt ---------------------------------------------------------

  /** Takes a key for a fixed time. False if another run has it. */
  claim(call: Call, ttlMs: Millis): Promise<boolean> {
    return this.#vote(call, ttlMs, async (wait, withinMs) => {
      const outcome = await new Attempt(this, wait, { withinMs, line: 'none' }).decide()
      this.stalls.note(call, outcome)
      if (outcome.kind === 'lost') return false
      if (outcome.kind !== 'won') throw errorOf(call, outcome)
      // A scheduler starts no run after `leave()`, so its claim must become free again.
      const whyEnded = () => (call.isScheduled || this.#isClosed ? this.pauses.ended : undefined)
      this.endingClaims++
      try {
        return await endClaim(outcome.run, ttlMs, this.host.clock, whyEnded)
      } finally {
        this.endingClaims--
      }
    })
  }

  /** Resolves with the lease, or with the claim of the run that has begun instead. */
  async acquire(call: Call, ttlMs: Millis): Promise<Lease | Claim> {
    const taken = await this.#vote(call, ttlMs, (wait, ms) => this.attempt(wait, 'none', ms))
    if (taken instanceof Lease) return taken
    if (taken.kind === 'lost' && taken.claim !== undefined) return taken.claim
    throw errorOf(call, taken)
  }

  async #vote<T>(
    call: Call,
    ttlMs: Millis,
    vote: (wait: CallWait, withinMs: Millis) => Promise<T>,
  ): Promise<T> {
    this.checkBudget(call)
    const [wait, withinMs] = [new CallWait(this, call), decideMs(call, ttlMs)]
    try {
      return await this.#votes.run(wait, withinMs, this.join.await(wait), () =>
        vote(wait, withinMs),
      )
    } catch (error) {
      throw withTitle(error, call)
    }
  }

  // ---- from a vote to a lease --------------------------------------------------------------

  /** Bids for the key, and resolves with its lease once the work may begin. */
  async attempt(
    wait: CallWait,
    line: AttemptOptions['line'],
    withinMs: Millis,
  ): Promise<Lease | Miss> {
    const { clock } = this.host
    const { call } = wait
    const { begin } = RULES[call.kind]
    const pauses = this.pausesOf(call)
    const startMs = clock.now()
    const outcome = await new Attempt(this, wait, { withinMs, line }).decide()
    if (line !== 'none') this.voter.lines.noteVote(clock.now() - startMs)
    this.stalls.note(call, outcome)
    if (outcome.kind !== 'won') return outcome
    const lease = this.#hold(outcome.run)
    const arrival = this.awaitEarlierWrites(wait)
    if (arrival !== undefined) {
      let settled: readonly Trace[] | undefined
      try {
        settled = await arrival
      } finally {
        if (settled === undefined) lease.release()
      }
      if (settled === undefined) return { kind: 'behind' }
      outcome.run.settled = settled
    }
    if (begin === 'batched') await this.#nextIteration()
    if (lease.loss !== undefined || pauses.ended !== undefined) {
      lease.release()
      pauses.throwIfEnded()
      return { kind: 'undecided' }
    }
    if (begin === 'unreported') return lease
    // Rivals give up at this report. So the job begins in the same iteration, where no timer or signal can call
    // `leave()` in between, and the call's limits no longer apply. The report leaves before the job can block.
    lease.reportBegin()
    await this.client.written()
    return lease
  }

  /** Waits as `EarlierHolders.await` does, within the limits of the call. */
  awaitEarlierWrites(wait: CallWait): ReturnType<EarlierHolders['await']> {
    const arrival = this.#earlier.await(wait.call.key)
    if (arrival === undefined) return undefined
    arrival.catch(() => {})
    const step = { waiting: wait.voteLimits, group: this.pausesOf(wait.call), cause: UNWRITTEN }
    return wait.until(({ resolve, reject }) => void arrival.then(resolve, reject), step)
  }

  /** Jobs that win together share this wait, so that their reports share a message. */
  #nextIteration(): Promise<void> {
    this.#iteration ??= nextIteration(this.host.clock).then(() => {
      this.#iteration = undefined
    })
    return this.#iteration
  }

  #hold(run: Run): Lease {
    const { call } = run
    const { clock, logger } = this.host
    const lease: Lease = new Lease({
      run,
      clock,
      leaseMs: call.leaseMs ?? LEASE_MS,
      showsExit: this.showsExits && !this.host.roster.leaves.has(this.host.selfName),
      onLost: ({ message }) => {
        this.faults.count('lease', titleOf(call))
        if (!RULES[call.kind].logsLoss) return
        this.lostCount++
        logger.warn({ why: message }, 'a job has lost its lease, and its signal aborts')
      },
      onEnd: () => this.held.delete(lease),
    })
    this.held.add(lease, call)
    return lease
  }

  // ---- following the node -----------------------------------------------------------------

  /** Renews all leases at the new seats, so that these learn of the release too. */
  #followCouncil(): void {
    const { isMixed, state } = this.council
    for (const lease of [...this.held]) {
      if (isFenced(state) || isMixed) lease.lose(problemOf(state) ?? BARRED)
      else void lease.renew()
    }
  }

  /** The number of jobs that have not ended. */
  get size(): number {
    return this.held.size
  }

  // ---- the states of leave(), in their order (leaving.ts) -----------------------------------

  /** 0. Ends all calls but those of locks, before `leave()` waits for anything. */
  refuseJobs(): void {
    this.pauses.end(leaving())
  }

  /** 1. Asks running jobs to stop. */
  enterFinishing(limits: LeaveLimits): void {
    this.held.leave(limits)
  }

  /** 2. Ends the calls of locks. */
  enterDraining(): void {
    this.#lockPauses.end(leaving())
  }

  /** 3. Passes the leases of runs that go on to the lifeline. */
  enterAnnouncing(lifeline: Lifeline): void {
    for (const lease of this.held) lease.passTo(lifeline)
  }

  /** 4. Stops all timers, also without `leave()`. Jobs may go on, so the voters keep their keys. */
  close(error: Error): void {
    this.#isClosed = true
    this.pauses.end(error)
    this.#lockPauses.end(error)
    for (const lease of this.held) lease.abortWithNode(error)
    this.reports.close(error)
    this.revocations.close()
    for (const lease of this.held) lease.abandon()
  }
}

/** A vote that outlasts `ttlMs` could win a key whose job has run meanwhile. */
function decideMs({ timeoutMs = DECIDE_MS }: Call, ttlMs: Millis): Millis {
  return Math.max(DECIDE_MS_MIN, Math.min(timeoutMs, ttlMs / 2))
}
