// Plays an application on whole nodes in virtual time, and counts its good answers.

import type { Node } from 'hearsay'
import { Random } from 'hearsay/core'
import { pick } from '../api-storm/plan.ts'
import { type Cluster, type Library, sleep } from '../releases/library.ts'
import { type Application, ORDERS_PER_SECOND } from './application.ts'
import { GOOD, type Order, Worker } from './worker.ts'

export const ORDERS = 30 * ORDERS_PER_SECOND
const JOIN_MS = 20_000
const SETTLE_MS = 3000
const RETRY_AFTER_MS = 20

/** Each `round` has other orders and another course of the network. */
export async function goodAnswers(
  library: Library,
  application: Application,
  round = 0,
): Promise<number> {
  const seed = 1000 * application.seed + round
  const workers = namesOf('worker', application.workers)
  const callers = namesOf('web', application.callers)
  const nodes = [...workers, ...callers]
  const cluster = await library.simCluster({
    nodes: nodes.slice(0, 1),
    seed,
    options: { logger: false },
  })
  // The zones must exist before the members measure their round trips.
  for (const name of nodes.slice(1)) cluster.start(name)
  if (application.zoneMs > 0) divideIntoZones(cluster, application.zoneMs)
  await cluster.run(JOIN_MS)
  await startWorkers(cluster, application, workers)
  const orders = sendOrders(
    cluster,
    application,
    callers.length > 0 ? callers : workers,
    new Random(seed),
  )
  const results = await cluster.complete(Promise.all(orders), { withinMs: 180_000 })
  await cluster.close()
  return results.filter(Boolean).length
}

const namesOf = (role: string, length: number) => Array.from({ length }, (_, at) => `${role}-${at}`)

function divideIntoZones(cluster: Cluster, zoneMs: number): void {
  for (const [one, from] of cluster.names.entries())
    for (const [other, to] of cluster.names.entries())
      if (one % 2 !== other % 2) cluster.delay(from, to, zoneMs)
}

async function startWorkers(cluster: Cluster, application: Application, names: readonly string[]) {
  const { honoursSignal, troubled } = application
  for (const [at, name] of names.entries()) {
    const worker = new Worker(cluster, application, name, at < troubled)
    cluster
      .node(name)
      .onRequest('order', (request) =>
        worker.answer(JSON.parse(request.text), honoursSignal ? request.signal : undefined),
      )
  }
  await cluster.run(SETTLE_MS)
}

function sendOrders(
  cluster: Cluster,
  { batch, limitsMs, tries }: Application,
  callers: readonly string[],
  random: Random,
): readonly Promise<boolean>[] {
  const send = async (node: Node, order: Order, timeoutMs: number) => {
    for (let left = tries; left > 0; left--) {
      const answer = await node
        .request({}, 'order', JSON.stringify(order), { timeoutMs })
        .catch(() => undefined)
      if (answer?.text === GOOD) return true
      await sleep(cluster, RETRY_AFTER_MS)
    }
    return false
  }
  return Array.from({ length: ORDERS }, (_, at) => {
    const order = { kind: random.fraction(), size: random.fraction() }
    const [node, timeoutMs] = [cluster.node(pick(random, callers)), pick(random, limitsMs)]
    const afterMs = ((at - (at % batch) + random.fraction()) * 1000) / ORDERS_PER_SECOND
    return sleep(cluster, afterMs).then(() => send(node, order, timeoutMs))
  })
}
