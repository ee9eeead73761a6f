// The entry point `hearsay/next`: what one server of Next.js revalidates is renewed on all.

import type { Node } from '../host/api/node-api.ts'
import { checkFunction, checkNumber } from '../host/base/arguments.ts'
import { checkNames } from '../host/base/option-names.ts'
import { realClock } from '../host/index.ts'
import { BuiltInCache, offerAsDefault, readBuildId } from './next/built-in-cache.ts'
import { type NextCacheHandler, valueHandler } from './next/handler.ts'
import { pageHandler } from './next/page-handler.ts'
import { Revalidations } from './next/revalidations.ts'
import { leaveOnSignals } from './next/shutdown.ts'
import { checkVersion } from './versions.ts'

export type { CacheEntry } from './next/cached-values.ts'
export type { NextCacheHandler } from './next/handler.ts'

/** Options of `nextCacheHandler`. */
export interface NextCacheOptions {
  /** The most bytes that this process keeps for `'use cache'`. Default 50 MiB. */
  readonly bytesMax?: number
}

/** Next.js loads the file of the handler more than once in a process. */
const SERVER = Symbol.for('hearsay.next.server')
const shared = globalThis as { [SERVER]?: ReturnType<typeof startServer> }

/**
 * Returns a handler for the file that `cacheHandler` and `cacheHandlers` in `next.config.js` name. Each server keeps its own
 * values and pages; those that one of them revalidates are renewed on all. `start` is called once for each server, and not
 * in a build. The node leaves when the server ends after SIGTERM or SIGINT.
 * @example
 * const keyring = [process.env.HEARSAY_KEY ?? '']
 * export default nextCacheHandler(() => createNode({ label: 'shop', join: 'dns:shop', keyring }))
 */
export function nextCacheHandler(
  start: () => Promise<Node>,
  options: NextCacheOptions = {},
): NextCacheHandler {
  const { bytesMax = 50 * 1_048_576 } = options
  checkNames('nextCacheHandler', options)
  checkFunction('start', start)
  checkNumber('bytesMax', bytesMax, { fits: (bytes) => bytes >= 0, expected: '0 or more bytes' })
  shared[SERVER] ??= startServer(start)
  const { revalidations, builtIn } = shared[SERVER]
  const pages = pageHandler(revalidations, builtIn)
  offerAsDefault(pages)
  // `cacheHandler` needs a class, and `cacheHandlers` an object.
  return Object.assign(pages, valueHandler(revalidations, bytesMax))
}

function startServer(start: () => Promise<Node>) {
  checkVersion('next')
  const node = process.env.NEXT_PHASE === 'phase-production-build' ? undefined : start()
  if (node !== undefined) leaveOnSignals(node)
  const builtIn = new BuiltInCache()
  const parts = { node, clock: realClock(), build: readBuildId(), endPages: builtIn.endPages }
  return { builtIn, revalidations: new Revalidations(parts) }
}
