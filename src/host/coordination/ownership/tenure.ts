// One unbroken time in which this node owns a shard: its leases, and what its handlers get of them.
// It has a lease for each handler that may run, and one for the set of all handlers of this node.

import type { Millis } from '../../../core/index.ts'
import type { KeyOwnership } from '../../api/ownership-api.ts'
import { invariant } from '../../base/invariant.ts'
import { checkedSignal, type Lease } from '../leases/caller/lease.ts'
import { FailedRuns } from './failed-runs.ts'
import type { HandlerSet } from './handler-sets.ts'

/** Undefined in a browser. */
const events = globalThis.process?.getBuiltinModule?.('node:events')

export class Tenure {
  readonly ownership: KeyOwnership
  /** The set with which it began. */
  readonly firstSet: HandlerSet
  readonly leaseByName = new Map<string, Lease>()
  /** Members that rank higher, but did not take a request. This node keeps the shard until one of them wants it. */
  readonly excused = new Set<string | undefined>()
  readonly failedRuns: FailedRuns
  /** Whether the application has read the token. */
  isTokenUsed = false
  /** The handlers at work. */
  runs = 0
  /** It ends with its drain, also if this node should still own the shard. */
  isResigned = false
  /** Not the signal of a lease, which aborts as soon as the node begins to leave. */
  readonly #abort = new AbortController()
  #lastName: string | undefined
  #setId: string
  #setLease: Lease

  constructor(set: HandlerSet, setLease: Lease, nowMs: Millis) {
    const signal = checkedSignal(this.#abort.signal, () => this.isLost)
    // Each key of the group may have a listener.
    events?.setMaxListeners(0, signal)
    this.firstSet = set
    this.#setId = set.id
    this.#setLease = setLease
    this.failedRuns = new FailedRuns(nowMs)
    const useToken = () => {
      this.isTokenUsed = true
      return setLease.token
    }
    this.ownership = Object.freeze({
      signal,
      get token() {
        return useToken()
      },
    })
  }

  get leases(): readonly Lease[] {
    return [this.#setLease, ...this.leaseByName.values()]
  }

  /** Reading it checks the time, which may end a lease. */
  get isLost(): boolean {
    return this.leases.some(({ loss }) => loss !== undefined)
  }

  /** No lease is ever removed. The map of one of a thousand shards is rarely in the CPU's cache, so the last name is kept. */
  hasLease(name: string): boolean {
    if (name !== this.#lastName && this.leaseByName.has(name)) this.#lastName = name
    return name === this.#lastName
  }

  covers({ id }: HandlerSet): boolean {
    return id === this.#setId
  }

  /** The token stays. */
  changeSet({ id }: HandlerSet, lease: Lease): void {
    if (lease === this.#setLease) return
    this.#setLease.release()
    this.#setId = id
    this.#setLease = lease
  }

  release(): void {
    invariant(this.runs === 0, 'the leases of a shard are released after its last handler')
    for (const lease of this.leases) lease.release()
  }

  abort(reason: Error): void {
    this.#abort.abort(reason)
  }
}
