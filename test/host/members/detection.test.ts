// Failure detection among busy processes, shared hosts, firewalls, and failures in groups.

import { expect, test } from 'vitest'
import { type SimClusterOptions, simCluster } from '../../../src/testing/index.ts'

/** A settled cluster, and the failures that its members report. */
async function reporting(options: SimClusterOptions) {
  const cluster = await simCluster(options)
  const failures: { by: string; of: string; atMs: number }[] = []
  for (const { name: by, on } of cluster.nodes) {
    on('member-failed', ({ member }) => failures.push({ by, of: member.name, atMs: cluster.nowMs }))
  }
  await cluster.run(3000)
  const reports = (count: number, withinMs: number) =>
    cluster.until(() => failures.length >= count, { withinMs })
  return Object.assign(cluster, { failures, reports })
}

/** Members whose first letter names their host. */
const onHosts = (names: string): SimClusterOptions => ({
  nodes: names.split(' '),
  options: (name) => ({ host: name.slice(0, 1) }),
})

test.each([
  { kind: 'busy', turnMs: 200, delayMs: 1 },
  { kind: 'distant', turnMs: 0, delayMs: 100 },
])('nine $kind members find seven lost hosts within 11 s', async ({ turnMs, delayMs }) => {
  await using cluster = await reporting({ nodes: 16, delayMs })
  for (const { name } of cluster.nodes) cluster.busy(name, turnMs)
  const lost = cluster.nodes.slice(9).map(({ name }) => name)
  for (const name of lost) cluster.crash(name)
  await cluster.run(11_000)
  expect(cluster.failures).toHaveLength(9 * 7)
  expect(new Set(cluster.failures.map(({ of }) => of))).toEqual(new Set(lost))
})

test.each([
  [100, 10_000],
  [400, 20_000],
  [2500, 60_000],
])('members with turns of %i ms find a lost host within %i ms', async (turnMs, withinMs) => {
  await using cluster = await reporting({ nodes: 3 })
  const busy = cluster.nodes.slice(0, 2)
  const work = async (forMs: number) => {
    for (let ms = 0; ms < forMs; ms += 100) {
      for (const node of busy) void node.state.counter('visits').add()
      await cluster.run(100)
    }
  }
  for (const { name } of busy) cluster.busy(name, turnMs)
  await work(3000)
  cluster.crash('n3')
  await work(withinMs)
  expect(cluster.failures.filter(({ of }) => of === 'n3')).toHaveLength(2)
  if (turnMs < 1000) expect(cluster.failures).toHaveLength(2)
})

test.each([
  [10, 1000],
  [18, 1000],
  [19, 10_000],
])('all survivors know of %i kills among 20 within %i ms', async (killed, withinMs) => {
  for (const seed of [1, 2]) {
    await using cluster = await reporting({ nodes: 20, seed })
    for (const name of cluster.names.slice(-killed)) cluster.kill(name)
    await cluster.reports(killed * (20 - killed), withinMs)
  }
})

test.each([
  ['kill', 3000, 2000],
  ['crash', 15_000, 7000],
  ['kill', 70_000, 2000],
  ['crash', 70_000, 12_000],
] as const)(
  'a member that misses a %s during %i ms knows of it %i ms later',
  async (fault, awayMs, withinMs) => {
    await using cluster = await reporting({ nodes: 8 })
    cluster.freeze('n1', awayMs)
    cluster.partition(['n1'], { healMs: awayMs })
    cluster[fault]('n5')
    await cluster.run(awayMs + withinMs)
    expect(cluster.failures.filter(({ by }) => by === 'n1').map(({ of }) => of)).toEqual(['n5'])
  },
)

test('a healing partition fails no living member', async () => {
  await using cluster = await reporting({ nodes: 10 })
  cluster.partition(cluster.names.slice(5))
  await cluster.reports(50, 60_000)
  cluster.heal()
  await cluster.run(60_000)
  expect([cluster.viewsAgree(), cluster.failures.length]).toEqual([true, 50])
})

test.each(['x1 x2 x3 x4', 'w1 x1 y1 z1'])(
  'the members %s fail no others at members that still reach them',
  async (rejected) => {
    const main = 'm1 m2 m3 m4 m5 m6'
    await using cluster = await reporting(onHosts(`s1 ${main} ${rejected}`))
    cluster.reject(main.split(' '), rejected.split(' '))
    await cluster.run(30_000)
    const isHealthy = (name: string) => !rejected.includes(name)
    expect(cluster.failures.filter(({ by, of }) => isHealthy(by) && isHealthy(of))).toEqual([])
  },
)

test('a host that all others reject for a second takes none of them for crashed', async () => {
  await using cluster = await reporting(onHosts('a1 b1 x1 x2 x3'))
  cluster.reject(['a1', 'b1'], ['x1', 'x2', 'x3'])
  await cluster.run(1000)
  expect(cluster.failures.filter(({ by }) => by.startsWith('x'))).toEqual([])
})

test.each([
  ['a1 a2 a3 a4', 1, 200],
  ['a1 a2 a3 a4', 3, 1000],
  ['a1 a2 a3 b1', 1, 200],
  ['a1 a2 b1 b2', 1, 200],
  ['a1 a2 a3 b1 b2 b3', 3, 1000],
])('among %s, a kill of the last %i is known within %i ms', async (names, killed, withinMs) => {
  await using cluster = await reporting(onHosts(names))
  for (const name of cluster.names.slice(-killed)) cluster.kill(name)
  await cluster.reports(killed * cluster.names.length, withinMs)
})

test('the log has one line for a kill, and calls a restart a restart', async () => {
  const lines: string[] = []
  const write = (_: unknown, line: string) => void lines.push(line)
  const logger = { debug() {}, info: write, warn: write, error: write }
  await using cluster = await reporting({ nodes: 2, options: { logger } })
  cluster.kill('n2')
  await cluster.run(1000)
  await cluster.start('n2')
  await cluster.run(1000)
  expect(lines.filter((line) => line !== 'member-join')).toEqual([
    expect.stringMatching(/^n2 is FAILED .* its process has ended$/),
    expect.stringMatching(/^rejoined after a restart/),
  ])
})

test('when 9 of 13 hosts are lost, the survivors learn of each within three seconds of the first', async () => {
  for (const seed of [1, 2, 3, 4]) {
    await using cluster = await reporting({ nodes: 13, seed })
    for (const name of cluster.names.slice(4)) cluster.crash(name)
    await cluster.reports(36, 120_000)
    const firstMs = (name: string) => cluster.failures.find(({ of }) => of === name)?.atMs ?? 0
    expect(cluster.failures.filter(({ of, atMs }) => atMs > firstMs(of) + 3000)).toEqual([])
  }
})
