// What the tests of slow starts share.

import type { Node } from '../../../src/index.ts'
import type { SimCluster } from '../../../src/testing/index.ts'

export const QUIET = { logger: false } as const

export function besideSilentSeed(cluster: SimCluster): Node {
  cluster.freeze('n1', 1_000_000)
  return cluster.start('new')
}

export async function durationOf(cluster: SimCluster, call: Promise<unknown>): Promise<number> {
  const startMs = cluster.nowMs
  return await cluster.complete(call.then(() => Math.round(cluster.nowMs - startMs)))
}
