// The storage of @nestjs/throttler. As with Redis, hits and blocks have keys of their own, so that the end
// of a block does not end the window.

import type { Node } from '../../host/api/node-api.ts'
import type { Clock } from '../../host/base/clock.ts'
import { hostOf } from '../../host/coordination/base/host.ts'
import { checkAppVersion } from '../versions.ts'
import { warn } from '../warn.ts'
import { limitOf } from './limit.ts'
import { SharedCounts } from './shared-counts.ts'

/** What Nest's throttler learns of a client; times are in seconds. */
export interface ThrottledHits {
  totalHits: number
  timeToExpire: number
  isBlocked: boolean
  timeToBlockExpire: number
}

/** What `@nestjs/throttler` calls for each request. */
export class NestThrottlerStorage {
  readonly #counts: SharedCounts
  readonly #clock: Clock
  readonly #reportsLater: boolean

  constructor(node: Node, reportsLater = false) {
    this.#reportsLater = reportsLater
    this.#counts = SharedCounts.of(node)
    this.#clock = hostOf(node).clock
  }

  /** Version 5 passes only the first two arguments. */
  async increment(
    key: string,
    ttlMs: number,
    limit?: number,
    blockMs = 0,
    throttler?: string,
  ): Promise<ThrottledHits> {
    // Earlier ones do the same, but mean seconds.
    if (limit === undefined) checkAppVersion('@nestjs/throttler')
    if (limit === undefined && this.#reportsLater)
      warn(
        'whenLate has no effect',
        'this @nestjs/throttler passes no limit; update it to version 6',
      )
    const bound = limitOf(limit, this.#reportsLater)
    const add = (kind: string, hits: number, windowMs: number) =>
      this.#counts.apply({ key: `${kind}:${throttler}:${key}`, how: 'add', hits, windowMs }, bound)
    const startMs = this.#clock.now()
    const [count, known] = await Promise.all([
      // A window of 0 ends at once for Nest, but never for the counts.
      add('nest', 1, Math.max(ttlMs, 1)),
      blockMs > 0 ? add('nest-block', 0, 0) : undefined,
    ])
    const isOver = limit !== undefined && count.hits > limit
    // A block uses up the limit of its key, so that no member estimates it.
    const begins = isOver && known?.hits === 0
    const block = begins ? await add('nest-block', Math.max(limit, 1), blockMs) : known
    // The two keys may have two owners. A block that began during this call comes from a later hit.
    const ageMs = blockMs - (block?.leftMs ?? 0)
    const isLater = !isOver && ageMs >= 0 && ageMs < this.#clock.now() - startMs
    const isBlocked = block === undefined ? isOver : block.hits > 0 && !isLater
    // Once the block has ended, the next hit is still over the limit until the window ends.
    const isSpent = limit !== undefined && count.hits >= limit
    const refusedMs = Math.max(block?.leftMs ?? 0, isSpent ? count.leftMs : 0)
    return {
      totalHits: count.hits,
      timeToExpire: Math.ceil(count.leftMs / 1000),
      isBlocked,
      timeToBlockExpire: isBlocked ? Math.ceil(refusedMs / 1000) : 0,
    }
  }
}
