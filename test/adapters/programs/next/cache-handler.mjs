// The file that `cacheHandler` and `cacheHandlers` name, as the page "Coming from Redis" shows it.

import { createNode } from 'hearsay'
import { nextCacheHandler } from 'hearsay/next'

const { NAME: name, SEED: join } = process.env
export default nextCacheHandler(() =>
  createNode({ name, label: 'test', bind: '127.0.0.1:0', join, logger: false }),
)
