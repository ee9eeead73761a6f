// Renews the key of a running job, and aborts the job's signal when the key is lost. That is before the seats let
// the key expire.
//
//   state      begins when                                           renewed by     ttlMs runs   signal         next
//   held       the vote is won                                       this lease     yes          may abort      any other
//   departed   the node has left while the run goes on               the lifeline   yes          may abort      lost, ended
//   lost       the lease or ttlMs is over, or a rival has the key    nobody         until over   has aborted    ended
//   ended      the run finishes or releases, or the node closes      nobody         no           stays as is    none
//
// A lease counts from the moment at which a renewal was sent, and each seat from a later one.
// After a pause, the job may continue before any timer runs, so each read of the signal checks the time.

import { HearsayError, type Millis } from '../../../../core/index.ts'
import { waitAtMost } from '../../../base/async/waiting.ts'
import type { Alarm, Clock } from '../../../base/clock.ts'
import { Deadlines, type Expiring } from '../../../base/deadline.ts'
import { invariant } from '../../../base/invariant.ts'
import { ASK_MS, LEASE_MS, RENEW_SHARE } from '../../base/times.ts'
import type { Claim } from '../protocol/claims.ts'
import type { Lifeline } from '../trustees/lifeline.ts'
import { titleOf } from './call.ts'
import { withTitle } from './misses.ts'
import type { Run } from './run.ts'

/** A failed renewal is repeated after this share of the lease time. */
const RETRY_SHARE = 1 / 30
/** The signal aborts this share before the lease ends: time to stop, and room for clocks of different speed. */
const MARGIN_SHARE = 0.1
/** With this share left, a lease counts as new. A loop of long extensions so does not ask the voters each time. */
export const FRESH_SHARE = 1 - MARGIN_SHARE - RETRY_SHARE

export const BARRED =
  'other members may grant the key too, since the seeds no longer list this side of a partition; check the network, and what the name or function in join lists'

/** In the order of the table above. */
const STATES = ['held', 'departed', 'lost', 'ended'] as const
type State = (typeof STATES)[number]

export interface LeaseParts {
  readonly clock: Clock
  readonly run: Run
  readonly leaseMs: Millis
  /** If not, the seats take closed connections for an exit after a default lease (council/attendance.ts). */
  readonly showsExit: boolean
  readonly onLost: (reason: Error) => void
  readonly onEnd: () => void
}

/** Most locks end before their first renewal. So leases share the timer of all waits, and set none of their own. */
export class Lease implements Expiring {
  /** The time of the next renewal, or of the end of the lease if that comes first. */
  deadlineMs: Millis = 0
  heapIndex = 0
  readonly isExact = true
  /** Runs once, when the lease is released or lost, or ends with its node. */
  onOver: ((loss: Error | undefined) => void) | undefined
  /** Set by a scheduled job that leaves its run to another member: `once` then releases the key, and returns. */
  isDeclined = false
  /** Set while a job has not begun. It is not renewed then, since rivals take a renewal as its beginning. */
  #isPending: boolean
  readonly #parts: LeaseParts
  readonly #deadlines: Deadlines
  readonly #abort = new AbortController()
  /** The lease that renewals ask for, and the last one that the voters have confirmed. */
  #leaseMs: Millis
  #confirmedMs: Millis = 0
  /** Resolves at the next confirmation, or when the renewals stop. */
  #change: PromiseWithResolvers<void> | undefined
  #safeUntilMs = Number.NEGATIVE_INFINITY
  #wallOffsetMs: Millis = 0
  #state: State = 'held'
  #lifeline: Lifeline | undefined
  #abortedMs: Millis | undefined
  /** Since when renewals have failed. */
  #failingMs: Millis | undefined
  #loss: Error | undefined
  #signal: AbortSignal | undefined
  #ttl: { readonly endMs: Millis; readonly onOver: () => Error; readonly alarm: Alarm } | undefined

  constructor(parts: LeaseParts) {
    const { clock, leaseMs, run } = parts
    invariant(!run.hasEnded, 'only an open run gets a lease')
    this.#parts = parts
    this.#leaseMs = leaseMs
    this.#isPending = run.call.kind === 'once'
    this.#deadlines = Deadlines.of(clock)
    this.#extend(run.bid.untilMs - leaseMs, leaseMs, clock.wallOffset())
  }

  /** Grows with each grant of the key. */
  get token(): number {
    return this.#parts.run.token
  }

  get ageMs(): Millis {
    const { clock, leaseMs, run } = this.#parts
    return clock.now() - (run.bid.untilMs - leaseMs)
  }

  /** The time until it is lost, unless it is renewed. */
  get leftMs(): Millis {
    return this.#safeUntilMs - this.#suspendedMs - this.#parts.clock.now()
  }

