// Takes keys for `once`, `claim`, `singleton` and `lock`, at once or after waiting in line. Keeps the
// leases of this node until their jobs or the node have ended.
//
// A call waits for the join and makes an attempt (attempt.ts). It then holds a lease (lease.ts), gives
// up, or waits in line. Invariant: a call gets a key only before its claim has expired. The process
// may pause after the vote, and another node may have the key by then. So the call reads the clock
// again after its last wait.

import { HearsayError, type Millis, Random } from '../../core/index.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { Condition } from '../async/condition.ts'
import { remaining } from '../async/waiting.ts'
import type { TableHost } from '../hand-over/table.ts'
import type { Tables } from '../hand-over/tables.ts'
import { lacksHeap, type NodeLimits, whyFull } from '../links/limits.ts'
import {
  Attempt,
  type AttemptParts,
  type Call,
  type Outcome,
  type Terms,
  UNSURE_MS,
} from './attempt.ts'
import { type Claim, isFinished } from './claims.ts'
import { Lease } from './lease.ts'
import { Pauses } from './pauses.ts'
import { noQuorumText, Stalls } from './stalls.ts'
import { Voter } from './voter.ts'

const LEASE_MS = 30_000
/** How long `once` and `claim` wait by default until this node has joined. */
const JOIN_MS = 10_000
/** A node waits this long after it has met its first other member, so that members that start together know each other. */
const SETTLE_MS = 2000
/** Locks rely on a check of the join for this time, since it costs a turn of the event loop. */
const READY_MS = 100
/** How often a call checks whether a new seed still waits to be found. */
const SOUGHT_POLL_MS = 100
/** How long a vote may stay undecided by default. */
const DECIDE_MS = 60_000
const WAITING_CALLS_MAX = 100_000

type Miss = Exclude<Outcome, { kind: 'won' }>

interface LeaseParts {
  readonly limits: NodeLimits
  /** Whether a running cluster may be searching for this node. */
  readonly mayBeSought: () => boolean
}

export class Leases {
  readonly pauses: Pauses
  readonly stalls: Stalls
  readonly host: TableHost
  readonly #parts: AttemptParts
  readonly #held = new Set<Lease>()
  readonly #ended: Condition
  readonly #limits: NodeLimits
  readonly #mayBeSought: () => boolean
  #waitingCalls = 0
  #readyUntilMs = 0
  #isReleaseReported = false

  constructor(tables: Tables, owners: AttemptParts['owners'], { limits, mayBeSought }: LeaseParts) {
    const { host } = tables
    const pauses = new Pauses(host.clock)
    const random = new Random(host.clock.seed())
    const voter = new Voter(tables)
    this.host = host
    this.#limits = limits
    this.#mayBeSought = mayBeSought
    this.pauses = pauses
    this.stalls = new Stalls(host)
    this.#parts = { host, owners, pauses, voter, below: (limit) => random.below(limit) }
    this.#ended = new Condition(host.clock, () => this.#held.size === 0)
  }

  // ---- taking keys ------------------------------------------------------------------------

