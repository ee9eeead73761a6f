// One unbroken time in which this node owns a shard: its lease, and what its handlers get of it.

import type { KeyOwnership } from '../../api/ownership-api.ts'
import { checkedSignal, type Lease } from '../leases/caller/lease.ts'

/** Undefined in a browser. */
const events = globalThis.process?.getBuiltinModule?.('node:events')

export class Tenure {
  readonly lease: Lease
  readonly ownership: KeyOwnership
  /** The handlers at work. */
  runs = 0
  /** It ends with its drain, also if this node should still own the shard. */
  isResigned = false
  /** Not the signal of the lease, which aborts as soon as the node begins to leave. */
  readonly #abort = new AbortController()

  constructor(lease: Lease) {
    const signal = checkedSignal(this.#abort.signal, () => lease.loss)
    // Each key of the group may have a listener.
    events?.setMaxListeners(0, signal)
    this.lease = lease
    this.ownership = Object.freeze({ signal, token: lease.token })
  }

  abort(reason: Error): void {
    this.#abort.abort(reason)
  }
}
