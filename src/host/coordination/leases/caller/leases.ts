// Takes keys for `once`, `claim`, `singleton` and `lock`, at once or after waiting in line. Keeps the
// leases of this node until their jobs or the node have ended.
//
// A call waits for the join and makes an attempt (attempt.ts). It then holds a lease (lease.ts), gives
// up, or waits in line. Invariant: a call gets a key only before its claim has expired. The process
// may pause after the vote, and another node may have the key by then. So the call reads the clock
// again after its last wait.

import { backOffMs } from '../../../../core/base/back-off.ts'
import { HearsayError, type Millis, majorityOf, Random } from '../../../../core/index.ts'
import {
  nextIteration,
  remaining,
  type Settle,
  WaitGroup,
  wait,
} from '../../../base/async/waiting.ts'
import { type Budget, COST_BYTES } from '../../../base/budget.ts'
import { throwIfAborted } from '../../../base/signals.ts'
import type { EarlierWrites } from '../../../messaging/messages/earlier-writes.ts'
import { JOIN_MS } from '../../../messaging/messages/join-gate.ts'
import { type NodeLimits, tableBudget, whyFull } from '../../../network/links/limits.ts'
import type { Faults } from '../../../reports/faults/faults.ts'
import type { StoredRows } from '../../../state/storage/stored-rows.ts'
import type { CoordinationHost } from '../../base/host.ts'
import { LEASE_MS, SETTLE_MS } from '../../base/times.ts'
import type { Council } from '../../council/council.ts'
import { isFenced, problemOf } from '../../council/state.ts'
import type { Tokens } from '../../council/tokens.ts'
import { type Claim, isFinished } from '../protocol/claims.ts'
import type { Runs } from '../protocol/runs.ts'
import type { Trace, Traces } from '../protocol/traces.ts'
import { VoterClient } from '../protocol/voter-client.ts'
import type { Lifeline } from '../trustees/lifeline.ts'
import type { Voter } from '../voter/voter.ts'
import { Attempt, type AttemptOptions, type AttemptParts } from './attempt.ts'
import { type Call, titleOf } from './call.ts'
import { CallWait } from './call-wait.ts'
import { endClaim } from './claim-end.ts'
import { EarlierHolders } from './earlier-holders.ts'
import { HeldLeases, type LeaveLimits, leaving } from './held-leases.ts'
import { BARRED, Lease } from './lease.ts'
import {
  AWAITED,
  delayOf,
  errorOf,
  type Miss,
  timedOut,
  UNANSWERED,
  UNWRITTEN,
  withReason,
  withTitle,
} from './misses.ts'
import { Reports } from './reports.ts'
import type { Run } from './run.ts'
import { Stalls } from './stalls.ts'
import { VoteQueue } from './vote-queue.ts'

