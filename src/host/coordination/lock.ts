// `lock` and `acquire`: give a key to one holder after the other, on whichever members ask.
//
// The calls of this process for one key form a queue. Only the first asks the members, and
// the next one begins to ask when the first has the lock or has given up. Calls that asked side by side
// would overtake each other whenever one of them had to ask again.

import { HearsayError, type Millis } from '../../core/index.ts'
import type { LockOptions, NodeOnce } from '../api/once-api.ts'
import { checkFunction } from '../base/arguments.ts'
import { Section, type Sections } from '../base/async/sections.ts'
import { COST_BYTES } from '../base/budget.ts'
import { ExpiringRows } from '../base/expiring-rows.ts'
import { invariant } from '../base/invariant.ts'
import { warnEachMinute } from '../base/warning-limit.ts'
import type { LockReads, LockState } from '../reports/activity/locks.ts'
import { addDuration, NAMES_MAX, noDurations } from '../reports/activity/rows.ts'
import { ON_HOLD, type OnHold } from '../reports/activity/tracing.ts'
import { LEASE_MS } from './base/times.ts'
import { checkLock, checkTtl } from './checks.ts'
import { type Call, keyOf } from './leases/caller/call.ts'
import { CallWait, type Delay } from './leases/caller/call-wait.ts'
import { tooLate } from './leases/caller/held-leases.ts'
import { HeldWrites } from './leases/caller/held-writes.ts'
import { FRESH_SHARE, type Lease } from './leases/caller/lease.ts'
import type { Leases } from './leases/caller/leases.ts'
import { BEHIND, heldBy, timedOut, withTitle } from './leases/caller/misses.ts'
import { CLAIM_MS_MAX } from './leases/protocol/claim-messages.ts'

/** Longer than the default lease, so that a call outlasts a silent holder. */
const WAIT_MS = 60_000
/** A node remembers for this time that a lock has refused a try, or that a call has timed out on it. */
const TIMED_OUT_MS = 60_000

interface QueuedCall {
  readonly sinceMs: Millis
  /** Set while the call waits only for the earlier ones. */
  onFirst: (() => void) | undefined
}

interface Queue extends Delay {
  /** In the order of the calls. */
  readonly calls: Set<QueuedCall>
}

export class Locks implements LockReads {
  timeouts = 0
  expired = 0
  readonly waits = noDurations()
  readonly #leases: Leases
  readonly #sections: Sections
  readonly #writes: HeldWrites
  readonly #queueByName = new Map<string, Queue>()
  readonly #holdByName = new Map<string, { readonly lease: Lease; readonly sinceMs: Millis }>()
  readonly #timedOut = new ExpiringRows<{ count: number; untilMs: Millis }>(NAMES_MAX)
  /** Refused tries are common, and must not displace the timeouts. */
  readonly #refused = new ExpiringRows<{ count: number; untilMs: Millis }>(NAMES_MAX)
  /** The calls that have not begun to ask the members. */
  #queuedCalls = 0

  constructor(leases: Leases, sections: Sections) {
    this.#leases = leases
    this.#sections = sections
    this.#writes = new HeldWrites(leases, leases.pausesOf({ kind: 'lock' }))
  }

