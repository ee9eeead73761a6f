// The shards that this node serves or asks for. A shard exists from its first request until its leases have ended, so
// there is at most one for each group of keys and set of tags.

import type { Change, Millis } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import type { KeyedCall, ShardKeeper } from '../../messaging/requests/keyed-calls.ts'
import { ShardTable, scopeOf } from '../../messaging/requests/shard-table.ts'
import { LEASE_MS, RENEW_SHARE, SETTLE_MS } from '../base/times.ts'
import type { Lease } from '../leases/caller/lease.ts'
import { Shard, type ShardParts } from './shard.ts'

/** All leases are renewed together, just before any would renew itself. They then share their messages. */
const TOGETHER_SHARE = 0.9 * RENEW_SHARE

export class Shards implements ShardKeeper {
  readonly #parts: ShardParts
  readonly #shards = new ShardTable<Shard>()
  readonly #renewal: Alarm
  /** Only where both sides of a partition go on: the members that may be on another side. */
  readonly #failed: Set<string> | undefined
  readonly #merge: Alarm
  /** No lease ends before this time, which holds while the wall clock has this offset. */
  #inTimeUntilMs: Millis = 0
  #wallOffsetMs: Millis = 0
  /** A member that has failed may have gone on by itself, as behind a firewall that rejects. */
  #hasLostMember = false
  #isRenewing = false
  #isReviewDue = false
  #isClosed = false

  constructor(
    parts: Omit<ShardParts, 'areAllInTime' | 'mayHaveSplit' | 'onHeld' | 'onUnused'>,
    allowsSplit: boolean,
  ) {
    this.#parts = {
      ...parts,
      areAllInTime: this.#areAllInTime,
      mayHaveSplit: () => allowsSplit || this.#hasLostMember,
      onHeld: (lease) => this.#follow(lease),
      onUnused: (scope, group) => this.#shards.set(scope, group, undefined),
    }
    this.#renewal = parts.leases.host.clock.alarm(() => this.#renew())
    this.#failed = allowsSplit ? new Set() : undefined
    this.#merge = parts.leases.host.clock.alarm(() => {
      for (const shard of this.#shards.values()) shard.resign()
    })
  }

  enter(call: KeyedCall): void {
    if (this.#isClosed) return call.turnAway({ why: 'declined' })
    const scope = scopeOf('', call.note.tags)
    let shard = this.#shards.get(scope, call.group)
    if (shard === undefined) {
      shard = new Shard(this.#parts, scope, call)
      this.#shards.set(scope, call.group, shard)
    }
    shard.enter(call)
  }

  /** Reviews once in an event loop iteration, since a join can bring thousands of members. */
  providersChanged(): void {
    this.#parts.sets.changed()
    if (this.#isReviewDue || this.#shards.size === 0) return
    this.#isReviewDue = true
    this.#parts.leases.host.clock.soon(() => {
      this.#isReviewDue = false
      if (this.#isClosed) return
      this.#parts.sets.read()
      for (const shard of this.#shards.values()) shard.review()
    })
  }

  /** A member that returns may have been on another side. */
  memberChanged(name: string, change: Change): void {
    this.#hasLostMember ||= change === 'failed'
    if (change === 'failed') this.#failed?.add(name)
    else if (change === 'forget' || change === 'leave') this.#failed?.delete(name)
    else if (change === 'join' && this.#failed?.delete(name)) this.sidesMet()
  }

  /** The other side may have served any shard. The leases end when the two councils have become one. */
  sidesMet(): void {
    if (!this.#isClosed) this.#merge.set(this.#parts.leases.host.clock.now() + SETTLE_MS)
  }

  /** The node announces its leave. */
  depart(): void {
    for (const shard of this.#shards.values()) shard.depart()
  }

  close(error: Error): void {
    this.#isClosed = true
    this.#renewal.clear()
    this.#merge.clear()
    for (const shard of this.#shards.values()) shard.close(error)
  }

  /** One comparison for all leases spares each request the way to its own. The wall clock shows a suspended machine. */
  readonly #areAllInTime = (): boolean => {
    const { clock } = this.#parts.leases.host
    return clock.now() + Math.max(0, clock.wallOffset() - this.#wallOffsetMs) < this.#inTimeUntilMs
  }

  #follow(lease: Lease): void {
    const { clock } = this.#parts.leases.host
    if (!this.#isRenewing) {
      this.#isRenewing = true
      const leaseMs = Math.min(LEASE_MS, this.#parts.providers.leases.leaseMs())
      this.#renewal.set(clock.now() + TOGETHER_SHARE * leaseMs)
      this.#wallOffsetMs = clock.wallOffset()
      this.#inTimeUntilMs = Number.POSITIVE_INFINITY
    }
    this.#inTimeUntilMs = Math.min(this.#inTimeUntilMs, clock.now() + lease.leftMs)
  }

  #renew(): void {
    const leases = this.#shards.values().flatMap((shard) => shard.leases)
    this.#isRenewing = false
    for (const lease of leases) this.#follow(lease)
    for (const lease of leases) void lease.renew()
  }
}
