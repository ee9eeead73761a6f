// The shards that this node serves or asks for. A shard exists from its first request until its lease has ended, so
// a handler has at most one for each group of keys and set of tags.

import type { Change } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import type { KeyedCall, ShardKeeper } from '../../messaging/requests/keyed-calls.ts'
import { shardIdOf } from '../../messaging/requests/routes.ts'
import { LEASE_MS, RENEW_SHARE, SETTLE_MS } from '../hand-over/times.ts'
import { Shard, type ShardParts } from './shard.ts'

/** All leases are renewed together, just before any would renew itself. They then share their messages. */
const RENEW_MS = 0.9 * RENEW_SHARE * LEASE_MS

export class Shards implements ShardKeeper {
  readonly #parts: ShardParts
  readonly #shardById = new Map<string, Shard>()
  readonly #renewal: Alarm
  /** Only where both sides of a partition go on: the members that may be on another side. */
  readonly #failed: Set<string> | undefined
  readonly #merge: Alarm
  #isRenewing = false
  #isReviewDue = false
  #isClosed = false

  constructor(parts: Omit<ShardParts, 'onHeld' | 'onUnused'>, allowsSplit: boolean) {
    this.#parts = {
      ...parts,
      onHeld: () => this.#planRenewal(),
      onUnused: (id) => this.#shardById.delete(id),
    }
    this.#renewal = parts.leases.host.clock.alarm(() => this.#renew())
    this.#failed = allowsSplit ? new Set() : undefined
    this.#merge = parts.leases.host.clock.alarm(() => {
      for (const shard of this.#shardById.values()) shard.resign()
    })
  }

  enter(call: KeyedCall): void {
    if (this.#isClosed) return call.turnAway({ why: 'declined' })
    const id = shardIdOf(call.group, call.note.tags, call.name)
    let shard = this.#shardById.get(id)
    if (shard === undefined) {
      shard = new Shard(this.#parts, id, call)
      this.#shardById.set(id, shard)
    }
    shard.enter(call)
  }

  /** Reviews once in an event loop iteration, since a join can bring thousands of members. */
  providersChanged(): void {
    if (this.#isReviewDue || this.#shardById.size === 0) return
    this.#isReviewDue = true
    this.#parts.leases.host.clock.soon(() => {
      this.#isReviewDue = false
      if (!this.#isClosed) for (const shard of this.#shardById.values()) shard.review()
    })
  }

  /** A member that returns may have served any shard. The leases end when the two councils have become one. */
  memberChanged(name: string, change: Change): void {
    if (change === 'failed') this.#failed?.add(name)
    else if (change === 'forget' || change === 'leave') this.#failed?.delete(name)
    else if (change === 'join' && this.#failed?.delete(name) && !this.#isClosed)
      this.#merge.set(this.#parts.leases.host.clock.now() + SETTLE_MS)
  }

  /** The node announces its leave. */
  depart(): void {
    for (const shard of this.#shardById.values()) shard.depart()
  }

  close(error: Error): void {
    this.#isClosed = true
    this.#renewal.clear()
    this.#merge.clear()
    for (const shard of this.#shardById.values()) shard.close(error)
  }

  #planRenewal(): void {
    if (!this.#isRenewing) this.#renewal.set(this.#parts.leases.host.clock.now() + RENEW_MS)
    this.#isRenewing = true
  }

  #renew(): void {
    this.#isRenewing = false
    for (const shard of this.#shardById.values()) if (shard.renew()) this.#planRenewal()
  }
}
