// Uses the cache handler if its file exists. The packages are in the folder above.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'

export default {
  cacheHandler: existsSync('cache-handler.mjs') ? resolve('cache-handler.mjs') : undefined,
  turbopack: { root: resolve('..') },
}
