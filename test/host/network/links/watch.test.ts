// A killed process is known at once, and nothing else is taken for one.

import { expect, test } from 'vitest'
import { Watch } from '../../../../src/host/network/links/watch.ts'
import {
  ManualClock,
  type SimCluster,
  type SimClusterOptions,
  simCluster,
} from '../../../../src/testing/index.ts'
import { type Run, recordedJob } from '../../coordination/rig.ts'

/** A cluster whose members watch each other, and all suspicions and failures that they report. */
async function watching(options: SimClusterOptions) {
  const cluster = await simCluster(options)
  const events: string[] = []
  for (const node of cluster.nodes) {
    node.on('member-suspect', ({ member }) => events.push(`${node.name}: ${member.name} suspect`))
    node.on('member-failed', ({ member }) => events.push(`${node.name}: ${member.name} failed`))
  }
  await cluster.run(3000)
  return Object.assign(cluster, { events })
}

const total = ({ nodes }: SimCluster, counter: string) =>
  nodes.reduce((sum, node) => sum + (node.metrics()[counter] ?? 0), 0)

test.each([2, 3, 5, 50])('%i members suspect and fail a killed one in 200 ms', async (nodes) => {
  await using cluster = await watching({ nodes })
  cluster.kill('n2')
  await cluster.run(200)
  for (const name of cluster.names) {
    const own = cluster.events.filter((event) => event.startsWith(`${name}:`))
    expect(own).toEqual([`${name}: n2 suspect`, `${name}: n2 failed`])
  }
})

test.each([3, 5, 22])(
  '%i members fail a process within a second that is killed just after it has changed its tags',
  async (nodes) => {
    for (let seed = 1; seed <= 6; seed++) {
      await using cluster = await watching({ nodes, seed, delayMs: 20 })
      for (const step of ['one', 'two']) {
        cluster
          .node('n2')
          .setTags({ step })
          .catch(() => {})
        await cluster.run(seed % 3)
      }
      cluster.kill('n2')
      await cluster.run(1000)
      expect(cluster.viewsAgree(), `seed ${seed}`).toBe(true)
    }
  },
)

test('every member names the two that were refused', async () => {
  await using cluster = await watching({ nodes: 6 })
  cluster.kill('n2')
  await cluster.run(200)
  for (const node of cluster.nodes) {
    const why = node.why('n2')
    const refused = why?.evidence.filter(({ text }) => text.includes('connection refused'))
    expect(new Set(refused?.map(({ by }) => by)).size).toBe(2)
    expect(why?.advice).toContain('the process crashed or was killed')
  }
})

test('members that are killed together with both neighbours are found too', async () => {
  await using cluster = await watching({ nodes: 10 })
  for (const name of cluster.names.slice(3)) cluster.kill(name)
  await cluster.until(() => cluster.viewsAgree(), { withinMs: 2000 })
})

test('a slow network only delays the verdict', async () => {
  await using cluster = await watching({ nodes: 5, delayMs: 60 })
  cluster.disconnect('n3', 'refused')
  cluster.kill('n2')
  await cluster.until(() => cluster.viewsAgree(), { withinMs: 1000 })
  expect(cluster.events.join()).not.toContain('n3 suspect')
})

test('an idle member keeps two connections, and dials no further ones', async () => {
  await using cluster = await watching({ nodes: 8, options: { pushPullIntervalMs: 0 } })
  await cluster.run(70_000)
  const dialled = total(cluster, 'streams_dialled_total')
  await cluster.run(200_000)
  expect(cluster.nodes.map((node) => node.metrics().links_open)).toEqual(Array(8).fill(2))
  expect(total(cluster, 'streams_dialled_total')).toBe(dialled)
})

test.each(['accepted', 'refused', 'dropped'] as const)(
  'reset connections cause no suspicion while new ones are %s, and the watch resumes',
  async (newOnes) => {
    for (const nodes of [2, 5]) {
      await using cluster = await watching({ nodes })
      cluster.disconnect('n2', newOnes)
      await cluster.run(60_000)
      expect(total(cluster, 'crash_checks_total')).toBeGreaterThan(0)
      expect(cluster.events).toEqual([])
      cluster.heal()
      await cluster.run(31_000)
      cluster.kill('n2')
      await cluster.until(() => cluster.viewsAgree(), { withinMs: 200 })
    }
  },
)

test.each([
  ['accepted', 2000],
  ['dropped', 2000],
  ['refused', 120],
] as const)(
  'a member survives a reset with new connections %s in a pause of %i ms',
  async (newOnes, ms) => {
    await using cluster = await watching({ nodes: 5 })
    cluster.freeze('n2', ms)
    cluster.disconnect('n2', newOnes)
    await cluster.run(10_000)
    expect(total(cluster, 'failures_total')).toBe(0)
  },
)

