// The council among whole nodes: who gets a seat, which side of a partition goes on, and what ends a stall.

import { describe, expect, test } from 'vitest'
import type { SimCluster, SimClusterOptions } from '../../../src/testing/index.ts'
import { type Run, recordedJob, seatsOf, settled } from './rig.ts'

const options = { logger: false } as const
const quiet = (more: SimClusterOptions) => settled({ options, ...more })
const lockAt = (cluster: SimCluster, name: string, timeoutMs = 2000) =>
  cluster.complete(
    cluster
      .node(name)
      .lock(`of ${name}`, () => 'ran', { timeoutMs })
      .catch(({ message }) => message),
    { withinMs: timeoutMs + 5000 },
  )

function leadEverywhere(cluster: SimCluster) {
  const runs: Run[] = []
  for (const { singleton, name } of cluster.nodes)
    singleton('leader', recordedJob(cluster, runs, name))
  const isRunning = ({ name, signal }: Run) => cluster.names.includes(name) && !signal.aborted
  return () => runs.filter(isRunning).map(({ name }) => name)
}

describe('the seats', () => {
  test('go to five of the members that start together', async () => {
    await using cluster = await quiet({ nodes: 8 })
    expect(await seatsOf(cluster)).toHaveLength(5)
  })

  test('go to a later member only after a minute, unless one is vacated', async () => {
    await using cluster = await quiet({ nodes: 2 })
    await cluster.run(20_000)
    for (const name of ['late', 'later']) cluster.start(name)
    await cluster.run(5000)
    expect(await seatsOf(cluster)).toEqual(['n1', 'n2'])
    cluster.kill('n1')
    await cluster.run(2000)
    expect(await seatsOf(cluster)).toEqual(['n2', expect.stringMatching(/^late/)])
    await cluster.run(56_000)
    expect(await seatsOf(cluster)).toHaveLength(3)
  })

  test('return at once to a young process that has restarted, or was paused', async () => {
    await using cluster = await quiet({ nodes: 3 })
    await cluster.run(20_000)
    cluster.kill('n3')
    await cluster.run(3000)
    cluster.start('n3')
    await cluster.run(1000)
    expect(await seatsOf(cluster)).toHaveLength(3)
    cluster.freeze('n3', 12_000)
    await cluster.run(20_000)
    expect(await seatsOf(cluster)).toHaveLength(3)
  })

  test('spread so that the loss of the fullest of three hosts stops nothing', async () => {
    const nodes = ['a1', 'a2', 'a3', 'a4', 'a5', 'b1', 'c1']
    await using cluster = await settled({
      nodes,
      options: (name) => ({ host: name[0], ...options }),
    })
    cluster.crash('a1')
    expect(await lockAt(cluster, 'b1')).toBe('ran')
  })

  test('pass to a newcomer in leave(), with the finished keys', async () => {
    await using cluster = await quiet({ nodes: 1 })
    await cluster.complete(cluster.node('n1').claim('sale', { ttlMs: 3_600_000 }))
    await cluster.run(20_000)
    const next = cluster.start('next')
    await cluster.complete(next.ready())
    await cluster.complete(cluster.node('n1').leave())
    expect(await cluster.complete(next.claim('sale', { ttlMs: 30_000 }), { withinMs: 100 })).toBe(
      false,
    )
  })

  test('hold up no leave of all members, also if the last ones have lost their quorum', async () => {
    for (let seed = 1; seed <= 6; seed++) {
      await using cluster = await quiet({ nodes: 4, seed })
      await cluster.complete(cluster.node('n1').claim('sale', { ttlMs: 60_000 }))
      await cluster.run(1000)
      for (const name of ['n1', 'n2']) cluster.busy(name, 30)
      const startMs = cluster.nowMs
      await cluster.complete(Promise.all(cluster.nodes.map((node) => node.leave())))
      expect(cluster.nowMs - startMs).toBeLessThan(1500)
    }
  })

  test('carry more keys than fit into one message through the replacement of all members', async () => {
    await using cluster = await quiet({ nodes: 3 })
    const keys = Array.from({ length: 4500 }, (_, at) => `order ${at}`)
    const claimAll = async (name: string) => {
      const claims = keys.map((key) => cluster.node(name).claim(key, { ttlMs: 3_600_000 }))
      return new Set(await cluster.complete(Promise.all(claims)))
    }
    expect(await claimAll('n1')).toEqual(new Set([true]))
    for (const name of cluster.names) {
      await cluster.complete(cluster.start(`new-${name}`).ready())
      cluster.kill(name)
      await cluster.run(2000)
    }
    expect(await claimAll('new-n3')).toEqual(new Set([false]))
  })
})

