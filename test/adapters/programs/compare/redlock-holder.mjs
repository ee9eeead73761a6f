// Takes each lock with Redlock and with hearsay, and blocks until its input ends. It then prints which locks it still has.

import { readFileSync, writeSync } from 'node:fs'
import { createNode } from 'hearsay'
import { Redis } from 'ioredis'
import Redlock from 'redlock'

const { join, locks, path } = JSON.parse(process.argv[2])
const node = await createNode({
  join,
  bind: '127.0.0.1:0',
  label: `${process.ppid}`,
  logger: false,
})
const redlock = new Redlock([new Redis({ path })])
const pairs = []
await node.lock('start', () => {})
for (const { key, extendMs, options } of locks) {
  const extended = async (lock) => (extendMs && (await lock.extend(extendMs))) ?? lock
  pairs.push([
    await extended(await redlock.acquire([key], options.ttlMs)),
    await extended(await node.acquire(key, options)),
  ])
}
writeSync(1, 'blocks\n')
readFileSync(0)
const held = pairs.map(([theirs, ours]) => [theirs.expiration > Date.now(), !ours.signal.aborted])
writeSync(1, `${JSON.stringify(held)}\n`)
process.exit(0)
