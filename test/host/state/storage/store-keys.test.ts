// Clusters with one label and different keys never share the state of a store, and a rotation keeps it.

import { expect, onTestFinished, test, vi } from 'vitest'
import type { Node } from '../../../../src/host/api/node-api.ts'
import {
  type SimNodeOptions,
  simCluster,
  type VirtualStore,
  virtualStore,
} from '../../../../src/testing/index.ts'
import { DAY, leaveAll } from './store-rig.ts'

const keyOf = (byte: number) => new Uint8Array(32).fill(byte)
const [OLD, NEW, OTHER] = [keyOf(1), keyOf(2), keyOf(3)]
const REFUSED = { code: 'HEARSAY_DATA_DIR', reason: 'other-key' }
const flags = ({ state }: Node) => state.map('flags')

/** Returns a function that starts a cluster of one member. All use one database. */
function starter(store: VirtualStore) {
  let starts = 0
  return async (options: SimNodeOptions) => {
    const cluster = await simCluster({ nodes: ['earlier'], seed: ++starts })
    onTestFinished(() => cluster.complete(cluster.close()))
    await leaveAll(cluster)
    const node = cluster.start('n1', { ...options, logger: false, state: { store } })
    const error = await cluster.complete(node.ready().catch(() => node.closed))
    if (error instanceof Error) throw error
    return { cluster, node }
  }
}

async function withSale(options: SimNodeOptions) {
  const store = virtualStore()
  const start = starter(store)
  const { cluster, node } = await start(options)
  await cluster.complete(flags(node).set('sale', true))
  return { cluster, node, start, store }
}

test.each([
  ['another key', [OLD], [OTHER]],
  ['no key', [OLD], undefined],
  ['a key, where the state has none', undefined, [OTHER]],
])('a start with %s is refused, and leaves the state alone', async (_, keyring, other) => {
  const { cluster, start } = await withSale({ keyring })
  await leaveAll(cluster)
  await expect(start({ keyring: other })).rejects.toMatchObject(REFUSED)
  expect(flags((await start({ keyring })).node).keys()).toEqual(['sale'])
})

test('clusters that begin at the same moment stay apart', async () => {
  const store = virtualStore()
  const start = starter(store)
  const read = vi.spyOn(store, 'read').mockResolvedValue([])
  const pair = [await start({ keyring: [OLD] }), await start({ keyring: [OTHER] })]
  read.mockRestore()
  for (const [at, { cluster, node }] of pair.entries()) {
    await cluster.complete(flags(node).set(`of ${at}`, true))
    expect(await cluster.complete(node.claim('cleanup', DAY))).toBe(true)
  }
  for (const { cluster } of pair) await cluster.run(15_000)
  for (const { cluster } of pair) await leaveAll(cluster)
  for (const [at, key] of [OLD, OTHER].entries())
    expect(flags((await start({ keyring: [key] })).node).keys()).toEqual([`of ${at}`])
})

test.each([
  ['a rotation', { keyring: [OLD] }, { keyring: [NEW, OLD] }],
  ['the move to encryption', {}, { keyring: [NEW], verifyIncoming: false }],
])('%s by restarts keeps the state, and the old setting loses it', async (_, before, between) => {
  const { cluster, start } = await withSale(before)
  await leaveAll(cluster)
  for (const options of [between, { keyring: [NEW] }]) {
    const next = await start(options)
    expect(flags(next.node).keys()).toEqual(['sale'])
    await leaveAll(next.cluster)
  }
  await expect(start(before)).rejects.toMatchObject(REFUSED)
})

test.each([false, true])(
  'a rotation in a running cluster keeps the state over a kill (database down: %s)',
  async (isDown) => {
    const { cluster, node, start, store } = await withSale({ keyring: [OLD] })
    await cluster.run(15_000)
    store.isDown = isDown
    const [old] = (await cluster.complete(node.keys.list())).keys
    await cluster.complete(node.keys.use((await cluster.complete(node.keys.install(NEW))).id))
    await cluster.complete(node.keys.remove(old?.id ?? ''))
    await cluster.run(1000)
    store.isDown = false
    await cluster.run(2000)
    cluster.kill('n1')
    expect(flags((await start({ keyring: [NEW] })).node).keys()).toEqual(['sale'])
  },
)