test('a member whose own connections are refused finds no witness against a paused one', async () => {
  await using cluster = await watching({ nodes: 3 })
  cluster.freeze('n2', 2000)
  cluster.disconnect('n1', 'refused')
  await cluster.run(10_000)
  expect(total(cluster, 'failures_total')).toBe(0)
})

test('a later pause behind a firewall that rejects TCP is no crash', async () => {
  await using cluster = await watching({ nodes: 5 })
  cluster.disconnect('n2', 'refused')
  await cluster.run(500)
  cluster.freeze('n2', 3000)
  await cluster.run(10_000)
  expect(total(cluster, 'failures_total')).toBe(0)
})

test.each([
  [{}, 4],
  [{ fastCrashDetection: false }, 0],
  [{ strict: true }, 0],
  [{ tcpOnly: true }, 0],
])(
  'with %o, a firewall that rejects everything for a second causes %i failures',
  async (options, count) => {
    await using cluster = await watching({ nodes: 5, options })
    // The links over which the council was founded close after a minute.
    await cluster.run(70_000)
    expect(total(cluster, 'links_open') > 0).toBe(count > 0)
    cluster.block('udp', ['n2'])
    cluster.disconnect('n2', 'refused')
    await cluster.run(1000)
    cluster.heal()
    await cluster.until(() => cluster.viewsAgree(), { withinMs: 5000 })
    expect(total(cluster, 'failures_total')).toBe(count)
  },
)

test('a lost host keeps the time of a suspicion', async () => {
  await using cluster = await watching({ nodes: 5 })
  cluster.crash('n2')
  expect(await cluster.until(() => cluster.viewsAgree())).toBeGreaterThan(4000)
})

test('a suspicion does not wait for the confirmation of a member that leaves meanwhile', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    await using cluster = await watching({ nodes: 4, seed })
    cluster.crash('n2')
    await cluster.until(() => cluster.events.length > 0)
    void cluster.node('n3').leave()
    const tookMs = await cluster.until(() => cluster.events.includes('n1: n2 failed'))
    expect(tookMs, `seed ${seed}`).toSatisfy((ms) => ms > 3500 && ms < 4500)
  }
})

test('members that leave together are not taken for crashed', async () => {
  await using cluster = await watching({ nodes: 8 })
  await cluster.complete(Promise.all(cluster.nodes.slice(2).map((node) => node.leave())))
  await cluster.run(10_000)
  expect(cluster.events).toEqual([])
})

test('keys and leases of a killed member are free with the verdict', async () => {
  await using cluster = await watching({ nodes: 5 })
  const { owners, state } = cluster.node('n1')
  await cluster.complete(cluster.node('n2').state.map('rooms').set('a', 1, { lease: true }))
  await cluster.run(1000)
  const held = () => [owners('a', 5).includes('n2'), state.map('rooms').has('a')]
  expect(held()).toEqual([true, true])
  cluster.kill('n2')
  await cluster.run(200)
  expect(held()).toEqual([false, false])
})

test.each([
  [undefined, 0, 400],
  ['majority', 0, 400],
] as const)(
  'a singleton with quorum %s moves %i to %i ms after a kill',
  async (quorum, minMs, withinMs) => {
    await using cluster = await watching({ nodes: 5 })
    const runs: Run[] = []
    for (const { name, singleton } of cluster.nodes) {
      singleton('poller', recordedJob(cluster, runs, name), { quorum })
    }
    await cluster.run(5200)
    cluster.kill(runs[0]?.name ?? '')
    expect(await cluster.until(() => runs.length === 2, { withinMs })).toBeGreaterThan(minMs)
  },
)

test('a large cluster is watched a second after its last change', () => {
  const clock = new ManualClock()
  const machine = { size: 2, watched: () => ['b'], patienceMs: () => 0 }
  const watch = new Watch({ clock, machine, connect: () => true, onLinkLost() {} })
  watch.membersChanged()
  machine.size = 1000
  clock.run(900)
  expect(watch.has('b')).toBe(false)
  clock.run(100)
  expect(watch.has('b')).toBe(true)
})

test('a busy node dials no neighbours between two batches of joins', () => {
  const clock = new ManualClock()
  const machine = { size: 500, watched: () => ['b'], patienceMs: () => 3000 }
  const watch = new Watch({ clock, machine, connect: () => true, onLinkLost() {} })
  for (let batch = 0; batch < 3; batch++) {
    watch.membersChanged()
    clock.run(3000)
  }
  expect(watch.has('b')).toBe(false)
  clock.run(1000)
  expect(watch.has('b')).toBe(true)
})
