// The budget counts about as much as each table really takes, and gets all of it back.

import v8 from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runOnce } from '../../src/adapters/once.ts'
import type { Node } from '../../src/host/index.ts'
import { codecs } from '../../src/index.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { useBudget } from './budget-rig.ts'

type Add = (at: number) => PromiseLike<unknown>
type Prepare = (node: Node, cluster: SimCluster, signal: AbortSignal) => Add | Promise<Add>

const ENTRIES = 3000
const LIMITED = { timeoutMs: 60_000 }
const NO_RECEIPTS = { receipts: false } as const
const ignore = () => {}
const longText = () => Buffer.alloc(5000, 'a').toString()

v8.setFlagsFromString('--expose-gc')
const collect: () => void = runInNewContext('gc')

function heapBytes(): number {
  collect()
  return v8.getHeapStatistics().used_heap_size
}

const loops =
  (count: number, type?: object): Prepare =>
  async (node, cluster, signal) => {
    const topic = node.topic('y', { ...NO_RECEIPTS, ...type })
    for (let at = 0; at < count; at++) await cluster.complete(topic.subscribe({ signal }))
    return (at) => topic.publish(type ? { at, text: 'a'.repeat(300), list: [{}, { at }] } : at)
  }

const TABLES: Readonly<Record<string, Prepare>> = {
  requests: (node) => (at) => node.request('n2', 'x', at),
  'requests without a handler': (node) => (at) => node.request({}, 'y', at),
  queries: (node) => (at) => node.query('x', at),
  'calls of send': (node) => (at) => node.channel('x').send('n2', at),
  'calls of send with long texts': (node) => () => node.channel('x').send('n2', longText()),
  'calls of sendAll with long texts': (node) => () => node.channel('x').sendAll(longText()),
  'calls of publish with a time limit': (node) => (at) => node.topic('x').publish(at, LIMITED),
  'calls of publish with long texts': (node) => () => node.topic('x').publish(longText()),
  'messages without receipts': (node) => (at) => node.topic('x', NO_RECEIPTS).publish(at),
  'calls before the join': (_, cluster) => {
    const node = cluster.start('new')
    return (at) => node.request('n2', 'x', at, LIMITED)
  },
  subscriptions: (node, _, signal) => {
    const stops: (() => void)[] = []
    signal.onabort = () => stops.map((stop) => stop())
    return async (at) => stops.push(await node.topic(`room ${at}`).subscribe(ignore))
  },
  loops: (node, _, signal) => (at) => node.topic(`room ${at}`).subscribe({ signal }),
  'unread messages of one loop': loops(1),
  'unread messages of twenty loops': loops(20),
  'unread values': loops(2, { codec: codecs.json() }),
}

/** The runtime can free a megabyte of its own during a measurement. A wrong count fails each try. */
const TRIES = { retry: 2 }

test.each(Object.entries(TABLES))('%s count about what they take', TRIES, async (_, prepare) => {
  const budget = useBudget()
  await using cluster = await simCluster({ nodes: 3, options: { logger: false } })
  const node = cluster.node('n1')
  for (const other of cluster.nodes.slice(1)) {
    other.onRequest('x', () => '')
    await cluster.complete(other.topic('x').subscribe(ignore))
  }
  await cluster.complete(node.topic('x').publish(''))
  await cluster.run(3000)
  const idleBytes = budget.bytes
  const ending = new AbortController()
  const add = await prepare(node, cluster, ending.signal)
  for (const other of ['n2', 'n3']) cluster.freeze(other, 500)
  const before = { heap: heapBytes(), counted: budget.bytes }
  for (let at = 0; at < ENTRIES; at++) add(at).then(ignore, ignore)
  await cluster.run(1)
  const ratio = (budget.bytes - before.counted) / (heapBytes() - before.heap)
  expect(ratio).toBeGreaterThan(0.7)
  expect(ratio).toBeLessThan(2)
  await cluster.run(1000)
  ending.abort()
  await cluster.run(5000)
  expect(budget.bytes).toBe(idleBytes)
})

test.each([{}, { takeOver: true, noOverlap: true }])(
  'hanging scheduled runs with %j count about what they take',
  async (options) => {
    const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(ignore)
    onTestFinished(() => warnings.mockRestore())
    const budget = useBudget()
    await using cluster = await simCluster({ nodes: 1, options: { logger: false } })
    await cluster.run(3000)
    const ends: (() => void)[] = []
    const hang = (_: object) => new Promise<void>((end) => ends.push(end))
    const tick = { date: new Date(0), triggeredAt: new Date(0) }
    const before = { heap: heapBytes(), counted: budget.bytes }
    const calls = Array.from({ length: ENTRIES }, (_, at) =>
      runOnce(cluster.node('n1'), `sync ${at}`, hang, options)(tick),
    )
    await cluster.until(() => ends.length === ENTRIES)
    warnings.mockClear()
    const counted = budget.bytes - before.counted
    const ratio = counted / (heapBytes() - before.heap)
    expect(ratio).toBeGreaterThan(0.7)
    expect(ratio).toBeLessThan(2)
    for (const end of ends) end()
    await cluster.complete(Promise.all(calls))
    // Only the finished keys still count.
    expect(budget.bytes - before.counted).toBeLessThan(counted / 10)
  },
)

test('the budget of a heap of 128 MiB has room for 7,000 scheduled runs, as in release 0.8.0', async () => {
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(ignore)
  onTestFinished(() => warnings.mockRestore())
  // The budget is half of the heap.
  useBudget(64 * 1_048_576)
  await using cluster = await simCluster({ nodes: 1, options: { logger: false } })
  await cluster.run(3000)
  const onSkip = vi.fn()
  const job = (_: object) => new Promise<void>((end) => cluster.after(1500, end))
  const tick = { date: new Date(0), triggeredAt: new Date(0) }
  const calls = Array.from({ length: 7000 }, (_, at) =>
    runOnce(cluster.node('n1'), `tenant ${at}`, job, { onSkip })(tick),
  )
  await cluster.complete(Promise.all(calls))
  expect(onSkip).not.toHaveBeenCalled()
})
