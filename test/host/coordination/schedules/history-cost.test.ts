// A scheduled run needs few messages beyond those of its key.

import { expect, test } from 'vitest'
import { messagesOf } from '../rig.ts'
import { scheduledRig } from './rig.ts'

const RUNS = 10

test.each([0, 1000, 5000])(
  'a run of %i ms among three members costs at most 40 messages',
  async (tookMs) => {
    const { cluster, tick } = await scheduledRig({ nodes: 3 })
    await tick(0, {}, cluster.nodes, 5000)
    const before = messagesOf(cluster)
    for (let day = 1; day <= RUNS; day++) await tick(day, { tookMs }, cluster.nodes, tookMs + 3000)
    expect((messagesOf(cluster) - before) / RUNS).toBeLessThanOrEqual(40)
  },
)