describe.each(['name', 'fixed'] as const)('with seeds of the kind %s', (seeds) => {
  test('only the larger side of a partition leads, and the other names the cause', async () => {
    await using cluster = await quiet({ nodes: 3, seeds })
    const leaders = leadEverywhere(cluster)
    await cluster.run(1000)
    const [cutOff = ''] = leaders()
    cluster.partition([cutOff])
    for (let step = 0; step < 800; step++) {
      await cluster.run(250)
      expect(leaders().length).toBeLessThan(2)
    }
    expect(leaders()).toEqual([expect.not.stringMatching(cutOff)])
    expect(await lockAt(cluster, cutOff)).toMatch(/fell silent.*partition.*only if you have seen/)
    await expect(
      cluster.complete(
        cluster.node(cutOff).once('job', () => {}, { ttlMs: 3_600_000, timeoutMs: 3000 }),
      ),
    ).rejects.toMatchObject({ code: 'HEARSAY_NO_QUORUM' })
    cluster.heal()
    expect(await lockAt(cluster, cutOff, 40_000)).toBe('ran')
  })

  test('work goes on within a second after each kill, down to one process', async () => {
    await using cluster = await quiet({ nodes: 4, seeds })
    for (const name of ['n1', 'n2', 'n3']) {
      cluster.kill(name)
      expect(await lockAt(cluster, 'n4', 1000)).toBe('ran')
    }
  })

  test('a blocked member of three delays no lock', async () => {
    await using cluster = await quiet({ nodes: 3, seeds })
    cluster.freeze('n1', 3000)
    const locks = [...'abcdefgh'].map((key) => cluster.node('n2').lock(key, () => {}))
    await cluster.complete(Promise.all(locks), { withinMs: 50 })
  })
})

describe('after the loss of two of three hosts', () => {
  test('a name settles it within two minutes, but not before the leases have ended', async () => {
    await using cluster = await quiet({ nodes: 3 })
    for (const name of ['n1', 'n2']) cluster.crash(name)
    expect(await lockAt(cluster, 'n3', 90_000)).toContain('after join stops listing it')
    expect(await lockAt(cluster, 'n3', 30_000)).toBe('ran')
  })

  test('fixed seeds wait for the removal of both', async () => {
    await using cluster = await quiet({ nodes: 3, seeds: 'fixed' })
    for (const name of ['n1', 'n2']) cluster.crash(name)
    expect(await lockAt(cluster, 'n3', 200_000)).toMatch(/hearsay remove (n1 n2|n2 n1)/)
    await cluster.complete(cluster.node('n3').remove('n1'))
    expect(await lockAt(cluster, 'n3', 5000)).toContain('hearsay remove n2')
    await cluster.complete(cluster.node('n3').remove('n2'))
    expect(await lockAt(cluster, 'n3', 3000)).toBe('ran')
  })
})

test('with fixed seeds, the removal of a lost seat works although its name has returned at another address', async () => {
  await using cluster = await quiet({ nodes: 2, seeds: 'fixed' })
  cluster.crash('n1')
  await cluster.run(20_000)
  cluster.start('n1', undefined, { newAddress: true })
  expect(await lockAt(cluster, 'n2', 60_000)).toContain('n1 (at 10.0.0.1:7946) fell silent')
  expect(await lockAt(cluster, 'n1', 10_000)).toContain('because an earlier process named n1 (at')
  await cluster.complete(cluster.node('n2').remove('n1'))
  expect(await lockAt(cluster, 'n1', 5000)).toBe('ran')
})

