// Tests that seeds which restart together return to their cluster before they vote on jobs.
// `SEEDS=1000` plays more random restarts.

import { describe, expect, test } from 'vitest'
import { Random } from '../../../src/core/index.ts'
import type { Node } from '../../../src/index.ts'
import { ENDS, type End, FixedSeeds } from './fixed-seeds.ts'

interface Restart {
  readonly seeds: readonly string[]
  readonly others: number
  readonly end: End
  readonly downMs: number
  readonly isMoved?: boolean
  /** The new processes block for this long, just after their start. */
  readonly blockMs?: number
}

const RESTARTS = Number(process.env.SEEDS ?? 30)
const HOUR = { ttlMs: 3_600_000 }
const SAFE = { migrations: 1, mostPollers: 1, pollers: 1, isWhole: true }

/** Every process asks for the same job and the same singleton as soon as it starts. */
async function play(restart: Restart, random?: Random) {
  const { seeds, others, end, downMs, isMoved = false, blockMs = 0 } = restart
  const cluster = new FixedSeeds(seeds, {}, random)
  const seen = { migrations: 0, mostPollers: 0, pollers: 0 }
  const work = (node: Node) => {
    node.singleton('poller', ({ signal }) => {
      seen.mostPollers = Math.max(seen.mostPollers, ++seen.pollers)
      signal.addEventListener('abort', () => seen.pollers--)
    })
    return node.once('migration', () => seen.migrations++, HOUR)
  }
  await cluster.complete((await cluster.form(others)).map(work))
  await cluster.time.run(2000)
  await cluster.end(seeds, end)
  await cluster.time.run(downMs)
  const restarted = seeds.map((name) => cluster.start(name, { isMoved }))
  const jobs = restarted.map(work)
  await cluster.time.run(5)
  for (const name of seeds) cluster.block(name, blockMs)
  await cluster.complete(jobs)
  await cluster.time.run(35_000)
  const isWhole = restarted.every((node) => node.metrics().members_alive === seeds.length + others)
  return { ...seen, isWhole }
}

describe('no finished job repeats, and no singleton runs twice,', () => {
  test.each(ENDS)('when the only seed restarts 20 s after a %s', async (end) => {
    expect(await play({ seeds: ['a'], others: 3, end, downMs: 20_000 })).toEqual(SAFE)
  })

  test('when the container of the only seed restarts before any probe fails', async () => {
    const restart = { seeds: ['a'], others: 3, end: 'lost container', downMs: 10 } as const
    expect(await play(restart)).toEqual(SAFE)
  })

  test('when two such seeds have different ring neighbours', async () => {
    const restart = { seeds: ['a', 'b'], others: 5, end: 'lost container', downMs: 10 } as const
    expect(await play(restart)).toEqual(SAFE)
  })

  test('when a silent address returns at any moment between two repeated SYNs', async () => {
    for (let downMs = 10_000; downMs < 20_000; downMs += 1000)
      expect(await play({ seeds: ['a'], others: 1, end: 'lost host', downMs })).toEqual(SAFE)
  })

  test.each([[['a']], [['a', 'b']]])(
    'when the seeds %j block for 3 s at their start',
    async (seeds) => {
      expect(await play({ seeds, others: 3, end: 'leave', downMs: 1100, blockMs: 3000 })).toEqual(
        SAFE,
      )
    },
  )

  test('in random restarts of all seeds', async () => {
    for (let seed = 1; seed <= RESTARTS; seed++) {
      const random = new Random(seed)
      const end = ENDS[seed % ENDS.length] ?? 'leave'
      const bootMs = end === 'lost host' ? 10_000 : 100
      const restart = {
        seeds: random.chance(0.5) ? ['a'] : ['a', 'b'],
        others: 1 + random.below(random.chance(0.2) ? 24 : 5),
        end,
        downMs: bootMs + random.below(random.chance(0.5) ? 2000 : 60_000),
        isMoved: random.chance(0.3),
        blockMs: random.chance(0.5) ? 0 : random.below(5000),
      }
      // With fixed seeds, seats that vanish from their addresses may be cut off. The others then wait for an operator.
      const mayWait = restart.isMoved && end.startsWith('lost')
      const expected = mayWait ? { ...SAFE, pollers: expect.toBeOneOf([0, 1]) } : SAFE
      expect(await play(restart, random), JSON.stringify({ seed, ...restart })).toEqual(expected)
    }
  })
})