  /** Takes a key for a fixed time. False if another run has it. */
  async claim(call: Call, ttlMs: Millis): Promise<boolean> {
    const { clock } = this.host
    await this.#joined(call)
    const attempt = new Attempt(this.#parts, call)
    const outcome = await attempt.acquire({
      stage: 'done',
      ms: ttlMs,
      withinMs: decideMs(call, ttlMs),
    })
    this.stalls.note(call, outcome)
    if (outcome.kind === 'lost') return false
    if (outcome.kind !== 'won') throw errorOf(call, outcome)
    void attempt.finish(outcome.claim.untilMs - clock.now())
    await this.#sent()
    // If this process was paused in between, another node may have the key now.
    if (clock.now() < outcome.claim.untilMs) return true
    const text = `${call.name}: its ttlMs of ${ttlMs} was over before the members had answered; use a longer one`
    throw new HearsayError('HEARSAY_TIMEOUT', text)
  }

  /** Resolves with the lease, or with the run that has begun in its place. */
  async acquire(call: Call, ttlMs: Millis): Promise<Lease | Claim> {
    await this.#joined(call)
    const taken = await this.#try(call, { withinMs: decideMs(call, ttlMs) })
    if (taken instanceof Lease) return taken
    if (taken.kind === 'lost') return taken.claim
    throw errorOf(call, taken)
  }

  /** Waits for the lease, or until another run has finished. `onMiss` receives the reason for each wait. */
  async awaitEnd(call: Call, onMiss?: (why: string) => void): Promise<Lease | Claim> {
    const isAtLimit = this.#waitingCalls >= WAITING_CALLS_MAX
    if (call.kind !== 'singleton' && (isAtLimit || lacksHeap(this.#limits, this.#waitingCalls))) {
      const text = `${call.kind} ${call.name}: ${this.#waitingCalls} calls wait for keys, ${whyFull(isAtLimit)}; await earlier ones before you call again`
      throw new HearsayError('HEARSAY_QUEUE_FULL', text)
    }
    this.#waitingCalls++
    try {
      return await this.#waitInLine(call, onMiss)
    } finally {
      this.#waitingCalls--
    }
  }

  async #waitInLine(call: Call, onMiss?: (why: string) => void): Promise<Lease | Claim> {
    const waiting = remaining(this.host.clock, call)
    await this.#joined(call)
    let why = this.#entersFirst(call) ? 'other calls wait for the key' : undefined
    for (;;) {
      if (why !== undefined) {
        onMiss?.(why)
        await this.#turn(call, waiting(), why)
      }
      const taken = await this.#try(call, { withinMs: UNSURE_MS, line: why ? 'turn' : 'arriving' })
      if (taken instanceof Lease) return taken
      if (taken.kind === 'lost' && isFinished(taken.claim)) return taken.claim
      why = textOf(taken)
    }
  }

  /** The same for a key that is released after each run. */
  async awaitLease(call: Call, onMiss?: (why: string) => void): Promise<Lease> {
    const taken = await this.awaitEnd(call, onMiss)
    if (taken instanceof Lease) return taken
    const text = `${call.key}: ${taken.holder} has used this key for a job; rename that job`
    throw new HearsayError('HEARSAY_CONFIG', text)
  }

  /** All members of a large cluster may offer a singleton. They must not all connect to its first voter. */
  #entersFirst({ key, kind }: Call): boolean {
    if (kind === 'singleton') return !this.host.roster.isFew
    return kind === 'lock' && this.#parts.voter.lines.isAwaited(key)
  }

  #turn({ key, kind, name }: Call, waiting: Waiting, why: string): Promise<void> {
    return this.pauses.until({
      waiting,
      what: `${kind} ${name}`,
      late: () => why,
      begin: (settle) => this.#parts.voter.lines.enter(key, () => settle.resolve()),
    })
  }

