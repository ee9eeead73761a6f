// What the council costs at its limits, with whole nodes in virtual time. All members ask for one job, one lock and
// one singleton, and serve shard keys; then ten members hold the most job keys through a change of seats. Fails if
// a key gets a second holder, a call rejects, or a living member is declared failed.

import type { Node } from 'hearsay'
import { type SimCluster, simCluster } from 'hearsay/testing'
import { readFlags } from './support/flags.ts'
import { cpuMs, emit, type Fields, round } from './support/lines.ts'

/** Members get their seats after a minute. */
const SEATED_MS = 65_000
/** By then, all members know the handlers of all others. */
const OFFERED_MS = 30_000
const SHARD_KEYS = 20_000
const KEYS_AT_ONCE = 2000
const LONG = { withinMs: 600_000 }

const flags = readFlags(
  'npm run bench council -- [--members 1000] [--keys 300000]',
  '0 skips a part.',
)
const [members, keys] = [flags.integer('members', 1000, 0), flags.integer('keys', 300_000, 0)]

const metricOf = (node: Node, name: string) => node.metrics()[name] ?? 0
/** Seats are the members to which most others connect. */
const byLinks = ({ nodes }: SimCluster) =>
  nodes.toSorted((a, b) => metricOf(b, 'links_open') - metricOf(a, 'links_open'))

if (members > 0) await askAll(await seated(members))
if (keys > 0) await holdKeys(await seated(10))

async function seated(nodes: number): Promise<SimCluster> {
  const cluster = await simCluster({ nodes, options: { logger: false } })
  await phase(cluster, 'start', 0, async () => {
    await cluster.run(SEATED_MS)
    return 0
  })
  return cluster
}

/** Runs one part, which returns how many of its calls won, and prints its cost. */
async function phase(
  cluster: SimCluster,
  name: string,
  expected: number,
  run: () => Promise<number>,
) {
  const before = { cpuMs: cpuMs(), nowMs: cluster.nowMs }
  const won = await run()
  const line: Fields = {
    phase: name,
    members: cluster.nodes.length,
    won,
    virtual_ms: round(cluster.nowMs - before.nowMs, 1),
    cpu_ms_of_all: Math.round(cpuMs() - before.cpuMs),
    most_links: String(
      byLinks(cluster)
        .slice(0, 6)
        .map((node) => metricOf(node, 'links_open')),
    ),
    most_failures: Math.max(...cluster.nodes.map((node) => metricOf(node, 'failures_total'))),
  }
  emit(line)
  const isFalseAlarm = (node: Node) =>
    node.members({ status: 'failed' }).some((one) => cluster.names.includes(one.name))
  if (won !== expected || (name !== 'start' && cluster.nodes.slice(0, 10).some(isFalseAlarm)))
    process.exitCode = 1
}

async function countWins(cluster: SimCluster, calls: readonly Promise<boolean>[]): Promise<number> {
  return (await cluster.complete(Promise.all(calls), LONG)).filter(Boolean).length
}

async function askAll(cluster: SimCluster): Promise<void> {
  const all = (call: (node: Node) => Promise<boolean>) =>
    countWins(cluster, cluster.nodes.map(call))
  const job = (key: string) => () =>
    all(async (node) => (await node.once(key, () => {}, { ttlMs: 3_600_000 })).ran)
  await phase(cluster, 'first job', 1, job('report 1'))
  await phase(cluster, 'next job', 1, job('report 2'))
  let holders = 0
  const section = async () => {
    const isAlone = ++holders === 1
    await new Promise<void>((done) => cluster.after(1, done))
    return holders-- === 1 && isAlone
  }
  await phase(cluster, 'one lock', members, () => all((node) => node.lock('stock', section)))
  await phase(cluster, 'one singleton', 1, async () => {
    let leaders = 0
    for (const node of cluster.nodes) node.singleton('leader', () => void leaders++)
    await cluster.run(10_000)
    return leaders
  })
  for (const node of cluster.nodes) node.onRequest('edit', () => '')
  await cluster.run(OFFERED_MS)
  await phase(cluster, 'first requests for shard keys', SHARD_KEYS, () => editAll(cluster))
  await phase(cluster, 'half a minute of their renewals', 0, () =>
    cluster.run(30_000).then(() => 0),
  )
  cluster.kill(byLinks(cluster)[0]?.name ?? '')
  await phase(cluster, 'job as a seat is killed', 1, job('report 3'))
  await phase(cluster, 'shard keys after that', SHARD_KEYS, () => editAll(cluster))
  await cluster.close()
}

/** Returns how many requests were answered by the owner of their key. */
function editAll(cluster: SimCluster): Promise<number> {
  const callers = cluster.nodes.slice(0, 4)
  const edit = async (_: unknown, at: number) => {
    const [node, key] = [callers[at % callers.length] as Node, `document ${at}`]
    const { from } = await node.request({ key }, 'edit')
    return from === node.owner(key, { handler: 'edit' })
  }
  return countWins(cluster, Array.from({ length: SHARD_KEYS }, edit))
}

async function holdKeys(cluster: SimCluster): Promise<void> {
  const claimAll = async () => {
    const { nodes } = cluster
    let won = 0
    for (let from = 0; from < keys; from += KEYS_AT_ONCE) {
      const numbers = Array.from(
        { length: Math.min(KEYS_AT_ONCE, keys - from) },
        (_, at) => from + at,
      )
      const claim = (at: number) =>
        (nodes[at % nodes.length] as Node).claim(`order ${at}`, { ttlMs: 3_600_000 })
      won += await countWins(cluster, numbers.map(claim))
    }
    return won
  }
  await phase(cluster, 'claim each key', keys, claimAll)
  await phase(cluster, 'replace each member', 0, async () => {
    for (const node of cluster.nodes) {
      await cluster.complete(cluster.start(`new-${node.name}`).ready(), LONG)
      await cluster.complete(node.leave(), LONG)
      cluster.kill(node.name)
    }
    return 0
  })
  await phase(cluster, 'claim each key again', 0, claimAll)
  await cluster.close()
}
