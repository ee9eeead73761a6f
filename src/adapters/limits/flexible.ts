// The entry point `hearsay/limits/flexible`: a limiter for rate-limiter-flexible, with all options
// that its limiters on databases have.

import type { RateLimiterStoreAbstract } from 'rate-limiter-flexible'
import RateLimiterRes from 'rate-limiter-flexible/lib/RateLimiterRes.js'
import Base from 'rate-limiter-flexible/lib/RateLimiterStoreAbstract.js'
import type { Node } from '../../host/api/node-api.ts'
import { checkNames } from '../../host/base/option-names.ts'
import { configError, show } from '../../host/base/texts.ts'
import type { Count } from '../../host/coordination/counts/changes.ts'
import { checkVersion } from '../versions.ts'
import { limitOf, type WhenLateOptions, wantsEstimates } from './limit.ts'
import { SharedCounts } from './shared-counts.ts'

/** The options of the limiters of `rate-limiter-flexible`, without `storeClient`, and with `whenLate`. */
export type FlexibleLimiterOptions = Omit<
  ConstructorParameters<typeof RateLimiterStoreAbstract>[0],
  'storeClient'
> &
  WhenLateOptions

/**
 * Returns a limiter of `rate-limiter-flexible`. Limits with the same `keyPrefix` count together.
 * @example
 * const limiter = flexibleLimiter(node, { points: 100, duration: 60 })
 */
export function flexibleLimiter(
  node: Node,
  options: FlexibleLimiterOptions,
): RateLimiterStoreAbstract {
  checkVersion('rate-limiter-flexible')
  checkNames('flexibleLimiter', options)
  return new HearsayLimiter(node, options)
}

class HearsayLimiter extends Base<Count> {
  readonly #counts: SharedCounts
  readonly #reportsLater: boolean

  constructor(node: Node, options: FlexibleLimiterOptions) {
    super(options)
    this.#reportsLater = wantsEstimates(options.whenLate)
    this.#counts = SharedCounts.of(node)
  }

  override _upsert(key: string, points: number, windowMs: number, isNew = false): Promise<Count> {
    // Points may come from a request. Like Redis, it accepts text only if that is a positive number.
    if (typeof points !== 'number' && !(Number(points) > 0))
      return Promise.reject(configError(`points: a number expected, got ${show(points)}`))
    const how = isNew ? 'set' : 'add'
    const change = { key: `flexible:${key}`, how, hits: points, windowMs, isSigned: true } as const
    return this.#counts.apply(change, limitOf(this.points, this.#reportsLater))
  }

  override async _get(key: string): Promise<Count | null> {
    const change = { key: `flexible:${key}`, how: 'get', hits: 0, windowMs: 0 } as const
    const count = await this.#counts.apply(change, limitOf(this.points, false))
    return count.leftMs === 0 ? null : count
  }

  override async _delete(key: string): Promise<boolean> {
    const change = { key: `flexible:${key}`, how: 'delete', hits: 0, windowMs: 0 } as const
    const { leftMs } = await this.#counts.apply(change, limitOf(this.points, false))
    return leftMs !== 0
  }

  override _getRateLimiterRes(_: string, added: number, { hits, leftMs }: Count): RateLimiterRes {
    return new RateLimiterRes(Math.max(this.points - hits, 0), leftMs, hits, hits === added)
  }
}
