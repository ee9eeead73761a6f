// A virtual cluster with `state.store`, and what the tests of the store do to it.

import { onTestFinished } from 'vitest'
import type { StateOptions } from '../../../../src/host/api/node-api.ts'
import {
  type SimCluster,
  simCluster,
  type VirtualStore,
  virtualStore,
} from '../../../../src/testing/index.ts'

export const DAY = { ttlMs: 86_400_000 }

export async function stored(nodes: number, state: Pick<StateOptions, 'durability'> = {}) {
  const store = virtualStore()
  const empty = store.backUp()
  const options = { logger: false, state: { ...state, store } } as const
  const cluster = await simCluster({ nodes, options })
  onTestFinished(() => cluster.complete(cluster.close()))
  let starts = 0
  const start = () => cluster.start(`later-${++starts}`, options)
  const restart = async () => {
    for (const name of cluster.names) cluster.kill(name)
    await cluster.run(60_000)
    const node = start()
    await cluster.complete(node.ready())
    return node
  }
  return { cluster, empty, options, restart, start, store }
}

/** From now on, each write takes this time. */
export function slowDown(cluster: SimCluster, store: VirtualStore, ms: number): () => void {
  const { append } = store
  store.append = (...given) =>
    new Promise((done) => cluster.after(ms, () => done(append(...given))))
  return () => void Object.assign(store, { append })
}

export async function msOf(cluster: SimCluster, call: () => Promise<unknown>): Promise<number> {
  const { nowMs } = cluster
  await cluster.complete(call())
  return cluster.nowMs - nowMs
}

export const flagsAt = (cluster: SimCluster, name: string) => cluster.node(name).state.map('flags')
export const leaveAll = (cluster: SimCluster) =>
  cluster.complete(Promise.all(cluster.nodes.map((node) => node.leave())))
