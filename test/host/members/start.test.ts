// Tests the start of a node as `createNode` makes it: it ends with the shared values, or with the cause.

import { expect, test } from 'vitest'
import type { Node } from '../../../src/index.ts'
import { type SimClusterOptions, simCluster } from '../../../src/testing/index.ts'
import { durationOf, QUIET } from './starts.ts'

const ADMINS = ['ann', 'bob', 'cem']

async function withAdmins(options: Partial<SimClusterOptions> = {}) {
  const cluster = await simCluster({ nodes: 3, options: QUIET, ...options })
  await cluster.complete(adminsOf(cluster.node('n1')).set('admins', ADMINS, { acks: 'all' }))
  await cluster.run(6000)
  return cluster
}

const adminsOf = (node: Node) => node.state.map<string[]>('config')

test.each([
  ['default options', {}, {}],
  ['300 ms between the members', { delayMs: 300 }, {}],
  ['a loss of 20 %', { loss: 0.2 }, {}],
  ['no UDP', {}, { tcpOnly: true }],
  ['only outbound connections', {}, { outboundOnly: true }],
])('with %s, a new process reads the values at once', async (_, network, options) => {
  await using cluster = await withAdmins(network)
  const node = await cluster.add('new', { ...QUIET, ...options })
  expect(adminsOf(node).get('admins')).toEqual(ADMINS)
})

test.each([
  ['blocks for 20 s', (cluster: Cluster) => cluster.freeze('new', 20_000)],
  ['has turns of 1 s', (cluster: Cluster) => cluster.busy('new', 1000)],
  ['is cut off for 30 s', (cluster: Cluster) => cluster.partition(['new'], { healMs: 30_000 })],
])('a process that %s during its start gets the values', async (_, hinder) => {
  await using cluster = await withAdmins()
  cluster.after(0.1, () => hinder(cluster))
  expect(adminsOf(await cluster.add('new')).get('admins')).toEqual(ADMINS)
})

type Cluster = Awaited<ReturnType<typeof withAdmins>>

test.each(['freeze', 'crash'] as const)(
  'a %s of one member delays a start by 1.5 s at most',
  async (end) => {
    await using cluster = await withAdmins()
    cluster[end]('n2', 60_000)
    expect(await durationOf(cluster, cluster.start('new').ready())).toBeLessThan(1500)
  },
)

test('a node that acts as plain memberlist waits for no values', async () => {
  await using cluster = await withAdmins()
  const node = cluster.start('new', { ...QUIET, strict: true })
  expect(await durationOf(cluster, node.ready())).toBeLessThan(100)
})

test('a start beside a blocked seed rejects with the cause despite aloneAfterMs, and ends the node', async () => {
  await using cluster = await withAdmins({ nodes: 1 })
  cluster.freeze('n1', 1_000_000)
  await expect(cluster.add('new', { ...QUIET, aloneAfterMs: 5000 })).rejects.toMatchObject({
    code: 'HEARSAY_TIMEOUT',
    message: expect.stringMatching(
      /^createNode: not ready within 95000 ms.*accepts connections but.*waitUntilReady: false/,
    ),
  })
  expect(cluster.names).toEqual(['n1'])
})

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'a start waits for the values of its only member, which blocks right after the join: seed %i',
  async (seed) => {
    await using cluster = await withAdmins({ nodes: 1, seed, delayMs: 30 })
    const node = cluster.start('new')
    const stop = node.on('member-join', ({ member }) => {
      if (member.name !== 'n1') return
      stop()
      cluster.freeze('n1', 15_000)
    })
    await cluster.complete(node.ready({ timeoutMs: 60_000 }))
    expect(adminsOf(node).get('admins')).toEqual(ADMINS)
  },
)

test('an aborted start rejects with the reason, and ends the node', async () => {
  await using cluster = await withAdmins({ nodes: 1 })
  const abort = new AbortController()
  cluster.freeze('n1', 60_000)
  cluster.after(2000, () => abort.abort(new Error('SIGTERM')))
  await expect(cluster.add('new', { ...QUIET, signal: abort.signal })).rejects.toThrow('SIGTERM')
  expect(cluster.names).toEqual(['n1'])
})

test.each<[string, (node: Node) => unknown]>([
  ['get', (node) => adminsOf(node).get('admins')],
  ['has', (node) => adminsOf(node).has('admins')],
  ['keys', (node) => adminsOf(node).keys()],
  ['entries', (node) => adminsOf(node).entries()],
  ['a counter', (node) => node.state.counter('visits').value],
  ['a set', (node) => node.state.set('banned').has('eve')],
  ['a flag', (node) => node.state.flag('migrated').isRaised],
  ['keys of a member', (node) => node.state.of('n1').keys()],
  ['query', (node) => node.state.query()],
  ['presence', (node) => node.presence('lobby').list()],
  ['owner', (node) => node.owner('user:42')],
])('%s throws until the node is ready, also if it ends before', async (_, read) => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const [node, ended] = [cluster.start('new'), cluster.start('ended')]
  void ended.close()
  const notReady = expect.objectContaining({ code: 'HEARSAY_NOT_READY' })
  expect(() => read(node)).toThrow(notReady)
  await cluster.complete(node.ready())
  expect(() => read(node)).not.toThrow()
  expect(() => read(ended)).toThrow(notReady)
})

test('a watch and a room from before the join get the values', async () => {
  await using cluster = await withAdmins()
  cluster.node('n1').presence('lobby').track('ann')
  await cluster.run(1000)
  const node = cluster.start('new')
  const [first, lobby] = [adminsOf(node).watch({ initial: true }).next(), node.presence('lobby')]
  expect(await cluster.complete(node.ready().then(() => lobby.size))).toBe(1)
  expect((await first).value).toMatchObject({ key: 'admins', value: ADMINS })
})

test('a listener from right after the start gets one join for each other member', async () => {
  await using cluster = await withAdmins()
  const [early, late]: [string[], string[]] = [[], []]
  const node = await cluster.add('new')
  node.on('member-join', ({ member }) => early.push(member.name))
  void node.ready().then(() => node.on('member-join', ({ member }) => late.push(member.name)))
  await cluster.run(5000)
  expect([early.toSorted(), late]).toEqual([['n1', 'n2', 'n3'], []])
})

test('a job from before the join reads the values', async () => {
  await using cluster = await withAdmins()
  const node = cluster.start('new')
  const job = node.lock('report', () => adminsOf(node).get('admins'))
  expect(await cluster.complete(job)).toEqual(ADMINS)
})

test('a member that is cut off does not call that normal', async () => {
  const lines: string[] = []
  const warn = (_: object, text: string) => void lines.push(text)
  await using cluster = await simCluster({ nodes: 1 })
  await cluster.add('new', { logger: { debug() {}, info() {}, warn, error: warn } })
  cluster.partition(['new'])
  await cluster.run(120_000)
  expect(lines.join()).toContain('no other member answers any more')
  expect(lines.join()).not.toContain('normal for the first member')
})
