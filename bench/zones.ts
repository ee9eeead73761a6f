// Measures the bytes that cross zones. Whole nodes run with an encryption key in virtual time, spread
// evenly over three zones. Prints the table of docs/performance/zones.md.

import { randomBytes } from 'node:crypto'
import type { Node } from 'hearsay'
import type { Address } from 'hearsay/core'
import { expressStore } from 'hearsay/limits'
import { type SimCluster, simCluster } from 'hearsay/testing'
import { Network } from '#internal/sim'
import { readFlags } from './support/flags.ts'
import { median, progress } from './support/lines.ts'

const SIZES = [3, 6, 30]
const ZONES = 3
const CALLS_PER_SECOND = 10
/** Long enough for the periodic exchanges of member tables and shared values. */
const MEASURED_MS = 60_000
const MONTH_MS = 30 * 24 * 3600 * 1000
/** The headers of IPv4 with UDP, and with TCP and its timestamps. */
const HEADER_BYTES = { udp: 28, tcp: 52 }
const NAME = 'bench'

interface Load {
  listen?(node: Node): unknown
  call?(node: Node, key: string): unknown
}

const payload = () => randomBytes(100)
const answer = (node: Node) => node.onRequest(NAME, payload)
const topicOf = (node: Node) => node.topic(NAME, { receipts: false })

/** As the middleware sets it up. */
function limiterOf(node: Node) {
  const store = expressStore(node, NAME)
  store.init({ windowMs: 60_000, limit: 100 })
  return store
}

const LOADS: Record<string, Load> = {
  'no calls': {},
  '`request({})`': { listen: answer, call: (node) => node.request({}, NAME, payload()) },
  '`request({ tags })` within the zone': {
    listen: answer,
    call: (node) => node.request({ tags: node.self().tags }, NAME, payload()),
  },
  'a hit far from its rate limit': {
    listen: limiterOf,
    call: (node, key) => limiterOf(node).increment(key),
  },
  'a free `lock`': { call: (node, key) => node.lock(key, () => {}) },
  '`publish` to all, without receipts': {
    listen: (node) => topicOf(node).subscribe(() => {}),
    call: (node) => topicOf(node).publish(payload()),
  },
  'a write to a shared map': {
    call: (node, key) => node.state.map(NAME).set(key, randomBytes(75).toString('base64')),
  },
}

const flags = readFlags('npm run bench zones -- [--members N] [--rounds 3]')
const sizes = flags.has('members') ? [flags.integer('members', ZONES, ZONES)] : SIZES
const rounds = flags.integer('rounds', 3)

let zoneByAddress = new Map<string, string | undefined>()
let crossedBytes = 0
watchNetwork()

console.log(`| GB in 30 days | ${sizes.map((size) => `${size} members`).join(' | ')} |`)
console.log(`| --- |${' ---: |'.repeat(sizes.length)}`)
for (const [name, load] of Object.entries(LOADS)) {
  progress(name)
  const cells: number[] = []
  for (const size of sizes) {
    const results: number[] = []
    for (let seed = 1; seed <= rounds; seed++) results.push(await measure(load, size, seed))
    cells.push(Number(median(results).toPrecision(2)))
  }
  console.log(`| ${[name, ...cells].join(' | ')} |`)
}

/** Returns the gigabytes that would cross zones in a month. */
async function measure(load: Load, size: number, seed: number): Promise<number> {
  const cluster = await clusterOf(size, seed)
  await cluster.complete(Promise.all(cluster.nodes.map((node) => load.listen?.(node))))
  // The first round opens the connections.
  await play(cluster, load)
  crossedBytes = 0
  await play(cluster, load)
  const gigabytes = (crossedBytes * (MONTH_MS / MEASURED_MS)) / 1e9
  await cluster.close()
  return gigabytes
}

async function clusterOf(nodes: number, seed: number): Promise<SimCluster> {
  const options = (name: string) => ({
    tags: { zone: String(Number(name.slice(1)) % ZONES) },
    keyring: [new Uint8Array(32).fill(7)],
    logger: false as const,
  })
  const cluster = await simCluster({ nodes, seed, options })
  zoneByAddress = new Map(cluster.nodes.map((node) => [node.address, node.self().tags.zone]))
  return cluster
}

/** The members take turns to call, with 101 different keys. A failed call ends the program. */
async function play(cluster: SimCluster, { call }: Load): Promise<void> {
  const { nodes } = cluster
  const calls: unknown[] = []
  for (let at = 0; at < (MEASURED_MS / 1000) * CALLS_PER_SECOND; at++) {
    calls.push(call?.(nodes[at % nodes.length] as Node, `key ${at % 101}`))
    await cluster.run(1000 / CALLS_PER_SECOND)
  }
  await cluster.complete(Promise.all(calls))
}

/** Counts each datagram and each batch of stream bytes as one IP packet. */
function watchNetwork(): void {
  const { send, segmentWait } = Network.prototype
  Network.prototype.send = function (from, to, bytes) {
    count(from, to, bytes.length + HEADER_BYTES.udp)
    send.call(this, from, to, bytes)
  }
  Network.prototype.segmentWait = function (from, to, bytes) {
    count(from, to, bytes + HEADER_BYTES.tcp)
    return segmentWait.call(this, from, to, bytes)
  }
}

function count(from: Address, to: Address, bytes: number): void {
  if (zoneByAddress.get(`${from}`) !== zoneByAddress.get(`${to}`)) crossedBytes += bytes
}
