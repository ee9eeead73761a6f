// Plays the same seeded calls on three nodes of hearsay and on a real Redis server, and expects the
// same results. SEEDS says how many sequences are played.

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { on, once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { after, test } from 'node:test'
import { Random } from 'hearsay/core'
import { Redis } from 'ioredis'
import { clusterOf } from '../cluster.mjs'

const SEEDS = Number(process.env.SEEDS ?? 3)
const folder = mkdtempSync(`${tmpdir()}/hearsay-redis-`)
export const REDIS = { path: `${folder}/socket` }
const server = spawn('redis-server', ['--port', '0', '--unixsocket', REDIS.path, '--save', ''])
process.on('SIGTERM', () => process.exit(1))
process.on('exit', () => {
  server.kill()
  rmSync(folder, { recursive: true })
})
for await (const [text] of on(server.stdout, 'data')) if (/ready to accept/i.test(text)) break

export const nodes = await clusterOf(3)
const clients = []

after(async () => {
  for (const client of clients) client.disconnect()
  await Promise.all(nodes.map((node) => node.close()))
  server.kill()
})

/** A new connection. */
export async function redis(Client = Redis) {
  const client = new Client(REDIS)
  clients.push(client)
  await once(client, 'ready')
  return client
}

let plays = 0

/** `play` gets `isRedis`, a name that no other play has, `pick` to choose from a list, and `note` for results. */
export function compare(title, play) {
  for (let seed = 1; seed <= SEEDS; seed++) {
    test(`${title}, seed ${seed}`, async (t) => {
      const name = `play-${++plays}`
      const [theirs, ours] = [[], []]
      for (const notes of [theirs, ours]) {
        const random = new Random(seed)
        const pick = (list) => list[random.below(list.length)]
        await play({ t, isRedis: notes === theirs, name, pick, note: (...all) => notes.push(all) })
      }
      assert.notEqual(theirs.length, 0)
      for (const [step, result] of theirs.entries()) {
        assert.deepEqual({ step, result: ours[step] }, { step, result })
      }
      assert.equal(ours.length, theirs.length)
    })
  }
}

/** The result of a call; errors have other texts with Redis. */
export async function outcome(call) {
  try {
    return await call()
  } catch {
    return 'an error'
  }
}

/** The text of the next warning of hearsay. */
export async function nextWarning() {
  for await (const [{ message }] of on(process, 'warning')) {
    if (message.startsWith('hearsay:')) return message
  }
}

export const LONG = '議事録'.repeat(100)
export const TOO_LARGE = Buffer.alloc(33 * 1_048_576)
export const CYCLE = {}
CYCLE.self = CYCLE
/** Values without bytes that all Redis packages accept. */
export const VALUES = [
  0,
  -1.5,
  '',
  LONG,
  true,
  null,
  [1, [null]],
  { at: new Date(7) },
  [NaN, -Infinity],
]
