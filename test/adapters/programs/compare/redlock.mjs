// `acquire` and `holder` beside Redlock: tries, releases, extensions and expiries, also with outdated handles.

import { setTimeout as sleep } from 'node:timers/promises'
import Redlock from 'redlock'
import { compare, nodes, outcome, redis } from './compare.mjs'

const LONG_MS = 60_000
const SHORT_MS = 50

/** Waits in steps, so that the nodes have turns to report the expiry even if the process stalls. */
async function outlastShortLock() {
  for (let step = 0; step < 20; step++) await sleep(SHORT_MS / 10)
}

async function withRedlock() {
  const client = await redis()
  const redlock = new Redlock([client], { retryCount: 0 })
  return {
    isHeld: async (key) => (await client.exists(key)) === 1,
    async acquire(key, ttlMs) {
      let lock = await redlock.acquire([key], ttlMs)
      return {
        async extend(ms) {
          lock = await lock.extend(ms)
        },
        // Redlock rejects a late release. Its effect is the same: none.
        release: () => lock.release().catch(() => {}),
      }
    },
  }
}

const withHearsay = (node) => ({
  isHeld: async (key) => (await node.holder(key)) !== undefined,
  acquire: (key, ttlMs) => node.acquire(key, { ttlMs, timeoutMs: 0 }),
})

compare('locks', async ({ isRedis, name, note, pick }) => {
  const clients = await Promise.all(nodes.map(isRedis ? withRedlock : withHearsay))
  const keys = [`${name} a`, `${name} b`]
  const locks = [await clients[0].acquire(keys[0], LONG_MS)]
  const steps = {
    acquire: async (ms) => void locks.push(await pick(clients).acquire(pick(keys), ms)),
    extend: (ms) => pick(locks.slice(-4)).extend(ms),
    release: async () => void (await pick(locks).release()),
  }
  for (let count = 0; count < 100; count++) {
    const [step, ms] = [pick(Object.keys(steps)), pick([LONG_MS, LONG_MS, SHORT_MS])]
    const result = await outcome(() => steps[step](ms))
    if (ms === SHORT_MS && step !== 'release' && result === undefined) await outlastShortLock()
    note(step, ms, result, await Promise.all(keys.map(pick(clients).isHeld)))
  }
})
