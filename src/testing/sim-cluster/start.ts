// Starts a virtual cluster, and waits until it has formed.

import { readSimOptions, type SimClusterOptions } from './options.ts'
import { SimCluster } from './sim-cluster.ts'

const FORMED_WITHIN_MS = 120_000

/**
 * Starts nodes that join each other, and resolves when all are ready and know each other. Rejects with `HEARSAY_CONFIG`, which lists
 * every wrong option.
 * @example
 * import { simCluster } from 'hearsay/testing'
 *
 * const cluster = await simCluster({ nodes: 4, seed: 1, loss: 0.1 })
 * console.log(cluster.names) // [ 'n1', 'n2', 'n3', 'n4' ]
 * await cluster.close()
 */
export async function simCluster(options: SimClusterOptions): Promise<SimCluster> {
  const plan = readSimOptions(options)
  const cluster = new SimCluster(plan)
  // A large cluster starts in waves, and the first members may agree before the last ones start.
  const isWhole = () => cluster.names.length === plan.names.length && cluster.viewsAgree()
  await cluster.until(isWhole, { withinMs: FORMED_WITHIN_MS })
  await cluster.complete(Promise.all(cluster.nodes.map((node) => node.ready())), {
    withinMs: FORMED_WITHIN_MS,
  })
  cluster.lose(plan.loss)
  return cluster
}
