// The leases that this node holds, and their end when it leaves. A section is the code that runs under a lock.
//
// A leaving node cannot see who calls `lock`: a handler that must finish, or a loop that would never stop.
// So it admits both, and gives each section a short time before its signal aborts. It refuses a section only if
// the same code has already needed more time during this leave than is now left.
//
// Example: a loop runs sections of 3000 ms that ignore their signal. One ends during the leave, with 2000 ms left.
// The end of the node would cut the next one off, so `lock` rejects with `HEARSAY_LEFT`. Other code still gets locks.

import { HearsayError, type Millis } from '../../../../core/index.ts'
import { WaitGroup } from '../../../base/async/waiting.ts'
import { type Budget, COST_BYTES } from '../../../base/budget.ts'
import type { Alarm, Clock } from '../../../base/clock.ts'
import type { Call } from './call.ts'
import type { Lease } from './lease.ts'

/** A section may go on for this share of `leaveTimeoutMs` before its signal aborts. */
const GRACE_SHARE = 0.2
const AT_ONCE_MS = 50

export interface LeaveLimits {
  readonly timeoutMs: Millis
  /** Jobs and sections can use the node until this time. It may become earlier. */
  readonly runsEndMs: () => Millis
}

export class HeldLeases {
  /** Met when the leases of the last `abortAll` have ended. */
  readonly ended: WaitGroup
  readonly #callByLease = new Map<Lease, Call>()
  readonly #graceByLease = new Map<Lease, Alarm>()
  /** Of the sections that have ended during the leave. */
  readonly #tookMsByWork = new Map<string, Millis>()
  readonly #budget: Budget
  readonly #clock: Clock
  #awaited = new Set<Lease>()
  #leave: LeaveLimits | undefined
  #leaveSinceMs: Millis = 0
  #haveHandlersEnded = false
  /** The leases that belong to no lock. */
  #jobs = 0

  constructor(clock: Clock, budget: Budget) {
    this.#budget = budget
    this.#clock = clock
    this.ended = new WaitGroup(clock, () => this.#awaited.size === 0)
  }

  get size(): number {
    return this.#callByLease.size
  }

  [Symbol.iterator](): Iterator<Lease> {
    return this.#callByLease.keys()
  }

  add(lease: Lease, call: Call): void {
    this.#callByLease.set(lease, call)
    if (call.kind !== 'lock') this.#jobs++
    this.#budget.add(COST_BYTES.lease)
    if (this.#leave !== undefined) this.#abortSoon(lease, this.#leave)
  }

  delete(lease: Lease): void {
    const call = this.#callByLease.get(lease)
    if (call === undefined) return
    this.#callByLease.delete(lease)
    if (call.kind !== 'lock') this.#jobs--
    this.#budget.remove(COST_BYTES.lease)
    if (this.#leave === undefined) return
    if (call.kind === 'lock') this.#noteDuration(workOf(call), lease, this.#leave)
    this.#graceByLease.get(lease)?.clear()
    this.#graceByLease.delete(lease)
    this.#awaited.delete(lease)
    this.ended.check()
  }

  /**
   * Estimates the time that the next section of the same work needs. The whole duration counts, unless the section
   * has stopped at once at its signal, or fits into no leave. A handler or job may still need a short section of the
   * same helper then, so twice the overrun (the time from abort to end) is enough. With a `leaveTimeoutMs` of 5000:
   *
   *   took its signal   began              ended                       needs
   *   either            at any time        after 3000 ms               3000 ms, the whole
   *   yes               at any time        20 ms after its abort       40 ms, as it stopped at once
   *   yes               a minute earlier   300 ms after its abort      600 ms; the whole if only sections run
   *   no                a minute earlier   800 ms into the leave       800 ms; the whole if only sections run
   */
  #noteDuration(work: string, { ageMs, overrunMs, wasAborted }: Lease, leave: LeaveLimits): void {
    const leaveMs = this.#clock.now() - this.#leaveSinceMs
    const hasStopped = wasAborted && overrunMs !== undefined && overrunMs <= AT_ONCE_MS
    const runOnlySections = this.#haveHandlersEnded && this.#jobs === 0
    const countsWhole = !hasStopped && (ageMs <= leave.timeoutMs || runOnlySections)
    const tookMs = countsWhole ? ageMs : Math.min(ageMs, leaveMs, 2 * (overrunMs ?? ageMs))
    this.#tookMsByWork.set(work, Math.max(tookMs, this.#tookMsByWork.get(work) ?? 0))
  }

  /** Whether the end of the node is likely to cut this section off. */
  isTooLate(call: Call): boolean {
    if (this.#leave === undefined) return false
    const tookMs = this.#tookMsByWork.get(workOf(call))
    return tookMs !== undefined && this.#clock.now() + tookMs > this.#leave.runsEndMs()
  }

  /** Aborts the signals of jobs, and of sections that are too old for a handler to await them. */
  leave(limits: LeaveLimits): void {
    this.#leave = limits
    this.#leaveSinceMs = this.#clock.now()
    for (const [lease, { kind }] of this.#callByLease) {
      if (kind === 'lock' && lease.ageMs <= limits.timeoutMs) this.#abortSoon(lease, limits)
      else lease.abortWithNode(leaving())
    }
  }

  abortAll(): void {
    const error = leaving()
    this.#haveHandlersEnded = true
    for (const lease of this) lease.abortWithNode(error)
    this.#awaited = new Set(this)
  }

  #abortSoon(lease: Lease, { timeoutMs, runsEndMs }: LeaveLimits): void {
    const nowMs = this.#clock.now()
    const alarm = this.#clock.alarm(() => lease.abortWithNode(leaving()))
    alarm.set(nowMs + Math.min(GRACE_SHARE * timeoutMs, (runsEndMs() - nowMs) / 2))
    this.#graceByLease.set(lease, alarm)
  }
}

export const leaving = () => new HearsayError('HEARSAY_LEFT', 'this node is leaving the cluster')

export function tooLate(): HearsayError {
  const text =
    'this node is leaving the cluster, and the same section has just needed more time than is left; stop sections at their signal, or raise leaveTimeoutMs'
  return new HearsayError('HEARSAY_LEFT', text)
}

/**
 * Limits a refusal to one loop, so that a slow section keeps no other lock out. A loop makes a new closure and a
 * new key for each item, but its code and the first word of its keys stay the same.
 */
function workOf({ name, work }: Call): string {
  return `${name.match(/^\p{L}*/u)} ${work}`
}
