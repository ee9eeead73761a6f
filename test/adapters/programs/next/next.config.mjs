// An application with each kind of cached page. It uses the handler and 'use cache' if their files exist.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'

const handler = existsSync('cache-handler.mjs') ? resolve('cache-handler.mjs') : undefined
const useCache = {
  cacheComponents: true,
  partialPrefetching: true,
  cacheHandlers: { default: handler },
  turbopack: { root: process.env.ROOT },
}

export default {
  cacheHandler: existsSync('only-cache-handlers') ? undefined : handler,
  ...(existsSync('app/use-cache') && useCache),
}
