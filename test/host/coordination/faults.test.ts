// A job each second while members crash, return, join, stand still and are cut off at random: no second
// runs twice.

import { expect, test } from 'vitest'
import { Random } from '../../../src/core/index.ts'
import type { OnceOptions } from '../../../src/index.ts'
import { OnceRig } from './rig.ts'

const SECONDS = 60

const faults = {
  restart: (rig, name, ms) => {
    rig.cluster.crash(name)
    rig.cluster.after(ms, () => rig.cluster.start(name))
  },
  freeze: (rig, name, ms) => rig.cluster.freeze(name, ms / 4),
  join: (rig) => rig.cluster.start(`new-${rig.cluster.nowMs}`),
  partition: (rig, name, ms) =>
    rig.cluster.partition([name, rig.cluster.names[0] ?? ''], { healMs: ms }),
} satisfies Record<string, (rig: OnceRig, name: string, ms: number) => unknown>

interface Story {
  readonly seed: number
  readonly options: Partial<OnceOptions>
  readonly kinds: readonly (keyof typeof faults)[]
}

/** How many members ran the job of each second. */
async function runsOf({ seed, options, kinds }: Story): Promise<readonly number[]> {
  const random = new Random(seed)
  const rig = await OnceRig.make({ nodes: 5, seed, loss: (seed % 3) / 20 })
  const { cluster } = rig
  for (let second = 0; second < SECONDS; second++) {
    if (second % 10 === 5) {
      const name = cluster.names[random.below(cluster.names.length)] ?? ''
      faults[kinds[random.below(kinds.length)] ?? 'freeze'](rig, name, 500 + random.below(20_000))
    }
    for (const name of cluster.names) void rig.ask(name, `job ${second}`, options)
    await cluster.run(1000)
  }
  await cluster.run(20_000)
  await cluster.close()
  return Array.from({ length: SECONDS }, (_, second) => rig.runnersOf(`job ${second}`).length)
}

test.each([1, 2, 3])('while members crash, freeze and join, with seed %i', async (seed) => {
  const counts = await runsOf({ seed, options: {}, kinds: ['restart', 'freeze', 'join'] })
  expect(Math.max(...counts)).toBe(1)
  expect(counts.filter((count) => count === 0).length).toBeLessThanOrEqual(2)
})

test.each([4, 5, 6])('while partitions come and go with a majority, with seed %i', async (seed) => {
  const kinds = ['restart', 'freeze', 'join', 'partition'] as const
  const counts = await runsOf({ seed, options: { quorum: 'majority' }, kinds })
  expect(Math.max(...counts)).toBe(1)
  expect(counts.filter((count) => count === 1).length).toBeGreaterThan(SECONDS / 2)
})