describe('state.ready({ required: true }) of an only seed', () => {
  test('waits for the values of its cluster after a restart', async () => {
    const cluster = new FixedSeeds(['a'])
    const nodes = await cluster.form(2)
    await cluster.complete(nodes.map((node) => node.state.map('flags').set(node.name, true)))
    await cluster.end(['a'], 'leave')
    const { state } = cluster.start('a')
    const read = state.ready({ required: true }).then(() => state.map('flags').get('n1'))
    expect(await cluster.complete([read])).toEqual([true])
  })

  test.each(['abort', 'close'])('rejects after %s', async (end) => {
    const cluster = new FixedSeeds(['a'])
    const [node, stop] = [cluster.start('a'), new AbortController()]
    const ready = node.state.ready({ required: true, signal: stop.signal })
    cluster.time.after(600, () => (end === 'abort' ? stop.abort() : void node.close()))
    await expect(cluster.complete([ready])).rejects.toThrow(end)
  })

  test('resolves within 2.5 s in a new cluster', async () => {
    const cluster = new FixedSeeds(['a'])
    const ready = cluster.start('a').state.ready({ required: true })
    expect(await cluster.complete([ready])).toEqual([{ settled: true, peersSynced: 0 }])
    expect(cluster.time.nowMs).toBeLessThanOrEqual(2500)
  })
})

describe('after a partition among seeds, the sides merge', () => {
  async function mergeMs(seeds: readonly string[], side: readonly string[], forMs: number) {
    const cluster = new FixedSeeds(seeds, {}, new Random(forMs))
    const nodes = await cluster.form(0)
    await cluster.partition(side, forMs)
    const healedMs = cluster.time.nowMs
    const isWhole = () => nodes.every((node) => node.metrics().members_alive === seeds.length)
    await cluster.time.runUntil(isWhole, 60_000)
    return cluster.time.nowMs - healedMs
  }
  const LENGTHS_MS = Array.from({ length: 12 }, (_, at) => 23_000 + at * at * 700)

  test('within 3 s if one side has a single seed', async () => {
    for (const forMs of LENGTHS_MS)
      expect(await mergeMs(['a', 'b', 'c'], ['c'], forMs), `${forMs} ms`).toBeLessThan(3000)
  })

  test('within 35 s if each side has several', async () => {
    for (const forMs of LENGTHS_MS)
      expect(await mergeMs([...'abcd'], ['c', 'd'], forMs), `${forMs} ms`).toBeLessThan(35_000)
  })
})

describe('the search', () => {
  /** The healer adds about two for each member. */
  async function lookUpsInAMinute(cluster: FixedSeeds): Promise<number> {
    const before = cluster.lookUps
    await cluster.time.run(60_000)
    return cluster.lookUps - before
  }

  async function afterLeave(cluster: FixedSeeds, others: number): Promise<FixedSeeds> {
    await cluster.form(others)
    await cluster.end(['a'], 'leave')
    return cluster
  }

  test('costs twenty members about eight look-ups a second', async () => {
    const count = await lookUpsInAMinute(await afterLeave(new FixedSeeds(['a']), 20))
    expect(count).toBeGreaterThan(400)
    expect(count).toBeLessThan(600)
  })

  test('does not begin while another seed is alive', async () => {
    expect(await lookUpsInAMinute(await afterLeave(new FixedSeeds(['a', 'b']), 2))).toBeLessThan(10)
  })

  test.each(['leave', 'kill'] as const)(
    'does not begin at the last seed after a %s',
    async (end) => {
      const cluster = new FixedSeeds(['a', 'b'])
      await cluster.form(1)
      await cluster.end(['a'], end)
      expect(await lookUpsInAMinute(cluster)).toBeLessThan(10)
    },
  )

  test('ends at a seed that was cut off when it has met another', async () => {
    const cluster = new FixedSeeds(['a', 'b'])
    await cluster.form(0)
    await cluster.partition(['a'], 30_000)
    await cluster.time.run(3000)
    expect(await lookUpsInAMinute(cluster)).toBeLessThan(10)
  })

  test('does not begin if healing is off', async () => {
    const cluster = new FixedSeeds(['a'], { healIntervalMs: 0 })
    expect(await lookUpsInAMinute(await afterLeave(cluster, 2))).toBe(0)
  })

  test('ends when the seed is back', async () => {
    const cluster = await afterLeave(new FixedSeeds(['a']), 2)
    cluster.start('a')
    await cluster.time.run(2000)
    expect(await lookUpsInAMinute(cluster)).toBeLessThan(10)
  })

  test('ends after ten minutes', async () => {
    const cluster = await afterLeave(new FixedSeeds(['a']), 2)
    await cluster.time.run(540_000)
    expect(await lookUpsInAMinute(cluster)).toBeGreaterThan(200)
    expect(await lookUpsInAMinute(cluster)).toBeLessThan(10)
  })
})

test.each([
  ['is its only seed', 2000, ['a']],
  ['has no seeds', 0, []],
])('a single node that %s runs its first job after %d ms', async (_, atMs, seeds) => {
  const cluster = new FixedSeeds(seeds)
  const job = cluster.start('a').once('job', () => cluster.time.nowMs, { ttlMs: 3_600_000 })
  expect(await cluster.complete([job])).toMatchObject([{ value: expect.closeTo(atMs, -2) }])
})
