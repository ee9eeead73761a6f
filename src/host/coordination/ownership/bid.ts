// Takes several leases of a shard, all or none.
//
// The first handler goes alone, so that two members do not each win a part. The set goes last. Its token is proposed
// after a quorum has told this node its highest one. So it exceeds that of each earlier owner, whatever set that had.

import { wireName } from '../../messaging/messages/checks.ts'
import type { Tags } from '../../messaging/requests/routes.ts'
import { scopeOf } from '../../messaging/requests/shard-table.ts'
import { LEASE_MS } from '../base/times.ts'
import { type Call, keyOf } from '../leases/caller/call.ts'
import { Lease } from '../leases/caller/lease.ts'
import type { Leases } from '../leases/caller/leases.ts'
import type { HandlerSet } from './handler-sets.ts'

export interface Bid {
  /** Names the bid in reports, and ends it. */
  readonly call: Omit<Call, 'key'>
  readonly group: number
  readonly tags: Tags
  readonly names: readonly string[]
  readonly set: HandlerSet | undefined
}

export interface Grant {
  readonly kind: 'won'
  /** The lease of the set has no name. */
  readonly leases: ReadonlyMap<string | undefined, Lease>
}

export interface Refusal {
  readonly kind: 'lost'
  /** The handler whose lease was refused; undefined for that of the set. */
  readonly name: string | undefined
  /** Undefined if the vote was not decided. */
  readonly holder: string | undefined
}

export async function placeBid(leases: Leases, bid: Bid): Promise<Grant | Refusal> {
  const { call, group, tags, names, set } = bid
  const won = new Map<string | undefined, Lease>()
  const take = async (name: string | undefined): Promise<Refusal | undefined> => {
    const place = name === undefined ? `${group}/set` : group
    const key = keyOf('request', `${place} ${wireName(scopeOf(name ?? set?.id ?? '', tags))}`)
    const taken = await leases.acquire({ ...call, key }, LEASE_MS).catch(() => undefined)
    if (taken instanceof Lease) return void won.set(name, taken)
    return { kind: 'lost', name, holder: taken?.holder }
  }
  for (const step of [names.slice(0, 1), names.slice(1), set ? [undefined] : []]) {
    const refusal = (await Promise.all(step.map(take))).find(Boolean)
    if (refusal === undefined) continue
    for (const lease of won.values()) lease.release()
    return refusal
  }
  return { kind: 'won', leases: won }
}