  /** The claim for a lifeline. */
  get #claim(): Claim {
    const { run } = this.#parts
    return { ...run.bid, stage: 'running', traces: run.traces() }
  }

  /** Aborts when the job must stop. */
  get signal(): AbortSignal {
    this.#signal ??= checkedSignal(this.#abort.signal, () => this.#checkTime())
    return this.#signal
  }

  /** Whether the signal has aborted so far. Unlike the signal, it does not read the clock. */
  get wasAborted(): boolean {
    return this.#abortedMs !== undefined
  }

  /** How long the run has gone on since its abort; undefined if it never took its signal. */
  get overrunMs(): Millis | undefined {
    const nowMs = this.#parts.clock.now()
    return this.#signal && nowMs - (this.#abortedMs ?? nowMs)
  }

  /** Why another run may have the key by now; undefined while it is held. */
  get loss(): Error | undefined {
    this.#checkTime()
    return this.#loss
  }

  reportBegin(): void {
    this.#isPending = false
    void this.renew()
  }

  /** Asks the job to stop. The key stays taken until it has. */
  abort(reason: unknown): void {
    if (this.#state === 'ended') return
    this.#abortedMs ??= this.#parts.clock.now()
    this.#abort.abort(reason)
  }

  /** The same for an error of the whole node, which gets the name of the call. */
  abortWithNode(error: Error): void {
    if (!this.wasAborted) this.abort(withTitle(error, this.#parts.run.call))
  }

  /** Aborts with the error of `onOver` at this time, and frees the key. False if the key is not held any more. */
  endAt(endMs: Millis, onOver: () => Error): boolean {
    const isHeld = this.#checkTime() || this.#state === 'departed'
    if (!isHeld) return false
    const { clock } = this.#lifeline ?? this.#parts
    this.#ttl?.alarm.clear()
    this.#ttl = { endMs, onOver, alarm: clock.alarm(() => this.#endTtl()) }
    this.#ttl.alarm.set(endMs)
    return true
  }

  /**
   * Lets the key outlast a block of `ms`, as far as a lease of `leaseMs` allows that. Returns the wait for the voters;
   * undefined if the confirmed lease is long enough, or the node has left.
   */
  cover(ms: Millis, leaseMs: Millis): Promise<void> | undefined {
    const untilMs = this.#parts.clock.now() + Math.min(ms, leaseMs * FRESH_SHARE)
    if (untilMs <= this.#safeUntilMs - this.#suspendedMs) return undefined
    this.#leaseMs = Math.max(this.#leaseMs, leaseMs)
    this.#lifeline?.add(this.#claim, this.#leaseMs)
    return this.#state === 'held' ? this.#renewUntil(untilMs) : undefined
  }

  /** Resolves also at a release or the end of the node, since the holder may not await its last extension. */
  async #renewUntil(untilMs: Millis): Promise<void> {
    void this.renew()
    while (this.#checkTime() && untilMs > this.#safeUntilMs - this.#suspendedMs) {
      this.#change ??= Promise.withResolvers<void>()
      await this.#change.promise
    }
    if (this.#loss !== undefined) throw this.#loss
  }

  #endTtl(): void {
    const ttl = this.#ttl
    this.#clearTtl()
    const reason = ttl?.onOver()
    // The logger of the application may have released the lock.
    if (this.#state === 'ended') return
    this.#loss ??= reason
    this.#stop('lost')
    this.abort(reason)
    this.release()
  }

  #clearTtl(): void {
    this.#ttl?.alarm.clear()
    this.#ttl = undefined
  }

  /**
   * Notes that the job has finished: its key stays taken for this time. The report goes on if the seats are late.
   * Rejects if the storage fails.
   */
  async finish(ttlMs: Millis, hasFailed: boolean): Promise<void> {
    const { clock, onEnd, run } = this.#parts
    const isOpen = this.#state === 'held' || this.#state === 'lost'
    this.#stop('ended')
    this.#reportEnd(ttlMs, { stage: 'done', hasFailed })
    const reporting = run.finish(ttlMs, hasFailed)
    try {
      if (isOpen) await run.stored(waitAtMost(clock, { timeoutMs: ASK_MS }, reporting))
    } finally {
      onEnd()
    }
  }

  /** Frees the key for another run. */
  release(): void {
    if (this.#state === 'ended') return
    this.#stop('ended')
    this.#reportEnd(this.#leaseMs)
    this.#parts.run.release()
    this.#parts.onEnd()
  }

  /** Stops renewing. The lifeline keeps the key from here on. */
  passTo(lifeline: Lifeline): void {
    if (!this.#checkTime()) return
    this.#stop('departed')
    this.#lifeline = lifeline
    lifeline.add(this.#claim, this.#leaseMs)
    if (this.#ttl) this.endAt(this.#ttl.endMs, this.#ttl.onOver)
  }

  /** Stops renewing, and leaves the key to expire unless the lifeline has it. */
  abandon(): void {
    if (this.#state !== 'departed') this.#stop('ended')
    this.#parts.onEnd()
  }

  #reportEnd(forMs: Millis, changes?: Partial<Claim>): void {
    this.#lifeline?.end({ ...this.#claim, ...changes, untilMs: this.#parts.clock.now() + forMs })
  }

  expire(): void {
    void this.renew()
  }

  async renew(): Promise<void> {
    const { run, clock } = this.#parts
    if (!this.#checkTime() || this.#isPending) return
    const [startMs, leaseMs, wallOffsetMs] = [clock.now(), this.#neededMs, clock.wallOffset()]
    this.#renewAfter(startMs, RENEW_SHARE)
    const verdict = await run.renew(leaseMs)
    if (!this.#checkTime()) return
    this.#failingMs = verdict.kind === 'won' ? undefined : (this.#failingMs ?? startMs)
    const isCutOff = clock.now() >= (this.#failingMs ?? clock.now()) + LEASE_MS / 2
    if (verdict.kind === 'won') this.#extend(startMs, leaseMs, wallOffsetMs)
    else if (isCutOff && !this.#parts.showsExit && leaseMs > LEASE_MS)
      this.lose(
        'its renewals have failed for 15 s, and the members may take this process for ended; check the network',
      )
    else if (verdict.kind === 'lost') this.lose(`${verdict.to?.holder} has taken the key too`)
    else if (verdict.kind === 'barred') this.lose(BARRED)
    else this.#renewAfter(clock.now(), verdict.kind === 'again' ? 0 : RETRY_SHARE)
  }

  /** A long lease ends soon after `ttlMs`, also if its holder is silent by then. */
  get #neededMs(): Millis {
    const restMs = (this.#ttl?.endMs ?? Number.POSITIVE_INFINITY) - this.#parts.clock.now()
    return Math.min(this.#leaseMs, Math.max(LEASE_MS, Math.ceil(restMs / FRESH_SHARE)))
  }

  #renewAfter(fromMs: Millis, share: number): void {
    const pauseMs = Math.min(this.#confirmedMs, LEASE_MS) * share
    this.deadlineMs = Math.min(this.#safeUntilMs, fromMs + pauseMs)
    this.#deadlines.remove(this)
    this.#deadlines.add(this)
  }

  /** Counts from the time of the request, since each seat counts from a later moment. */
  #extend(askedMs: Millis, leaseMs: Millis, wallOffsetMs: Millis): void {
    const safeUntilMs = askedMs + leaseMs * (1 - MARGIN_SHARE)
    invariant(this.#state === 'held', 'only a held lease is extended')
    invariant(safeUntilMs < this.#parts.run.latestMs, 'a lease ends before its claim at the seats')
    if (safeUntilMs <= this.#safeUntilMs) return
    this.#safeUntilMs = safeUntilMs
    this.#wallOffsetMs = wallOffsetMs
    this.#confirmedMs = leaseMs
    this.#renewAfter(askedMs, RENEW_SHARE)
    this.#noteChange()
  }

  #noteChange(): void {
    this.#change?.resolve()
    this.#change = undefined
  }

  /** The monotonic clock may stop while a machine is suspended; the wall clock shows that time. */
  get #suspendedMs(): Millis {
    return Math.max(0, this.#parts.clock.wallOffset() - this.#wallOffsetMs)
  }

  /** Aborts the signal if the time is over. Returns whether the key is still held. */
  #checkTime(): boolean {
    const { clock } = this.#parts
    if (this.#ttl && clock.now() >= this.#ttl.endMs) this.#endTtl()
    if (this.#state === 'held' && clock.now() + this.#suspendedMs >= this.#safeUntilMs)
      this.lose(
        `too few members renewed the lease of ${this.#confirmedMs} ms in time; check the network, or raise leaseMs to twice the longest block of this process`,
      )
    return this.#state === 'held'
  }

  lose(why: string): void {
    if (this.#state !== 'held') return
    const early = this.#ttl ? 'it was lost before its ttlMs was over, because ' : ''
    const text = `${titleOf(this.#parts.run.call)}: ${early}${why}`
    const reason = new HearsayError('HEARSAY_TIMEOUT', text, { reason: 'lost' })
    this.#loss = reason
    this.#stop('lost')
    this.#parts.onLost(reason)
    this.abort(reason)
  }

  #stop(state: Exclude<State, 'held'>): void {
    invariant(
      STATES.indexOf(state) >= STATES.indexOf(this.#state),
      'a lease never returns to an earlier state',
    )
    this.#state = state
    this.#deadlines.remove(this)
    this.#noteChange()
    if (state === 'ended') this.#clearTtl()
    if (state === 'departed') return
    const { onOver } = this
    this.onOver = undefined
    onOver?.(this.#loss)
  }
}

/** Calls `check` whenever the signal is read. After a pause, a job may continue before any timer has run. */
export function checkedSignal(signal: AbortSignal, check: () => void): AbortSignal {
  for (const name of ['aborted', 'reason', 'throwIfAborted']) {
    const get = () => {
      check()
      return Reflect.get(AbortSignal.prototype, name, signal)
    }
    Object.defineProperty(signal, name, { get })
  }
  return signal
}