/** Locks that this node decides alone would never yield to the event loop. They do so after this time. */
const YIELD_AFTER_MS = 100
/** How long a vote may stay undecided by default. */
const DECIDE_MS = 60_000
/** Unless its call ends, a vote gets at least this time, in which silent members usually answer or fail. */
const DECIDE_MS_MIN = 15_000
/** A seed that has just started waits `SETTLE_MS` to be found, and then founds the council. */
const FIRST_TERM_MS = 1.5 * SETTLE_MS
const WAITING_CALLS_MAX = 100_000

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
  readonly random: Random
  readonly reports: Reports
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
  readonly #isReady: () => boolean
  readonly #lockPauses: WaitGroup
  readonly #votes: VoteQueue
  /** The calls that wait for the first term that this node learns. */
  readonly #awaitingTerm = new Set<() => void>()
  #firstAskedMs: Millis | undefined
  #iteration: Promise<void> | undefined
  #isClosed = false
  #waitingCalls = 0
  /** When the first lock of this iteration of the event loop was called. */
  #firstLockMs: Millis | undefined

  constructor(parts: LeasesParts) {
    const { host, council, faults, limits, runs, tokens, voter, allowsSplit } = parts
    this.showsExits = parts.showsExits
    this.#isReady = parts.isReady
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
    this.client = new VoterClient(host, council, parts.traces, (requests) =>
      voter.answer(requests, host.selfName),
    )
    this.reports = new Reports(this, parts.rows)
    this.stalls = new Stalls(host, council)
    this.held = new HeldLeases(host.clock, this.budget)
    council.onChange(() => this.#followCouncil())
  }

  /** A majority is the default. Only where each side of a partition may go on does it need a count. */
  minimumOf(quorum: Call['quorum']): number {
    if (quorum !== 'majority') return quorum ?? 0
    return this.#allowsSplit ? majorityOf(this.host.roster.size) : 0
  }

  pausesOf({ kind }: Pick<Call, 'kind'>): WaitGroup {
    return kind === 'lock' || kind === 'request' ? this.#lockPauses : this.pauses
  }

  // ---- taking keys ------------------------------------------------------------------------

  /** Takes a key for a fixed time. False if another run has it. */
  claim(call: Call, ttlMs: Millis): Promise<boolean> {
    return this.#vote(call, ttlMs, (wait) => this.#claim(wait, ttlMs))
  }

  async #vote<T>(call: Call, ttlMs: Millis, vote: (wait: CallWait) => Promise<T>): Promise<T> {
    this.#checkBudget(call)
    const wait = new CallWait(this, call)
    try {
      return await this.#votes.run(wait, decideMs(call, ttlMs), this.awaitJoin(wait), () =>
        vote(wait),
      )
    } catch (error) {
      throw withTitle(error, call)
    }
  }

  async #claim(wait: CallWait, ttlMs: Millis): Promise<boolean> {
    const { call } = wait
    const outcome = await new Attempt(this, wait, {
      withinMs: decideMs(call, ttlMs),
      line: 'none',
    }).decide()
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
  }

  /** Resolves with the lease, or with the run that has begun instead. */
  async acquire(call: Call, ttlMs: Millis): Promise<Lease | Claim> {
    const attempt = (wait: CallWait) => this.#attempt(wait, 'none', decideMs(call, ttlMs))
    const taken = await this.#vote(call, ttlMs, attempt)
    if (taken instanceof Lease) return taken
    if (taken.kind === 'lost' && taken.claim !== undefined) return taken.claim
    throw errorOf(call, taken)
  }

  /** Throws if too many calls wait. `queuedCalls` are those that wait outside this class. */
  checkRoom(call: Call, queuedCalls = 0): void {
    const calls = this.#waitingCalls + queuedCalls
    if (calls >= WAITING_CALLS_MAX) throw this.#tooMany(call, `${calls} calls wait for keys`, true)
    this.#checkBudget(call)
  }

  #checkBudget(call: Call): void {
    const { entries, isFull } = this.budget
    if (isFull) throw this.#tooMany(call, `${entries} calls hold keys or wait for them`, false)
  }

  #tooMany(call: Call, calls: string, isAtLimit: boolean): HearsayError {
    this.faults.count('queue', 'calls for locks and jobs')
    const text = `${titleOf(call)}: ${calls}, ${whyFull(isAtLimit)}; await earlier ones before you call again`
    return new HearsayError('HEARSAY_QUEUE_FULL', text)
  }

  /** Waits for the lease, or until another run has finished. */
  async awaitEnd(call: Call, wait = new CallWait(this, call)): Promise<Lease | Claim> {
    if (call.kind === 'once') this.checkRoom(call)
    this.#waitingCalls++
    this.budget.add(COST_BYTES.keyCall)
    try {
      const joining = this.awaitJoin(wait)
      if (joining !== undefined) await joining
      let delay = this.#waitsBeforeAsking(call) ? AWAITED : undefined
      for (let turns = 0; ;) {
        if (delay !== undefined) {
          // A try takes no place, which would keep the next try from a free lock.
          if (call.isTry) throw timedOut(call, delay)
          wait.noteDelay(delay)
          if (delay.reason === 'busy' && !this.#isCrowded(call)) this.#callDeputy(wait, turns++)
          await this.#awaitTurn(wait)
        }
        const taken = await this.#attempt(wait, delay ? 'turn' : 'arriving', DECIDE_MS_MIN)
        if (taken instanceof Lease) return taken
        if (taken.kind === 'lost' && taken.claim && isFinished(taken.claim))
          return await this.#follow(wait, taken.claim)
        // The next turn may come at once, before the timer of its wait.
        const { timeoutMs, wholeMs } = wait.rest()
        if (delay !== undefined && timeoutMs === 0) throw timedOut(call, delayOf(taken), wholeMs)
        delay = delayOf(taken)
      }
    } catch (error) {
      throw withTitle(error, call)
    } finally {
      this.budget.remove(COST_BYTES.keyCall)
      this.#waitingCalls--
    }
  }

  /** The caller has waited for a job, and goes on to read what it wrote. */
  async #follow(wait: CallWait, finished: Claim): Promise<Claim> {
    const { call } = wait
    const arrival = this.#earlier.await(call.key)
    if (arrival && !(await this.#within(wait, arrival))) throw errorOf(call, { kind: 'behind' })
    if (call.kind === 'once') return finished
    const text = `${titleOf(call)}: ${finished.holder} has used the key '${call.key}' for a job; rename that job`
    throw new HearsayError('HEARSAY_CONFIG', text)
  }

  /** Waits for the lease of a lock or singleton. Their keys are released after each run, so a finished one is an error. */
  awaitLease(call: Call, wait?: CallWait): Promise<Lease> {
    return this.awaitEnd(call, wait) as Promise<Lease>
  }

  /** All members of a large cluster may offer a singleton. They must not all connect to its first voter. */
  #isCrowded({ kind }: Call): boolean {
    return kind === 'singleton' && !this.host.roster.isFew
  }

  #waitsBeforeAsking(call: Call): boolean {
    if (call.kind !== 'lock') return this.#isCrowded(call)
    return !call.isTry && this.voter.lines.isAwaited(call.key)
  }

  /** Names this node to the deputy of a key. Each turn that won nothing doubles its idle limit. */
  #callDeputy(wait: CallWait, lostTurns: number): void {
    const { paths } = this.host
    const { ownTurnMs } = this.voter.lines
    const [root, deputy, third] = this.council.seatsFor(wait.call.key)
    if (!root || !deputy || !third || paths.isDoubted(deputy)) return
    // The root hears of the release, and then gives the turn. One that is late already will hardly do so in time.
    const steps = paths.isLate(root) ? 1 : 2
    const firstMs = Math.max(steps * paths.lateAfterMs(root), ownTurnMs)
    const awaits = {
      key: wait.call.key,
      patienceMs: backOffMs(lostTurns, firstMs, LEASE_MS),
      hasBacklog: wait.hasBacklog || undefined,
      isFailing: wait.isFailing(ownTurnMs) || undefined,
    }
    this.client.send(deputy, { awaits })
  }

  #awaitTurn(wait: CallWait): Promise<void> {
    const { call } = wait
    const group = this.pausesOf(call)
    return wait.until(({ resolve }) => this.voter.lines.enter(call.key, resolve), { group })
  }

  /** Waits until this node has joined and may ask for keys. Undefined if a lock need not wait. */
  awaitJoin(wait: CallWait): Promise<void> | undefined {
    const { clock } = this.host
    const { kind, signal } = wait.call
    const isOpen = kind === 'lock' && !signal?.aborted && this.#lockPauses.ended === undefined
    if (!isOpen || this.council.term === undefined || !this.#isReady()) return this.#join(wait)
    if (this.#firstLockMs === undefined) clock.soon(() => (this.#firstLockMs = undefined))
    this.#firstLockMs ??= wait.sinceMs
    return wait.sinceMs < this.#firstLockMs + YIELD_AFTER_MS ? undefined : this.#join(wait)
  }

  /** Only the join counts against the call's limits, since no caller can shorten the wait after it. */
  async #join(wait: CallWait): Promise<void> {
    const { clock, ready } = this.host
    const { call } = wait
    const { kind, signal } = call
    const pauses = this.pausesOf(call)
    throwIfAborted(signal)
    pauses.throwIfEnded()
    const isDefault = call.timeoutMs === undefined || (kind === 'lock' && call.timeoutMs === 0)
    try {
      await ready(isDefault && kind !== 'singleton' ? { signal, timeoutMs: JOIN_MS } : wait.rest())
    } catch (error) {
      throw withReason(error, call, UNANSWERED)
    }
    if (this.council.term === undefined && !this.#isCrowded(call)) {
      const limits = wait.rest()
      await this.#awaitTerm(call)
      wait.rest = remaining(clock, limits)
    }
    pauses.throwIfEnded()
    this.reports.checkStorage(call)
  }

  /** A healthy cluster has its council within this wait. After it, calls use their own limits, and name the cause. */
  async #awaitTerm(call: Call): Promise<void> {
    this.#firstAskedMs ??= this.host.clock.now()
    this.council.doubt()
    await this.#termUntil(call, this.#firstAskedMs + SETTLE_MS)
    if ((this.council.state.obstacle?.kind ?? 'starting') === 'starting')
      await this.#termUntil(call, this.#firstAskedMs + FIRST_TERM_MS)
  }

  #termUntil(call: Call, atMs: Millis): Promise<unknown> | undefined {
    const { clock } = this.host
    const timeoutMs = atMs - clock.now()
    if (timeoutMs <= 0 || this.council.term !== undefined) return undefined
    const begin = ({ resolve }: Settle<void>) => {
      this.#awaitingTerm.add(resolve)
      return () => void this.#awaitingTerm.delete(resolve)
    }
    return wait({
      clock,
      waiting: { signal: call.signal, timeoutMs },
      group: this.pausesOf(call),
      begin,
    })
  }

  async #attempt(
    wait: CallWait,
    line: AttemptOptions['line'],
    withinMs: Millis,
  ): Promise<Lease | Miss> {
    const { clock } = this.host
    const { call } = wait
    const pauses = this.pausesOf(call)
    const startMs = clock.now()
    const outcome = await new Attempt(this, wait, { withinMs, line }).decide()
    if (line !== 'none') this.voter.lines.noteVote(clock.now() - startMs)
    this.stalls.note(call, outcome)
    if (outcome.kind !== 'won') return outcome
    const lease = this.#hold(outcome.run)
    const arrival = this.#earlier.await(call.key)
    if (arrival !== undefined) {
      let settled: readonly Trace[] | undefined
      try {
        settled = await this.#within(wait, arrival)
      } finally {
        if (settled === undefined) lease.release()
      }
      if (settled === undefined) return { kind: 'behind' }
      outcome.run.settled = settled
    }
    // No call gives up because of a lock, so its seats need not know that it begins.
    const isJob = call.kind !== 'lock'
    // A shard checks its lease before each request, and its caller waits.
    if (isJob && call.kind !== 'request') await this.#nextIteration()
    if (lease.loss === undefined && pauses.ended === undefined) {
      if (!isJob) return lease
      // Rivals give up at this report. So the job begins in the same iteration, where no timer or signal can call
      // `leave()` in between, and the call's limits no longer apply. The report leaves before the job can block.
      lease.reportBegin()
      await this.client.written()
      return lease
    }
    lease.release()
    pauses.throwIfEnded()
    return { kind: 'undecided' }
  }

  /** Awaits the writes of earlier holders, within the limits of the call. */
  #within<T>(wait: CallWait, arrival: Promise<T>): Promise<T> {
    arrival.catch(() => {})
    const step = { waiting: wait.voteLimits, group: this.pausesOf(wait.call), cause: UNWRITTEN }
    return wait.until<T>(({ resolve, reject }) => void arrival.then(resolve, reject), step)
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
        // A member loses hundreds of shards at once, and they log one line.
        if (call.kind === 'request') return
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
    const { isMixed, state, term } = this.council
    if (term !== undefined) for (const resolve of this.#awaitingTerm) resolve()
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
    for (const lease of this.held) lease.abandon()
  }
}

/** A vote that outlasts `ttlMs` could win a key whose job has run meanwhile. */
function decideMs({ timeoutMs = DECIDE_MS }: Call, ttlMs: Millis): Millis {
  return Math.max(DECIDE_MS_MIN, Math.min(timeoutMs, ttlMs / 2))
}
