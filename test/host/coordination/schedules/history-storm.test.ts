// The history of a job stays true while members are killed, restarted and replaced at random, also during
// its runs. `SEEDS=200` tries more sequences.

import { expect, test } from 'vitest'
import { Random } from '../../../../src/core/index.ts'
import type { Node } from '../../../../src/host/index.ts'
import { MINUTE_MS, scheduledRig } from './rig.ts'

const SEEDS = Array.from({ length: Number(process.env.SEEDS ?? 6) }, (_, at) => at + 1)
const DAYS = 8
const WORK_MS = [0, 50, 3000, 12_000]

test.each(SEEDS)('each member tells what has really happened (seed %i)', async (seed) => {
  const random = new Random(seed)
  const pick = <T>(items: readonly T[]) => items[random.below(items.length)] as T
  const options = { takeOver: random.chance(0.5), noOverlap: random.chance(0.3) }
  const rig = await scheduledRig({ nodes: pick([3, 4, 6]), seed }, options)
  const { cluster, runs } = rig
  const { sinceMs = 0 } = (await rig.read()) ?? {}
  let started = 0

  const replace = async (node: Node) => {
    const way = pick(['kill', 'restart', 'leave', 'leave and exit'])
    if (way !== 'restart') rig.schedule(cluster.start(`new-${started++}`))
    if (way.startsWith('leave')) await cluster.complete(node.leave())
    if (way !== 'leave') rig.kill(node)
    if (way === 'restart') rig.schedule(cluster.start(node.name))
    await cluster.run(3000 + random.below(5000))
  }

  for (let day = 1; day <= DAYS; day++) {
    const error = random.chance(0.3) ? Object.assign(new Error(), { code: `E_${day}` }) : undefined
    await rig.tick(day, { tookMs: pick(WORK_MS), error })
    if (random.chance(0.6)) await replace(rig.runner())
    for (let more = random.below(5); more > 0; more--) await replace(pick(cluster.nodes))
    await cluster.run(MINUTE_MS)

    const told = runs.map(({ member, plannedMs, result }) => ({
      ...{ member, plannedMs },
      result: result === 'started' ? 'lost' : result,
    }))
    const truth = {
      sinceMs: expect.closeTo(sinceMs, -3),
      last: told.at(-1),
      lastSuccess: told.findLast(({ result }) => result === 'succeeded'),
      lastFailure: told.findLast(({ result }) => result !== 'succeeded'),
    }
    for (const node of cluster.nodes) {
      const none = { lastSuccess: undefined, lastFailure: undefined }
      expect({ ...none, ...(await rig.read(node)) }, `day ${day} on ${node.name}`).toMatchObject(
        truth,
      )
    }
  }
})
