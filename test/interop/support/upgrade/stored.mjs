// A workload of application.mjs: one of each kind of work that members store, under a key that the test gives.

import { createRequire } from 'node:module'

const DAY_MS = 86_400_000

async function storeOf(load, database) {
  const { Pool } = createRequire(new URL('../../../adapters/', import.meta.url))('pg')
  const { postgresStore } = await load('adapters/postgres')
  return { store: postgresStore(new Pool(database).on('error', () => {})) }
}

export async function start({ members: [member], database, folder, limit, createNode, load }) {
  // Other tests run meanwhile, and each of them empties the common default folder.
  process.env.XDG_STATE_HOME = folder
  const state = database ? await storeOf(load, database) : member.state
  const node = await createNode({ ...member, state })
  const { jobHistory, runOnce } = await load('adapters/once')
  const quota = (await load('adapters/limits')).expressStore(node, 'quota')
  quota.init({ windowMs: 30 * DAY_MS, limit })
  await node.ready()
  const options = { ttlMs: DAY_MS, timeoutMs: 50_000 }

  const calls = {
    write: (key) => node.state.map('orders').set(key, 'paid'),
    keys: () => node.state.map('orders').keys().sort(),
    // It answers with whether the job has run, and whether the claim was granted.
    runJobs: async (key) => [
      (await node.once(`job ${key}`, () => {}, options)).ran,
      await node.claim(`claim ${key}`, options),
    ],
    tick: (key) => runOnce(node, `report ${key}`, () => {})({ date: new Date(), task: {} }),
    lastResult: async (key) => (await jobHistory(node, `report ${key}`))?.last?.result,
    hit: async (client, hits) => {
      for (let at = 0; at < hits; at++) await quota.increment(client)
    },
    isRefused: async (client) => (await quota.increment(client)).totalHits > limit,
    count: async (client) => (await quota.get(client))?.totalHits,
  }
  return { nodes: [node], journal: {}, calls }
}