  /** Waits until this node has joined and the others know it. */
  async #joined({ kind, signal, timeoutMs }: Call): Promise<void> {
    const { clock, ready, roster } = this.host
    signal?.throwIfAborted()
    this.pauses.throwIfEnded()
    if (kind === 'lock' && clock.now() < this.#readyUntilMs) return
    const joinMs = kind === 'lock' ? timeoutMs || JOIN_MS : (timeoutMs ?? JOIN_MS)
    await ready({ signal, timeoutMs: kind === 'singleton' ? undefined : joinMs })
    while (this.#mayBeSought()) await this.pauses.pause(SOUGHT_POLL_MS, { signal })
    const restMs = roster.metMs + SETTLE_MS - clock.now()
    if (restMs > 0) await this.pauses.pause(restMs, { signal })
    this.pauses.throwIfEnded()
    if (Number.isFinite(roster.metMs)) this.#readyUntilMs = clock.now() + READY_MS
    if (roster.earlierReleases.size > 0) this.#reportEarlierRelease()
  }

  #reportEarlierRelease(): void {
    if (this.#isReleaseReported) return
    this.#isReleaseReported = true
    const [member] = this.host.roster.earlierReleases
    this.host.logger.warn(
      { member },
      'this member runs an earlier release, so a job that threw may count as finished, and only a quorum keeps the key of a silent holder; update it',
    )
  }

  async #try(call: Call, { withinMs, line }: Omit<Terms, 'stage' | 'ms'>): Promise<Lease | Miss> {
    const { leaseMs = LEASE_MS } = call
    const attempt = new Attempt(this.#parts, call)
    const outcome = await attempt.acquire({ stage: 'running', ms: leaseMs, withinMs, line })
    this.stalls.note(call, outcome)
    if (outcome.kind !== 'won') return outcome
    const lease = this.#hold(call, attempt, outcome.claim)
    const mayBegin = () => lease.loss === undefined && this.host.clock.now() < outcome.claim.untilMs
    if (mayBegin() && this.pauses.ended === undefined) {
      // No call gives up because of a lock, so its voters need not know that it begins.
      if (call.kind === 'lock') return lease
      void lease.renew()
      await this.#sent()
      if (mayBegin()) return lease
    }
    lease.release()
    this.pauses.throwIfEnded()
    return { kind: 'undecided' }
  }

  /** Lets messages leave the process, which the job may block. */
  #sent(): Promise<void> {
    return new Promise((resolve) => this.host.clock.soon(resolve))
  }

  #hold({ kind, leaseMs = LEASE_MS }: Call, attempt: Attempt, claim: Claim): Lease {
    const { clock, logger, roster } = this.host
    const lease: Lease = new Lease({
      attempt,
      clock,
      leaseMs,
      claim,
      expires: claim.hasQuorum || kind === 'lock',
      onLost: ({ message }) =>
        logger.warn({ why: message }, 'a job has lost its lease, and its signal aborts'),
      onEnd: () => {
        this.#held.delete(lease)
        this.#ended.check()
      },
    })
    this.#held.add(lease)
    roster.stamp()
    return lease
  }

  // ---- following the node -----------------------------------------------------------------

  memberChanged(name: string, hasRestarted: boolean): void {
    const { voter } = this.#parts
    voter.lines.memberChanged(name)
    if (hasRestarted) voter.memberRestarted(name)
  }

  /** Renews all leases at their new voters, which may know of a second run. */
  ownersChanged(): void {
    for (const lease of this.#held) void lease.renew()
  }

  /** Ends all calls with this error, and aborts the signals of running jobs. */
  abort(error: Error): void {
    this.pauses.end(error)
    for (const lease of this.#held) lease.abort(error)
  }

  /** The number of jobs that have not ended. */
  get size(): number {
    return this.#held.size
  }

  /** Resolves when all jobs have ended, or at this time. */
  async ended(untilMs: Millis): Promise<void> {
    await this.#ended.until(untilMs)
  }

  /** Stops all timers. Jobs may go on, so the voters keep their keys. */
  close(error: Error): void {
    this.abort(error)
    this.#parts.voter.close()
    for (const lease of this.#held) lease.abandon()
  }
}

/** A vote that outlasts `ttlMs` could win a key whose job has run meanwhile. */
function decideMs({ timeoutMs = DECIDE_MS }: Call, ttlMs: Millis): Millis {
  return Math.max(UNSURE_MS, Math.min(timeoutMs, ttlMs / 2))
}

function textOf(miss: Miss): string {
  if (miss.kind === 'alone') return noQuorumText(miss)
  if (miss.kind === 'lost') return `${miss.claim.holder || 'another member'} had the key`
  return 'the members did not decide in time who runs it; try again, and check their load with `hearsay doctor`'
}

function errorOf({ name }: Call, miss: Miss): HearsayError {
  const code = miss.kind === 'alone' ? 'HEARSAY_NO_QUORUM' : 'HEARSAY_TIMEOUT'
  return new HearsayError(code, `${name}: ${textOf(miss)}`)
}
