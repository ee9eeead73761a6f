// Runs the tests that Verrou exports for its stores on a small driver. One node holds the locks, and
// another one answers whether they exist.

import assert from 'node:assert/strict'
import { after, afterEach, test } from 'node:test'
import { E_LOCK_NOT_OWNED, registerStoreTestSuite } from 'held-back/verrou.mjs'
import { clusterOf } from './cluster.mjs'

const nodes = await clusterOf(3)
const heldByKey = new Map()

function lockOf(key, owner) {
  const held = heldByKey.get(key)
  if (held?.owner !== owner || held.lock.signal.aborted) throw new E_LOCK_NOT_OWNED()
  return held.lock
}

const store = {
  async save(key, owner, ttl) {
    try {
      const lock = await nodes[0].acquire(key, { ttlMs: ttl ?? undefined, timeoutMs: 0 })
      heldByKey.set(key, { owner, lock })
      return true
    } catch (error) {
      if (error.reason === 'busy') return false
      throw error
    }
  },
  delete: async (key, owner) => await lockOf(key, owner).release(),
  forceDelete: async (key) => await heldByKey.get(key)?.lock.release(),
  extend: async (key, owner, ms) => await lockOf(key, owner).extend(ms),
  exists: async (key) => (await nodes[1].holder(key)) !== undefined,
}

/** The assertions of Japa, for which the tests are written. */
const japa = {
  equal: assert.equal,
  deepEqual: assert.deepEqual,
  isTrue: (value) => assert.equal(value, true),
  isFalse: (value) => assert.equal(value, false),
  isString: (value) => assert.equal(typeof value, 'string'),
  rejects: (call, message) => assert.rejects(call, { message }),
}

const cases = []
function collect(title, run) {
  const one = { title, run: () => run({ assert: japa }) }
  cases.push(one)
  return { throws: (_, type) => Object.assign(one, { type }) }
}

registerStoreTestSuite({ test: collect, createStore: () => store })
afterEach(() => Promise.all([...heldByKey.keys()].map(store.forceDelete)))
after(() => Promise.all(nodes.map((node) => node.close())))
for (const { title, run, type } of cases) test(title, type ? () => assert.rejects(run, type) : run)
