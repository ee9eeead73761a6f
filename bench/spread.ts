// What each call costs its source, the busiest member and the whole cluster, and how long it takes.
// Whole nodes run in virtual time. Prints a Markdown table, with the medians of several seeds.

import { randomBytes } from 'node:crypto'
import type { Node } from 'hearsay'
import { type SimCluster, simCluster } from 'hearsay/testing'
import { type Call, calls } from './spread/calls.ts'
import { readFlags } from './support/flags.ts'
import { KEYRING } from './support/key.ts'
import { progress } from './support/lines.ts'
import { medianOf } from './support/median-of.ts'

const SIZES = [10, 100, 1000]
const STREAM_CALLS = 200
/** Late copies, receipts and digests count for so long after the last arrival. */
const TAIL_MS = 1000
const CALM_MS = 5000

const flags = readFlags('npm run bench spread -- [--members N] [--rounds 3]')
const only = flags.integer('members', 0, 0)
const rounds = flags.integer('rounds', 3)

interface Row {
  readonly call: string
  /** Sent by the source, by the busiest member, and by all. */
  readonly bytes: readonly number[]
  readonly links: number
  /** The median and the 99th percentile. */
  readonly delaysMs: readonly number[]
}

console.log('| members | call | source | busiest | all | links | median ms | p99 ms |')
console.log('| ---: | --- | ---: | ---: | ---: | ---: | ---: | ---: |')
for (const members of only > 0 ? [only] : SIZES) {
  const tables: Row[][] = []
  for (let seed = 1; seed <= rounds; seed++) tables.push(await measureAll(members, seed))
  for (const { call, bytes, links, delaysMs } of medianOf(tables)) {
    const times = delaysMs.map((ms) => ms.toFixed(1))
    console.log(`| ${[members, call, ...bytes.map(sizeText), links, ...times].join(' | ')} |`)
  }
}

async function measureAll(members: number, seed: number): Promise<Row[]> {
  progress(`${members} members, seed ${seed}`)
  const cluster = await simCluster({
    nodes: members,
    seed,
    options: { keyring: KEYRING, logger: false },
  })
  await cluster.run(CALM_MS)
  const rows: Row[] = []
  for (const call of calls) rows.push(...(await measure(cluster, call)))
  await cluster.close()
  return rows
}

async function measure(cluster: SimCluster, call: Call): Promise<Row[]> {
  const rows: Row[] = []
  const { nodes } = cluster
  const receivers = nodes.slice(1).slice(0, call.receiversMax)
  let delays: number[] = []
  // Each payload begins with the time of its call.
  const note = ({ payload }: { readonly payload: Uint8Array }) =>
    void delays.push(cluster.nowMs - new DataView(payload.buffer, payload.byteOffset).getFloat64(0))
  const stops = await cluster.complete(Promise.all(receivers.map((one) => call.listen(one, note))))
  for (const { bytes, perSecond } of call.loads) {
    await cluster.run(TAIL_MS)
    delays = []
    const before = nodes.map(bytesSentBy)
    const count = perSecond === undefined ? 1 : STREAM_CALLS
    for (let number = 0; number < count; number++) {
      cluster.after((number * 1000) / (perSecond ?? 1), () => {
        const payload = randomBytes(bytes)
        payload.writeDoubleBE(cluster.nowMs)
        void call.send(cluster.node('n1'), payload)
      })
    }
    await cluster.until(() => delays.length >= count * receivers.length)
    await cluster.run(TAIL_MS)
    const sent = nodes.map((node, at) => (bytesSentBy(node) - (before[at] ?? 0)) / count)
    delays.sort((one, other) => one - other)
    rows.push({
      call: `\`${call.name}\`, ${sizeText(bytes)}${perSecond ? `, ${perSecond} a second` : ''}`,
      bytes: [sent[0] ?? 0, Math.max(...sent), sent.reduce((sum, one) => sum + one)],
      links: Math.max(...nodes.map((node) => node.metrics().links_open ?? 0)),
      delaysMs: [0.5, 0.99].map((share) => delays[Math.floor(share * delays.length)] ?? Number.NaN),
    })
  }
  for (const stop of stops) stop()
  return rows
}

function sizeText(bytes: number): string {
  const power = Math.floor(Math.log2(Math.max(1, bytes)) / 10)
  return `${Number((bytes / 1024 ** power).toPrecision(3))} ${['B', 'KiB', 'MiB', 'GiB'][power]}`
}

/** The bytes sent so far in packets and over links, without the periodic exchange of member tables. */
function bytesSentBy(node: Node): number {
  const metrics = node.metrics()
  const sent = (way: string) => metrics[`${way}_bytes_sent_total`] ?? Number.NaN
  return sent('packet') + sent('tcp') - sent('stream')
}
