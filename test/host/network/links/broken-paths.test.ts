// Calls go around a member to which no connection works, and the node names that path.

import { describe, expect, test } from 'vitest'
import { surveyOf } from '../../../../src/agent/activity/survey.ts'
import { checkLinks } from '../../../../src/agent/doctor/link-check.ts'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

const KEYS = Array.from({ length: 12 }, (_, at) => `key ${at}`)

async function start(nodes = 5) {
  const warnings: Record<string, unknown>[] = []
  const ignore = () => {}
  const warn = (fields: object, text: string) =>
    text.includes('cannot connect') && warnings.push({ ...fields })
  const logger = { debug: ignore, info: ignore, warn, error: ignore }
  const cluster = await simCluster({ nodes, seed: 1, options: { logger } })
  for (const node of cluster.nodes) node.onRequest('who', () => node.name)
  await cluster.run(5000)
  const n1 = cluster.node('n1')
  const sleep = (ms: number) => new Promise<void>((resolve) => cluster.after(ms, resolve))
  /** The time that the slowest of these calls takes. */
  const slowestMs = async (call: (key: string) => Promise<unknown>) => {
    const startMs = cluster.nowMs
    const times = KEYS.map((key) => call(key).then(() => cluster.nowMs - startMs))
    return Math.max(...(await cluster.complete(Promise.all(times))))
  }
  const askAll = () =>
    cluster.complete(Promise.all(KEYS.map(() => n1.request({}, 'who').then(({ from }) => from))))
  const touch = () => void n1.request('n2', 'who').catch(() => {})
  return Object.assign(cluster, { n1, warnings, sleep, slowestMs, askAll, touch })
}

function cutBoth(cluster: SimCluster): void {
  cluster.cut('n1', 'n2')
  cluster.cut('n2', 'n1')
}

describe.each<[string, string, (cluster: SimCluster) => void]>([
  ['a cut', 'TCP and UDP', cutBoth],
  ['a cut of the way back', 'TCP and UDP', (cluster) => cluster.cut('n2', 'n1')],
  ['a rejecting firewall', 'TCP and UDP', (cluster) => cluster.reject(['n1'], ['n2'])],
  ['dropped TCP', 'TCP', (cluster) => cluster.block('tcp', ['n2'])],
  ['refused TCP', 'TCP', (cluster) => cluster.disconnect('n2', 'refused')],
])('%s under an open link', (_, protocol, breakPath) => {
  test('delays no call that has a choice, is named, and ends without a caller waiting', async () => {
    await using cluster = await start()
    const { n1, slowestMs } = cluster
    await cluster.askAll()
    await slowestMs((key) => n1.lock(key, () => {}))
    breakPath(cluster)
    cluster.touch()
    await cluster.run(3000)
    expect(await slowestMs(() => n1.request({}, 'who'))).toBeLessThan(100)
    expect(await slowestMs((key) => n1.lock(key, () => {}))).toBeLessThan(100)
    expect(await slowestMs((key) => n1.once(key, () => {}, { ttlMs: 3_600_000 }))).toBeLessThan(100)
    await cluster.run(15_000)
    expect(await slowestMs((key) => n1.request({ key }, 'who'))).toBeLessThan(100)
    const lines = cluster.warnings.filter(({ from }) => from === 'n1')
    expect(lines).toMatchObject([{ member: 'n2', protocol }])
    expect(n1.why('n2')?.advice).toContain(`n1 cannot reach n2 over ${protocol} (`)
    const survey = await cluster.complete(surveyOf(cluster.node('n3'), '', { timeoutMs: 500 }))
    expect(checkLinks(survey, 'n1').at(-1)?.message).toContain(`from n1 to n2 over ${protocol} (`)
    cluster.heal()
    await cluster.run(7000)
    expect(await cluster.askAll()).toContain('n2')
    expect(n1.why('n2')?.advice).not.toContain('cannot reach')
  })
})

test('a request that waits for the first connection goes to another member', async () => {
  await using cluster = await start(12)
  const { n1 } = cluster
  const others = cluster.names.slice(1)
  await cluster.run(70_000)
  const open = n1.metrics().link_messages_sent_total
  for (const name of others) cluster.disconnect(name)
  cluster.block('tcp', others.slice(0, 4))
  await cluster.run(50)
  expect(await cluster.slowestMs(() => n1.request({}, 'who'))).toBeLessThan(1000)
  expect(n1.metrics().link_messages_sent_total).toBeGreaterThan((open ?? 0) + KEYS.length)
})

