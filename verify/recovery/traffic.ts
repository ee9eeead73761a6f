// Counts the traffic of healthy members for one step of a deployment, and for a message that all receive.

import { Random } from 'hearsay/core'
import type { Cluster, Library } from '../releases/library.ts'
import type { Verdict } from './judge.ts'
import { processOptions } from './processes.ts'

const STEP_MESSAGES_MAX = 40
const DELIVERY_PACKETS_MAX = 2.3
const PUBLISH_EVERY_MS = 100

async function settled(library: Library, nodes: number, seed: number): Promise<Cluster> {
  const random = new Random(seed)
  const options = processOptions(() => random.fraction())
  const cluster = await library.simCluster({ nodes, seed, options })
  await cluster.run(5000)
  return cluster
}

/** The rise of a counter during `action`, for each member that has run meanwhile. */
async function risesOf(cluster: Cluster, counter: string, action: () => Promise<unknown>) {
  const before = new Map(cluster.nodes.map((node) => [node, node.metrics()[counter]]))
  await action()
  return [...new Set([...before.keys(), ...cluster.nodes])].map(
    (node) => (node.metrics()[counter] ?? 0) - (before.get(node) ?? 0),
  )
}

const sum = (values: readonly number[]) => values.reduce((all, value) => all + value, 0)

/** One leave and one join, among members that use locks. */
export async function countStep(library: Library, size: number, seed: number): Promise<Verdict> {
  const cluster = await settled(library, size, seed)
  await cluster.complete(Promise.all(cluster.nodes.map((node) => node.lock(node.name, () => {}))))
  const step = async (at: number) => {
    await cluster.complete(cluster.node(`n${at}`).leave())
    await cluster.run(3000)
    await cluster.complete(cluster.start(`new${at}`).lock('first', () => {}))
    await cluster.run(5000)
  }
  // In the first step, members also meet for the first time.
  await step(1)
  const rises = await risesOf(cluster, 'link_messages_sent_total', () => step(2))
  await cluster.close()
  const each = sum(rises) / size
  return {
    holds: each <= STEP_MESSAGES_MAX,
    text: `${sum(rises)} messages, ${each.toFixed()} a member, ${Math.max(...rises)} from the busiest`,
  }
}

/** Ten messages a second without receipts, from all members in turn. Then the same with packet loss. */
export async function countPublish(library: Library, size: number, seed: number): Promise<Verdict> {
  const cluster = await settled(library, size, seed)
  const topics = cluster.nodes.map((node) => node.topic('news', { receipts: false }))
  const delaysMs: number[] = []
  const note = ({ text }: { text: string }) => void delaysMs.push(cluster.nowMs - Number(text))
  await cluster.complete(Promise.all(topics.map((topic) => topic.subscribe(note))))
  const count = Math.max(100, size)
  const publish = async () => {
    delaysMs.length = 0
    for (let at = 0; at < count; at++) {
      void topics[at % size]?.publish(String(cluster.nowMs))
      await cluster.run(PUBLISH_EVERY_MS)
    }
  }
  // The first message of each publisher changes its meta, which gossip then spreads.
  await publish()
  await cluster.run(3000)
  const each = sum(await risesOf(cluster, 'packets_sent_total', publish)) / delaysMs.length
  cluster.lose(0.1)
  await publish()
  await cluster.run(10_000)
  await cluster.close()
  const missing = count * size - delaysMs.length
  const p99Ms = delaysMs.sort((one, other) => one - other)[Math.floor(0.99 * delaysMs.length)]
  return {
    holds: each <= DELIVERY_PACKETS_MAX && missing === 0,
    text: `${each.toFixed(2)} packets a delivery; at 10% loss ${missing} missing, p99 ${p99Ms?.toFixed()} ms`,
  }
}
