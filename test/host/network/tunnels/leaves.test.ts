// Workers that only dial out are leaves: members that reach them judge them, and nothing depends on them.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'
import { loggerInto } from '../../fake-node.ts'

type Options = Parameters<SimCluster['start']>[1]

const WORKERS = Array.from({ length: 20 }, (_, at) => `worker${at}`)
const FEW = WORKERS.slice(0, 4)

function startWorker(cluster: SimCluster, name: string, options: Options = {}) {
  const worker = cluster.start(name, { outboundOnly: true, ...options })
  cluster.blockInbound([name])
  return worker
}

async function withWorkers(servers: number, names: readonly string[]) {
  const cluster = await simCluster({ nodes: servers })
  for (const name of names) startWorker(cluster, name)
  await cluster.run(3000)
  return cluster
}

function namesIn(cluster: SimCluster, event: 'member-suspect' | 'member-failed') {
  const names: string[] = []
  for (const node of cluster.nodes) node.on(event, ({ member }) => names.push(member.name))
  return names
}

const total = (cluster: SimCluster, metric: string, names = cluster.names) =>
  names.reduce((sum, name) => sum + (cluster.node(name).metrics()[metric] ?? 0), 0)

test.each([
  ['a small event', 'x'],
  ['a large event', 'x'.repeat(5000)],
])('%s reaches twenty workers at once, and none passes it on', async (_, payload) => {
  await using cluster = await withWorkers(2, WORKERS)
  let heard = 0
  for (const node of cluster.nodes) node.on('user', () => heard++)
  await cluster.node('worker0').broadcast('e', payload)
  await cluster.run(50)
  expect(heard).toBe(22)
  expect(total(cluster, 'user_copies_sent_total', WORKERS.slice(1))).toBe(0)
})

test('workers neither dial nor accuse each other, also when a server is lost', async () => {
  await using cluster = await withWorkers(2, FEW)
  const suspected = namesIn(cluster, 'member-suspect')
  const dials = total(cluster, 'streams_dialled_total', FEW)
  await cluster.run(10_000)
  expect(total(cluster, 'streams_dialled_total', FEW)).toBe(dials)
  cluster.crash('n2')
  await cluster.run(15_000)
  expect(new Set(suspected)).toEqual(new Set(['n2']))
  expect(total(cluster, 'relays_total', FEW)).toBe(0)
})

test.each([
  ['kill', 8000],
  ['crash', 12_000],
] as const)('all learn of a %s of most workers within %i ms', async (end, withinMs) => {
  await using cluster = await withWorkers(1, WORKERS)
  const failed = namesIn(cluster, 'member-failed')
  for (const name of WORKERS.slice(2)) cluster[end](name)
  await cluster.run(withinMs)
  expect(failed).toHaveLength(3 * 18)
})

test('a worker that is cut off fails the other workers too, and returns', async () => {
  await using cluster = await withWorkers(1, FEW.slice(0, 2))
  cluster.partition(['worker0'])
  await cluster.run(60_000)
  expect(cluster.node('worker0').members({ status: 'failed' })).toHaveLength(2)
  cluster.heal()
  await cluster.until(() => cluster.viewsAgree(), { withinMs: 30_000 })
})

test('a gateway that forgets all connections fails no member, and requests continue', async () => {
  await using cluster = await withWorkers(2, FEW)
  const failed = namesIn(cluster, 'member-failed')
  for (const node of cluster.nodes) node.onRequest('r', () => '')
  const ask = () =>
    Promise.all([
      cluster.node('n1').request('worker0', 'r', ''),
      cluster.node('worker1').request('n2', 'r', ''),
    ])
  await cluster.complete(ask())
  for (let failover = 0; failover < 3; failover++) {
    for (const name of FEW) cluster.forgetConnections(name)
    await cluster.complete(ask(), { withinMs: 3500 })
    await cluster.run(8300)
  }
  expect(failed).toEqual([])
})

test('a paused server keeps the connections of a worker', async () => {
  const lines: string[] = []
  await using cluster = await simCluster({ nodes: 1 })
  startWorker(cluster, 'worker', { logger: loggerInto(lines) })
  await cluster.run(2000)
  cluster.freeze('n1', 3500)
  await cluster.run(6000)
  expect(lines.join()).not.toContain('replaced')
  expect(total(cluster, 'tunnels_open')).toBe(2)
})

test('a request waits for the next tunnel of a worker', async () => {
  await using cluster = await withWorkers(1, ['worker'])
  cluster.node('worker').onRequest('r', () => 'here')
  cluster.disconnect('worker')
  await cluster.run(5)
  const asked = cluster.node('n1').request('worker', 'r', '')
  expect((await cluster.complete(asked, { withinMs: 1100 })).text).toBe('here')
})

test.each([100, 3200])(
  'a connection without the key after %i ms does not end the outbound mode',
  async (atMs) => {
    const keyring = [new Uint8Array(16).fill(1)]
    await using cluster = await simCluster({ nodes: 1, options: { keyring } })
    const worker = startWorker(cluster, 'worker', { keyring, outboundOnly: false })
    await cluster.run(atMs)
    cluster.heal()
    cluster
      .start('check', { keyring: [] })
      .join([worker.address])
      .catch(() => {})
    await cluster.run(20)
    cluster.kill('check')
    cluster.blockInbound(['worker'])
    await cluster.run(10_000)
    expect(worker.metrics().outbound_only).toBe(1)
  },
)

test('workers that start together all notice within 3 s that they accept no connections', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  for (const name of WORKERS.slice(0, 10)) startWorker(cluster, name, { outboundOnly: false })
  await cluster.run(3000)
  expect(total(cluster, 'outbound_only')).toBe(10)
})

test('tags of 512 bytes still work, with a warning', async () => {
  const lines: string[] = []
  await using cluster = await simCluster({ nodes: 1 })
  startWorker(cluster, 'worker', { tags: { t: 'x'.repeat(500) }, logger: loggerInto(lines) })
  await cluster.run(3000)
  expect(cluster.viewsAgree()).toBe(true)
  expect(lines).toContainEqual(expect.stringContaining('shorten them by one byte'))
})

test('a worker answers a ping that was sent before its tunnel opened', async () => {
  await using cluster = await simCluster({ nodes: 1, delayMs: 20 })
  const server = cluster.node('n1')
  const pinging = new Promise((resolve) =>
    server.on('member-join', ({ member }) => {
      if (member.name === 'worker') resolve(server.ping('worker'))
    }),
  )
  startWorker(cluster, 'worker')
  cluster.block('udp', ['worker'])
  expect(await cluster.complete(pinging)).toMatchObject({ protocol: 'tcp' })
})

test('all workers learn within a second that most servers were killed', async () => {
  await using cluster = await withWorkers(10, WORKERS)
  const failed = namesIn(cluster, 'member-failed')
  for (let n = 3; n <= 10; n++) cluster.kill(`n${n}`)
  await cluster.run(1000)
  expect(failed).toHaveLength(8 * 22)
})