  readonly lock: NodeOnce['lock'] = async (name, section, options = {}) => {
    checkLock(name, options)
    checkFunction('section', section)
    const lease = await this.#acquire(callOf(name, options, section))
    this.#hold(name, lease, options)
    const [scope, writesBefore] = [new Section(), this.#writes.count]
    try {
      const value = await this.#sections.run(scope, section, {
        token: lease.token,
        get signal() {
          return lease.signal
        },
      })
      const hasWritten = scope.hasWritten && this.#writes.count !== writesBefore
      const confirming = hasWritten ? this.#writes.confirm(name, lease) : undefined
      if (confirming !== undefined) await confirming
      else if (lease.loss !== undefined) throw lease.loss
      return value
    } finally {
      this.#release(name, lease)
      // The release is written before the caller continues, which may block or exit.
      await this.#leases.client.written()
    }
  }

  readonly acquire: NodeOnce['acquire'] = async (name, options = {}) => {
    checkLock(name, options)
    const lease = await this.#acquire(callOf(name, options, options.ttlMs))
    this.#hold(name, lease, options)
    const { leaseMs } = options
    const writesBefore = this.#writes.count
    let extensions = 0
    let releasing: Promise<void> | undefined
    const extend = async (ms: Millis) => {
      checkTtl('ms', ms)
      if (releasing !== undefined || !this.#endAfter(name, lease, ms))
        throw lease.loss ?? lease.signal.reason ?? lost(name, 'it was released; acquire it again')
      const number = ++extensions
      const confirming = lease.cover(ms, leaseMs ?? leaseFor(ms))
      if (confirming === undefined) return
      await confirming
      // As `ttlMs` counts from the grant.
      if (number === extensions) this.#endAfter(name, lease, ms)
    }
    const release = () => {
      // Only the first call reports a failure.
      if (releasing !== undefined) return releasing.catch(() => {})
      releasing = this.#releaseHandle(name, lease, writesBefore)
      // Many callers do not await it.
      releasing.catch(() => {})
      return releasing
    }
    return {
      token: lease.token,
      get signal() {
        return lease.signal
      },
      extend: (ms) => leaveLossToSignal(lease, () => extend(ms)),
      release,
      [Symbol.asyncDispose]: release,
    }
  }

  get lostLeases(): number {
    return this.#leases.lostCount
  }

  /** When a call of this node last ended with `busy` on a lock. */
  lastBusyMs(name: string): Millis {
    const nowMs = this.#leases.host.clock.now()
    const rows = [this.#refused.get(name, nowMs), this.#timedOut.get(name, nowMs)]
    return Math.max(...rows.flatMap((row) => row?.untilMs ?? [])) - TIMED_OUT_MS
  }

  holds(name: string): boolean {
    const hold = this.#holdByName.get(name)
    return hold !== undefined && hold.lease.loss === undefined
  }

  #hold(name: string, lease: Lease, options: LockOptions & { [ON_HOLD]?: OnHold }): void {
    const { ttlMs } = options
    lease.onOver = options[ON_HOLD]?.()
    this.#holdByName.set(name, { lease, sinceMs: this.#leases.host.clock.now() })
    if (ttlMs !== undefined) this.#endAfter(name, lease, ttlMs)
  }

  #endAfter(name: string, lease: Lease, ttlMs: Millis): boolean {
    const { host } = this.#leases
    return lease.endAt(host.clock.now() + ttlMs, () => {
      const advice = 'release it earlier, extend it, or raise ttlMs'
      this.expired++
      this.#leases.faults.count('lock-ttl', name)
      this.#forget(name, lease)
      const text = `a lock has expired before its release; ${advice}`
      warnEachMinute(host, { lock: name, ttlMs }, text, name)
      return lost(name, `it has expired after ${ttlMs} ms; ${advice}`)
    })
  }

  /** A handle has no callback, so each write of the process counts. The signal has reported an earlier loss. */
  async #releaseHandle(name: string, lease: Lease, writesBefore: number): Promise<void> {
    const mayWait = this.#writes.count !== writesBefore && lease.loss === undefined
    try {
      const confirming = mayWait ? this.#writes.confirm(name, lease) : undefined
      if (confirming !== undefined) await confirming
    } finally {
      this.#release(name, lease)
      await this.#leases.client.written()
    }
  }

  #release(name: string, lease: Lease): void {
    this.#forget(name, lease)
    lease.release()
  }

  /** After a lost lease, the next section of this process may have begun. */
  #forget(name: string, lease: Lease): void {
    if (this.#holdByName.get(name)?.lease === lease) this.#holdByName.delete(name)
  }

  states(): readonly LockState[] {
    const nowMs = this.#leases.host.clock.now()
    const names = [
      this.#holdByName.keys(),
      this.#queueByName.keys(),
      this.#timedOut.keys(nowMs),
      this.#refused.keys(nowMs),
    ]
    return [...new Set(names.flatMap((some) => [...some]))].flatMap((name) => {
      const [hold, queue] = [this.#holdByName.get(name), this.#queueByName.get(name)]
      const heldMs = hold && hold.lease.loss === undefined ? nowMs - hold.sinceMs : undefined
      const waiting = queue?.calls.size ?? 0
      const waitMs = nowMs - ((queue && firstOf(queue))?.sinceMs ?? nowMs)
      const timedOut = this.#timedOut.get(name, nowMs)?.count ?? 0
      const refused = this.#refused.get(name, nowMs)?.count
      const isIdle = heldMs === undefined && waiting + timedOut === 0 && !refused
      return isIdle ? [] : { name, heldMs, waiting, waitMs, timedOut, ...(refused && { refused }) }
    })
  }

  async #acquire(call: Call): Promise<Lease> {
    const leases = this.#leases
    leases.lineCalls.checkRoom(call, this.#queuedCalls)
    const queue = this.#queueByName.get(call.name) ?? { calls: new Set() }
    const wait = new CallWait(leases, call, queue)
    const queued: QueuedCall = { sinceMs: wait.sinceMs, onFirst: undefined }
    this.#queueByName.set(call.name, queue)
    queue.calls.add(queued)
    const dequeue = this.#countQueued(queue)
    try {
      const joining = leases.join.await(wait)
      if (joining !== undefined) await joining
      if (firstOf(queue) !== queued) {
        await awaitFirst(wait, queued)
        wait.hasBacklog = this.#timedOut.get(call.name, leases.host.clock.now()) !== undefined
      }
      dequeue()
      invariant(firstOf(queue) === queued, 'only the first call of a queue asks the members')
      const lease = await leases.lineCalls.awaitLease(call, wait)
      if (queue.calls.size > 1) wait.noteDelay(heldBy(leases.host.selfName))
      if (!leases.held.isTooLate(call)) return lease
      lease.release()
      throw tooLate()
    } catch (error) {
      if (wait.isLimit(error)) this.#countMiss(call, error)
      throw withTitle(error, call)
    } finally {
      dequeue()
      addDuration(this.waits, leases.host.clock.now() - queued.sinceMs)
      queue.calls.delete(queued)
      if (queue.calls.size === 0) this.#queueByName.delete(call.name)
      else firstOf(queue)?.onFirst?.()
    }
  }

  /** Returns the function that ends the count. The first of a queue is about to ask, so it costs as much. */
  #countQueued({ calls }: Queue): () => void {
    const { budget } = this.#leases
    const costBytes = calls.size === 1 ? COST_BYTES.keyCall : COST_BYTES.queuedLock
    let isQueued = true
    this.#queuedCalls++
    budget.add(costBytes)
    return () => {
      if (!isQueued) return
      isQueued = false
      this.#queuedCalls--
      budget.remove(costBytes)
    }
  }

  #countMiss({ isTry, name }: Call, error: unknown): void {
    if (!isTry) {
      this.timeouts++
      this.#leases.faults.count('lock-wait', name)
    }
    if ((error as HearsayError).reason !== 'busy') return
    const nowMs = this.#leases.host.clock.now()
    const rows = isTry ? this.#refused : this.#timedOut
    const count = (rows.get(name, nowMs)?.count ?? 0) + 1
    rows.setEvicting(name, { count, untilMs: nowMs + TIMED_OUT_MS }, nowMs)
  }
}

