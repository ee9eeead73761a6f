// The entry point `hearsay/limits`: rate limits that hold over all processes, for the packages that
// check them. The owner of a client's key counts; none of the packages is imported.

import type { Node } from '../host/api/node-api.ts'
import { ofNode } from '../host/base/copies.ts'
import { checkNames } from '../host/base/option-names.ts'
import { checkText, configError } from '../host/base/texts.ts'
import { type FastifyLimitOptions, FastifyLimitStore } from './limits/fastify-store.ts'
import { type WhenLateOptions, wantsEstimates } from './limits/limit.ts'
import { NestThrottlerStorage } from './limits/nest-storage.ts'
import { SharedCounts } from './limits/shared-counts.ts'
import { WindowStore, type WindowStoreOptions } from './limits/window-store.ts'
import { checkAppVersion } from './versions.ts'

export type { FastifyLimitOptions, FastifyLimitStore } from './limits/fastify-store.ts'
export type { WhenLateOptions } from './limits/limit.ts'
export type { NestThrottlerStorage, ThrottledHits } from './limits/nest-storage.ts'
export type { WindowHits, WindowStore, WindowStoreOptions } from './limits/window-store.ts'

/**
 * Returns a store for `express-rate-limit`. Limits with the same name count together.
 * @example
 * app.use(rateLimit({ limit: 100, store: expressStore(node, 'api') }))
 */
export function expressStore(node: Node, name: string, options?: WindowStoreOptions): WindowStore {
  const { resetExpiryOnChange, whenLate } = options ?? {}
  checkAppVersion('express-rate-limit')
  checkNames('expressStore', options)
  checkText('name', name)
  return new WindowStore(node, name, { resetExpiryOnChange, whenLate })
}

/**
 * Returns a store for `hono-rate-limiter`. Limits with the same name count together.
 * @example
 * app.use(rateLimiter({ limit: 100, keyGenerator, store: honoStore(node, 'api') }))
 */
export function honoStore(node: Node, name: string, options?: WindowStoreOptions): WindowStore {
  const { resetExpiryOnChange, whenLate } = options ?? {}
  checkAppVersion('hono-rate-limiter')
  checkNames('honoStore', options)
  checkText('name', name)
  return new WindowStore(node, name, { resetExpiryOnChange, whenLate })
}

/**
 * Returns the store class for `@fastify/rate-limit`. The plugin does not pass its `nameSpace` to a store, so give it here.
 * @example
 * await app.register(rateLimit, { max: 100, store: fastifyStore(node) })
 */
export function fastifyStore(
  node: Node,
  storeOptions: Pick<FastifyLimitOptions, 'nameSpace'> & WhenLateOptions = {},
): new (
  options: FastifyLimitOptions,
) => FastifyLimitStore {
  const { nameSpace, whenLate } = storeOptions
  const reportsLater = wantsEstimates(whenLate)
  checkAppVersion('@fastify/rate-limit')
  checkNames('fastifyStore', storeOptions)
  const counts = SharedCounts.of(node)
  return class extends FastifyLimitStore {
    constructor(options: FastifyLimitOptions) {
      super(counts, options, nameSpace, reportsLater)
      if ((nameSpace ?? options.nameSpace) === undefined) refuseSecondUnnamed(node)
    }
  }
}

/** A second plugin may have another `nameSpace`, which its store cannot see. */
function refuseSecondUnnamed(node: Node): void {
  const stores = ofNode(node, 'unnamed stores of Fastify', () => ({ count: 0 }))
  if (stores.count++ === 0) return
  throw configError(
    'fastifyStore: two plugins of @fastify/rate-limit would share their counts, since a store cannot see the nameSpace of its plugin; write fastifyStore(node, { nameSpace }), with equal names to count together',
  )
}

/**
 * Returns a storage for `@nestjs/throttler`. It ignores a number as options, so `nodes.map(nestStorage)` works.
 * @example
 * ThrottlerModule.forRoot({ throttlers: [{ ttl: 60_000, limit: 100 }], storage: nestStorage(node) })
 */
export function nestStorage(node: Node, options?: WhenLateOptions | number): NestThrottlerStorage {
  const { whenLate }: WhenLateOptions = Object(options)
  checkNames('nestStorage', options)
  return new NestThrottlerStorage(node, wantsEstimates(whenLate))
}
