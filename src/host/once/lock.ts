// `lock`: runs the sections of one key one after the other, on whichever members ask.

import type { NodeOnce } from '../api/once-api.ts'
import { wait } from '../async/waiting.ts'
import type { Call } from './attempt.ts'
import { checkLock } from './checks.ts'
import type { Lease } from './lease.ts'
import type { Leases } from './leases.ts'

/** Longer than the default lease, so that a call outlasts a silent holder. */
const WAIT_MS = 60_000

export function lockOf(leases: Leases): NodeOnce['lock'] {
  return async (name, section, options = {}) => {
    checkLock(name, section, options)
    const { quorum, leaseMs, signal, timeoutMs = WAIT_MS } = options
    const key = `hearsay:lock ${name}`
    const lease = await acquire(leases, {
      kind: 'lock',
      name,
      key,
      quorum,
      leaseMs,
      signal,
      timeoutMs,
    })
    try {
      const value = await section({
        get signal() {
          return lease.signal
        },
      })
      if (lease.loss !== undefined) throw lease.loss
      return value
    } finally {
      lease.release()
      // The release is written before the caller continues, which may block or exit.
      await undefined
    }
  }
}

/** The limits of the call end its wait also during a vote. A lease that comes later is released. */
function acquire(leases: Leases, call: Call): Promise<Lease> {
  let why = 'this node has only just started, or the members have not answered'
  return wait<Lease>({
    clock: leases.host.clock,
    // A limit of 0 allows one attempt.
    waiting: { signal: call.signal, timeoutMs: call.timeoutMs || undefined },
    what: `lock ${call.name}`,
    late: () => why,
    begin: (settle) => {
      let isOver = false
      const onMiss = (text: string) => {
        why = text
      }
      leases.awaitLease(call, onMiss).then(
        (lease) => (isOver ? lease.release() : settle.resolve(lease)),
        (error) => settle.reject(error),
      )
      return () => {
        isOver = true
      }
    },
  })
}
