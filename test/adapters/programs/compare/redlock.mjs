// `acquire` and `holder` beside Redlock: tries, releases, extensions and expiries, also with outdated handles, and a holder that blocks.

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import Redlock from 'redlock'
import { compare, nodes, outcome, REDIS, redis } from './compare.mjs'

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

/** `held` is the state after 12 s of the block and after 35 s. Only a lock with a short `leaseMs` differs from Redlock's. */
const BLOCKED = [
  { key: 'long', options: { ttlMs: 600_000, leaseMs: 1_200_000 }, held: [true, true] },
  {
    key: 'quorum',
    options: { ttlMs: 600_000, leaseMs: 1_200_000, quorum: 'majority' },
    held: [true, true],
  },
  {
    key: 'extended',
    options: { ttlMs: 3000, leaseMs: 1_200_000 },
    extendMs: 600_000,
    held: [true, true],
  },
  { key: 'expired', options: { ttlMs: 3000, leaseMs: 6000 }, held: [false, false] },
  { key: 'default lease', options: { ttlMs: 3000 }, extendMs: 600_000, held: [true, true] },
  {
    key: 'short lease',
    options: { ttlMs: 3000, leaseMs: 30_000 },
    extendMs: 600_000,
    held: [true, true],
    ours: [true, false],
  },
]

test('unless its lease is shorter than its duration, a lock outlasts a block as with Redlock', async (t) => {
  const plan = JSON.stringify({ join: nodes[0].address, locks: BLOCKED, ...REDIS })
  const holder = spawn(process.execPath, [`${import.meta.dirname}/redlock-holder.mjs`, plan], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  t.after(() => holder.kill())
  const lines = createInterface(holder.stdout)[Symbol.asyncIterator]()
  const rivals = [await withRedlock(), withHearsay(nodes[0])]
  const isRefused = (rival, key) =>
    rival.acquire(key, LONG_MS).then(
      (lock) => lock.release().then(() => false),
      () => true,
    )
  const expected = (at) => BLOCKED.map(({ held, ours = held }) => [held[at], ours[at]])
  assert.equal((await lines.next()).value, 'blocks')
  for (const [at, ms] of [12_000, 23_000].entries()) {
    await sleep(ms)
    const tries = BLOCKED.map(({ key }) => Promise.all(rivals.map((one) => isRefused(one, key))))
    assert.deepEqual(await Promise.all(tries), expected(at))
  }
  holder.stdin.end()
  assert.deepEqual(JSON.parse((await lines.next()).value), expected(1))
})