function callOf(name: string, options: LockOptions, work: unknown): Call {
  const { quorum, ttlMs, leaseMs = ttlMs && leaseFor(ttlMs), signal, timeoutMs = WAIT_MS } = options
  const [key, isTry] = [keyOf('lock', name), timeoutMs === 0]
  return { kind: 'lock', name, key, quorum, leaseMs, signal, timeoutMs, isTry, work }
}

/** A silent holder keeps its key for the whole `ttlMs`, as in Redis. A short one also outlasts a block of that length. */
function leaseFor(ttlMs: Millis): Millis {
  const shortMs = Math.min(LEASE_MS, Math.max(LEASE_MS / 6, 2 * ttlMs))
  return Math.min(CLAIM_MS_MAX, Math.max(shortMs, Math.ceil(ttlMs / FRESH_SHARE)))
}

/**
 * A heartbeat that stops at the signal cannot avoid the call during which the signal aborts. So that loss is
 * no unhandled rejection. A call after the abort or the release is a mistake, and still causes one.
 */
function leaveLossToSignal(lease: Lease, extend: () => Promise<void>): Promise<void> {
  const { wasAborted } = lease
  const extending = extend().catch((error: unknown) => {
    if (!wasAborted && error === lease.loss) extending.catch(() => {})
    throw error
  })
  return extending
}

function lost(name: string, why: string): HearsayError {
  return new HearsayError('HEARSAY_TIMEOUT', `lock ${name}: ${why}`, { reason: 'lost' })
}

function awaitFirst(wait: CallWait, queued: QueuedCall): Promise<void> {
  if (wait.call.isTry) throw timedOut(wait.call, BEHIND)
  return wait.until(({ resolve }) => {
    queued.onFirst = resolve
    return () => {
      queued.onFirst = undefined
    }
  })
}

function firstOf({ calls }: Queue): QueuedCall | undefined {
  return calls.values().next().value
}
