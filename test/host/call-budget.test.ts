// The budget of counts: the work that each kind of call causes in three members with a key, in virtual time.
// If a rise is the price of a guarantee, or a count has fallen, write the new counts into call-budget.json:
//
//     RENEW_BUDGET=1 npx vitest run test/host/call-budget

import { readFileSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { flexibleLimiter } from '../../src/adapters/limits/flexible.ts'
import { runOnce } from '../../src/adapters/once.ts'
import type { Node, NodeParts } from '../../src/host/index.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { EPOCH_MS } from '../../src/testing/sim-cluster/virtual-process.ts'
import { countArrayBytes, countPromises, type Work, workOf } from './call-meter.ts'

vi.mock('../../src/host/hearsay.ts', async (original) => {
  const real = await original<typeof import('../../src/host/hearsay.ts')>()
  const { metered } = await import('./call-meter.ts')
  return { ...real, startNode: (parts: NodeParts) => real.startNode(metered(parts)) }
})
vi.mock('../../src/testing/sim-cluster/real-turn.ts', async (original) => {
  const { realTurn } = await original<{ realTurn: () => Promise<void> }>()
  const { uncounted } = await import('./call-meter.ts')
  return { realTurn: () => uncounted(realTurn) }
})

const FILE = new URL('call-budget.json', import.meta.url)
/** Copies, receipts and syncs that follow the last call also count. */
const TAIL_MS = 5000
/** Any change of the protocol gives the simulation another course, which moves the counts this much. */
const SLACK = { share: 0.05, count: 0.1 }
const VALUE = 'x'.repeat(100)
const LARGE_VALUE = JSON.stringify(
  Array.from({ length: 1400 }, (_, id) => ({ id, sku: `article-${id}` })),
)
const LIMIT = { points: 1000, duration: 600 }
const ignore = () => {}

type Call = (at: number) => unknown
interface Scene {
  readonly calls?: number
  /** The time between two calls. */
  readonly everyMs?: number
  /** One call does so many things. */
  readonly size?: number
  prepare(caller: Node, cluster: SimCluster): Call
}

const SCENES: Readonly<Record<string, Scene>> = {
  'a hit': {
    prepare(caller) {
      const limiter = flexibleLimiter(caller, LIMIT)
      return (at) => limiter.consume(`client ${at % 100}`)
    },
  },
  'a write': { prepare: (caller) => (at) => caller.state.map('flags').set(`k${at % 100}`, VALUE) },
  'a write of 45 kB': {
    calls: 20,
    everyMs: 100,
    prepare: (caller) => () => caller.state.map('carts').set('ada', LARGE_VALUE),
  },
  'a broadcast': {
    prepare(caller, { nodes }) {
      for (const node of nodes) node.on('user', ignore)
      return () => caller.broadcast('news', VALUE)
    },
  },
  'a lock': { prepare: (caller) => (at) => caller.lock(`k${at % 100}`, ignore) },
  'a keyed request': {
    prepare(caller, { nodes }) {
      for (const node of nodes.slice(1)) node.onRequest('echo', ({ text }) => text)
      return (at) => caller.request({ key: `k${at % 100}` }, 'echo', VALUE)
    },
  },
  'a publish': {
    prepare(caller, { nodes }) {
      for (const node of nodes.slice(1)) void node.topic('news').subscribe(ignore)
      const topic = caller.topic('news')
      return () => topic.publish(VALUE)
    },
  },
  'a publish in a burst of 20, without receipts and with headers': {
    size: 20,
    prepare(caller, { nodes }) {
      for (const node of nodes.slice(1)) void node.topic('news').subscribe(ignore)
      const topic = caller.topic('news', { receipts: false })
      const publish = () => topic.publish({ VALUE }, { headers: { tenant: 'acme' } })
      return () => Array.from({ length: 20 }, publish).at(-1)
    },
  },
  'a cron run': {
    calls: 40,
    everyMs: 1000,
    prepare(_, cluster) {
      const jobs = cluster.nodes.map((node) => runOnce(node, 'report', (_tick: object) => {}))
      return () => {
        const date = new Date(Math.round((EPOCH_MS + cluster.nowMs) / 1000) * 1000)
        return Promise.all(jobs.map((job) => job({ date, triggeredAt: date })))
      }
    },
  },
}

/** Three members that have used a limiter and share a value, after a quiet minute. */
async function idleCluster(): Promise<SimCluster> {
  const keyring = [new Uint8Array(32).fill(7)]
  const cluster = await simCluster({ nodes: 3, options: { keyring } })
  onTestFinished(() => cluster.close())
  onTestFinished(countPromises())
  const hits = cluster.nodes.map((node) => flexibleLimiter(node, LIMIT).consume(node.name))
  await cluster.complete(Promise.all(hits))
  await cluster.complete(cluster.node('n1').state.map('flags').set('dark', true))
  await cluster.run(70_000)
  return cluster
}

const mapped = (work: Work, change: (count: number, kind: keyof Work) => number) =>
  Object.fromEntries(
    Object.entries(work).map(([kind, count]) => [kind, change(count, kind as keyof Work)]),
  ) as Work

async function workIn(cluster: SimCluster, ms: number): Promise<Work> {
  const before = workOf(cluster.nodes)
  await cluster.run(ms)
  return mapped(workOf(cluster.nodes), (count, kind) => count - before[kind])
}

const idleSecond = async (cluster: SimCluster) =>
  mapped(await workIn(cluster, 60_000), (count) => count / 60)

function expectWithinBudget(name: string, work: Work): void {
  const counts = mapped(work, (count) => Math.max(0, Number(count.toFixed(2))))
  const budget: Record<string, Work> = JSON.parse(readFileSync(FILE, 'utf8'))
  if (process.env.RENEW_BUDGET === '1') {
    writeFileSync(FILE, `${JSON.stringify({ ...budget, [name]: counts }, undefined, 2)}\n`)
    return
  }
  for (const [kind, count] of Object.entries(counts)) {
    const allowed = (budget[name]?.[kind as keyof Work] ?? 0) * (1 + SLACK.share) + SLACK.count
    expect.soft(count, `${kind} of ${name}`).toBeLessThanOrEqual(allowed)
  }
}

test('an idle second stays within its budget', async () => {
  expectWithinBudget('an idle second', await idleSecond(await idleCluster()))
})

// Large arrays lie outside the heap, and a stream of them causes one full garbage collection after another.
test('a large write allocates its size at most 35 times among three members', async () => {
  const cluster = await idleCluster()
  const carts = cluster.node('n1').state.map('carts')
  const write = () => cluster.complete(carts.set('ada', LARGE_VALUE, { acks: 'all' }))
  await write()
  await cluster.run(TAIL_MS)
  const bytes = await countArrayBytes(async () => {
    await write()
    await cluster.run(TAIL_MS)
  })
  expect(bytes / LARGE_VALUE.length).toBeLessThanOrEqual(35)
})

test.each(Object.entries(SCENES))('%s stays within its budget', async (name, scene) => {
  const { calls = 200, everyMs = 5, size = 1, prepare } = scene
  const cluster = await idleCluster()
  const call = prepare(cluster.node('n1'), cluster)
  const spanMs = calls * everyMs + TAIL_MS
  const round = async () => {
    const begun: Promise<void>[] = []
    const awaited = async (at: number) => void (await call(at))
    for (let at = 0; at < calls; at++) cluster.after(at * everyMs, () => begun.push(awaited(at)))
    const work = await workIn(cluster, spanMs)
    await cluster.complete(Promise.all(begun))
    return work
  }
  // The first round opens links and tables.
  await cluster.run(TAIL_MS)
  await round()
  const work = await round()
  const idle = await idleSecond(cluster)
  const ofCall = (count: number, kind: keyof Work) => count - (idle[kind] * spanMs) / 1000
  expectWithinBudget(
    name,
    mapped(work, (count, kind) => ofCall(count, kind) / calls / size),
  )
})