test('a key keeps its owner, and the only handler its requests, in an outage of 5 s', async () => {
  await using cluster = await start()
  const { n1 } = cluster
  cluster.node('n2').onRequest('rare', () => '')
  await cluster.run(2000)
  const key = KEYS.find((one) => n1.owner(one, { handler: 'who' }) === 'n2') ?? ''
  cutBoth(cluster)
  cluster.after(5000, () => cluster.heal())
  cluster.touch()
  await cluster.run(4000)
  const answers = Promise.all([n1.request({ key }, 'who'), n1.request({}, 'rare')])
  expect(await cluster.complete(answers)).toMatchObject([{ from: 'n2' }, { from: 'n2' }])
})

test.each<[string, (cluster: SimCluster) => void]>([
  ['paused', (cluster) => cluster.freeze('n2', 3500)],
  ['busy', (cluster) => cluster.busy('n2', 700)],
  ['asked by a busy one', (cluster) => cluster.busy('n1', 700)],
  [
    'restarted',
    (cluster) => {
      cluster.kill('n2')
      cluster.after(300, () => cluster.start('n2').onRequest('who', () => ''))
    },
  ],
])('a member that is %s gets no verdict', async (_, disturb) => {
  await using cluster = await start()
  await cluster.askAll()
  disturb(cluster)
  for (let tick = 0; tick < 50; tick++) {
    cluster.touch()
    await cluster.run(200)
    expect(cluster.n1.why('n2')?.advice).not.toContain('cannot reach')
  }
})

test('a lost host causes no warning', async () => {
  await using cluster = await start()
  cluster.crash('n2')
  cluster.touch()
  await cluster.run(30_000)
  expect(cluster.warnings).toEqual([])
})

test('why names two members whose packets go by TCP', async () => {
  await using cluster = await start(3)
  cluster.block('udp', ['n2'])
  await cluster.run(15_000)
  expect(cluster.n1.why('n2')?.advice).toContain('allow UDP between n1 and')
})

test.each([3, 4, 6])('among %i members, both ends of a cut take turns at locks', async (nodes) => {
  await using cluster = await start(nodes)
  cutBoth(cluster)
  const held = new Set<string>()
  let overlaps = 0
  const section = async (key: string) => {
    if (held.has(key)) overlaps++
    held.add(key)
    await cluster.sleep(50)
    held.delete(key)
  }
  const takeTurns = (key: string) =>
    Promise.all(cluster.nodes.slice(0, 3).map((node) => node.lock(key, () => section(key))))
  await cluster.slowestMs(takeTurns)
  await cluster.run(3000)
  for (let round = 0; round < 3; round++)
    expect(await cluster.slowestMs(takeTurns)).toBeLessThan(1500)
  expect(overlaps).toBe(0)
})

test('a member without TCP runs no job, and gets no lock, beside the others', async () => {
  await using cluster = await start()
  cluster.disconnect('n2', 'refused')
  const ran: string[] = []
  const calls = ['n1', 'n2'].flatMap((name) => {
    const [node, run] = [cluster.node(name), () => void ran.push(name)]
    return [node.once('report', run, { ttlMs: 3_600_000 }), node.lock('order', run)]
  })
  await cluster.complete(Promise.allSettled(calls), { withinMs: 90_000 })
  expect(ran).toEqual(['n1', 'n1'])
})

test.each([{ timeoutMs: 1000 }, { timeoutMs: 0 }, { timeoutMs: 1000, quorum: 2 }])(
  'two of three members grant a lock with %o within a second of losing the third host',
  async (options) => {
    await using cluster = await start(3)
    const lock = (key: string) => cluster.n1.lock(key, () => {}, options)
    await cluster.slowestMs(lock)
    cluster.crash('n3')
    expect(await cluster.slowestMs(lock)).toBeLessThan(1000)
  },
)

test('two of five members grant no lock in the first seconds of a partition', async () => {
  await using cluster = await start()
  cluster.partition(['n1', 'n2'])
  const calls = KEYS.map((key) => cluster.n1.lock(key, () => {}, { timeoutMs: 4000 }))
  const outcomes = await cluster.complete(Promise.allSettled(calls))
  expect(new Set(outcomes.map(({ status }) => status))).toEqual(new Set(['rejected']))
})