test('an allowed split brain ends with one leader, and keeps the finished keys of both sides', async () => {
  await using cluster = await quiet({ nodes: 4, splitBrain: 'allow' })
  const leaders = leadEverywhere(cluster)
  const claim = (name: string, key: string) =>
    cluster.complete(cluster.node(name).claim(key, { ttlMs: 3_600_000 }))
  cluster.partition(['n1', 'n2'])
  await cluster.run(45_000)
  expect([await claim('n1', 'left'), await claim('n3', 'right'), leaders().length]).toEqual([
    true,
    true,
    2,
  ])
  cluster.heal()
  await cluster.until(() => cluster.viewsAgree())
  await cluster.run(11_000)
  expect([await claim('n4', 'left'), await claim('n2', 'right'), leaders().length]).toEqual([
    false,
    false,
    1,
  ])
})

test('fencing tokens grow through wrong clocks, a deployment and a partition', async () => {
  await using cluster = await quiet({ nodes: 3 })
  const tokens: number[] = []
  const takeTurns = async (names = cluster.names) => {
    for (const name of names) {
      const node = cluster.node(name)
      const held = await cluster.complete(node.acquire('k'))
      tokens.push(held.token)
      await held.release()
      await cluster.complete(node.lock('k', ({ token }) => tokens.push(token)))
    }
  }
  cluster.skewClock('n1', 120_000)
  await takeTurns()
  for (const name of cluster.names) {
    await cluster.complete(cluster.start(`new-${name}`).ready())
    await cluster.complete(cluster.node(name).leave())
  }
  await takeTurns()
  cluster.partition(['new-n1'])
  await takeTurns(['new-n3', 'new-n2'])
  cluster.heal()
  await takeTurns()
  expect(tokens.every(Number.isSafeInteger)).toBe(true)
  expect(tokens).toEqual([...new Set(tokens)].sort((one, other) => one - other))
})

test('a claim that a partition interrupts after its vote is refused, and leaves its key free', async () => {
  await using cluster = await quiet({ nodes: 3, delayMs: 20 })
  const outcomes = Array.from({ length: 40 }, async (_, at) => {
    await new Promise<void>((done) => cluster.after(5 * at, done))
    return await cluster
      .node('n3')
      .claim(`k${at}`, { ttlMs: 3_600_000 })
      .catch(() => 'refused')
  })
  await cluster.run(200)
  cluster.partition(['n3'], { healMs: 20_000 })
  const first = await cluster.complete(Promise.all(outcomes))
  await cluster.run(60_000)
  const refused = first.flatMap((outcome, at) => (outcome === 'refused' ? `k${at}` : []))
  const again = await cluster.complete(
    Promise.all(refused.map((key) => cluster.node('n3').claim(key, { ttlMs: 30_000 }))),
  )
  expect(new Set(again)).toEqual(new Set([true]))
})

test('a first seat that was paused while the other took over grants nothing when it resumes', async () => {
  await using cluster = await quiet({ nodes: 2 })
  const [paused = '', other = ''] = await seatsOf(cluster)
  cluster.freeze(paused, 40_000)
  await cluster.run(39_000)
  cluster.partition([other])
  await cluster.run(1000)
  expect(await lockAt(cluster, paused)).not.toBe('ran')
  cluster.heal()
  expect(await lockAt(cluster, paused, 40_000)).toBe('ran')
})

test('a newcomer that cannot found a council ends a short call after the usual 2 s of a start', async () => {
  await using cluster = await quiet({ nodes: 2 })
  cluster.crash('n1')
  cluster.kill('n2')
  await cluster.run(300)
  await cluster.add('n2')
  const fromMs = cluster.nowMs
  expect(await lockAt(cluster, 'n2', 10)).toContain('could not begin')
  expect(cluster.nowMs - fromMs).toBeLessThanOrEqual(2100)
})

test('a host that returns has its seat again when it is ready', async () => {
  await using cluster = await quiet({ nodes: 3 })
  await cluster.complete(cluster.node('n3').leave())
  await cluster.run(90_000)
  await cluster.add('n3')
  await cluster.run(500)
  expect(await seatsOf(cluster)).toContain('n3')
})

test('no zone of three has half of the seats', async () => {
  await using cluster = await quiet({ nodes: 7 })
  const zones = ['a', 'a', 'a', 'a', 'a', 'b', 'c']
  for (const [at, node] of cluster.nodes.entries()) void node.setTags({ zone: zones[at] as string })
  await cluster.run(5000)
  for (const name of cluster.names.slice(0, 5)) cluster.crash(name)
  expect([await lockAt(cluster, 'n6'), await lockAt(cluster, 'n7')]).toEqual(['ran', 'ran'])
})
