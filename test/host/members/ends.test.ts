// Tests that members see an early leave as a leave, and a quick restart as an update.

import { expect, onTestFinished, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'
import { FixedSeeds } from './fixed-seeds.ts'

async function watched(options = {}, nodes = 3) {
  const cluster = await simCluster({
    nodes,
    seed: 1,
    delayMs: 1,
    options: { logger: false, ...options },
  })
  onTestFinished(() => cluster.close())
  await cluster.run(3000)
  const events: string[] = []
  for (const node of cluster.nodes)
    for (const kind of ['update', 'failed', 'leave'] as const)
      node.on(`member-${kind}`, ({ member }) => events.push(`${node.name}: ${kind} ${member.name}`))
  return { cluster, events }
}

test.each([{}, { tcpOnly: true }, { application: 'serf' }])(
  'a leave at any moment of the join is no failure, with %j',
  async (options) => {
    const { cluster, events } = await watched(options)
    for (let lifeMs = 0; lifeMs < 10; lifeMs++) {
      const node = cluster.start(`after-${lifeMs}`)
      cluster.after(lifeMs, () => node.leave())
      await cluster.run(6000)
    }
    await cluster.run(20_000)
    expect(events.filter((text) => text.includes('failed'))).toEqual([])
    expect(cluster.viewsAgree()).toBe(true)
  },
)

test('a blocked seed learns of the leave behind the join, and does not hold it up', async () => {
  const { cluster, events } = await watched({}, 1)
  cluster.freeze('n1', 4000)
  const [node, startMs] = [cluster.start('new'), cluster.nowMs]
  await cluster.run(50)
  await cluster.complete(node.leave())
  expect(cluster.nowMs - startMs).toBeLessThan(1000)
  await cluster.run(30_000)
  expect(events).toEqual(['n1: leave new'])
})

test('leave takes the name of a signal, but no other text', async () => {
  const { cluster, events } = await watched({}, 2)
  const { leave } = cluster.node('n2')
  await expect(Reflect.apply(leave, process, ['5s'])).rejects.toThrow('5s')
  // This also checks the type.
  process.off('SIGTERM', leave)
  await cluster.complete(Reflect.apply(leave, process, ['SIGTERM', 15]))
  await cluster.run(100)
  expect(events).toContain('n1: leave n2')
})

test.each([{}, { tcpOnly: true }, { meta: Uint8Array.of(1) }])(
  'each member gets one update for each quick restart, with %j',
  async (options) => {
    const { cluster, events } = await watched(options, 4)
    for (let round = 0; round < 3; round++) {
      for (const name of ['n3', 'n4']) cluster.crash(name)
      for (const name of ['n3', 'n4']) cluster.start(name)
      await cluster.run(5000)
      expect(events.splice(0).sort()).toEqual([
        'n1: update n3',
        'n1: update n4',
        'n2: update n3',
        'n2: update n4',
      ])
    }
  },
)

test('a first start is no update', async () => {
  const { cluster, events } = await watched()
  for (const name of ['a', 'b', 'c']) cluster.start(name).onRequest('price', () => '4')
  await cluster.run(5000)
  expect(events).toEqual([])
})

test('a leave is no failure if most members have not learned of the join yet', async () => {
  const { cluster, events } = await watched({ retransmitMult: 1 }, 12)
  for (let round = 0; round < 6; round++) {
    const node = cluster.start(`job-${round}`)
    cluster.after(3, () => node.leave())
    await cluster.run(1000)
  }
  await cluster.run(10_000)
  expect(events.filter((text) => text.includes('failed'))).toEqual([])
  expect(cluster.viewsAgree()).toBe(true)
})

test.each([1, 2, 3])(
  'a namesake that leaves after %i ms does not end the holder of the name',
  async (lifeMs) => {
    const cluster = new FixedSeeds(['seed'])
    const [seed] = await cluster.form(1)
    let leaves = 0
    seed?.on('member-leave', () => leaves++)
    const namesake = cluster.start('n1', { isMoved: true })
    cluster.time.after(lifeMs, () => void namesake.leave())
    await cluster.time.run(3000)
    expect(leaves).toBe(0)
  },
)
