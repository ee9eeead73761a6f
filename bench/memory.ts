// Prints the heap that each table of docs/guarantees.md takes at its limit, with small entries. Each row
// runs on a virtual cluster in a process of its own, and scales up from 20,000 entries.
//
//   npm run bench memory

import { spawnSync } from 'node:child_process'
import type { Node } from 'hearsay'
import { expressStore } from 'hearsay/limits'
import { type SimCluster, simCluster } from 'hearsay/testing'
import { readFlags } from './support/flags.ts'

const flags = readFlags('npm run bench memory -- [--only A,B]')
const LIMITED = { timeoutMs: 60_000 }
const SAMPLE = 20_000
const BATCH = 1000

type Add = (at: number) => Promise<unknown>

interface Row {
  readonly entries: number
  /** The calls settle, and their entries stay. Otherwise they wait for a second member, and no time passes. */
  readonly isKept?: boolean
  readonly prepare: (node: Node, cluster: SimCluster) => Add | Promise<Add>
}

const waiting = (prepare: Row['prepare']): Row => ({ entries: 100_000, prepare })
const kept = (entries: number, prepare: Row['prepare']): Row => ({ entries, prepare, isKept: true })

const ROWS: Readonly<Record<string, Row>> = {
  request: waiting((node) => (at) => node.request('n2', 'x', at)),
  unplaced: waiting((node) => (at) => node.request({}, 'y', at)),
  query: waiting((node) => (at) => node.query('x', at).then() as Promise<unknown>),
  send: waiting((node) => (at) => node.channel('x').send('n2', at, LIMITED)),
  sendAll: waiting((node) => (at) => node.channel('x').sendAll(at, LIMITED)),
  publish: waiting((node) => (at) => node.topic('x').publish(at, LIMITED)),
  join: waiting((_, cluster) => {
    const node = cluster.start('n3')
    return (at) => node.request('n2', 'x', at, LIMITED)
  }),
  unsent: { entries: 4096, prepare: (node) => (at) => node.broadcast('x', at) },
  events: kept(16_384, (node) => (at) => node.broadcast('x', at)),
  payloads: kept(32_768, (node) => () => node.broadcast('x', new Uint8Array(2048))),
  loop: kept(100_000, async (node, cluster) => {
    await cluster.complete(node.topic('y').subscribe())
    return (at) => node.topic('y').publish(at)
  }),
  topics: kept(1_000_000, (node) => (at) => node.topic(`room ${at}`).subscribe(ignore)),
  keys: kept(100_000, (node) => (at) => node.claim(`job ${at}`, { ttlMs: 3_600_000 })),
  counts: kept(100_000, (node) => {
    const store = expressStore(node, 'api')
    return (at) => store.increment(`client ${at}`)
  }),
}

function ignore(): void {}

function heapBytes(): number {
  globalThis.gc?.()
  return process.memoryUsage().heapUsed
}

async function fill(row: string, { entries, isKept, prepare }: Row): Promise<void> {
  const cluster = await simCluster({ nodes: isKept ? 1 : 2, options: { logger: false } })
  const node = cluster.node('n1')
  for (const one of cluster.nodes) one.onRequest('x', () => '')
  if (!isKept) await cluster.complete(cluster.node('n2').topic('x').subscribe(ignore))
  await cluster.complete(node.topic('x').publish(''))
  const add = await prepare(node, cluster)
  const before = heapBytes()
  let refused = 0
  const count = () => refused++
  let made = 0
  while (made < Math.min(entries, SAMPLE) && refused === 0) {
    const calls = Array.from({ length: Math.min(BATCH, entries - made) }, () =>
      add(made++).catch(count),
    )
    await (isKept ? cluster.complete(Promise.all(calls)) : new Promise(setImmediate))
  }
  const bytes = heapBytes() - before
  const held = made - refused
  const figures = {
    entries,
    heap_mib: Math.ceil((bytes * entries) / held / 2 ** 20),
    bytes_each: Math.round(bytes / held),
  }
  console.log(JSON.stringify({ row, ...figures }))
  await cluster.close()
}

const wanted = flags.text('only', Object.keys(ROWS).join()).split(',')
for (const [name, row] of Object.entries(ROWS).filter(([name]) => wanted.includes(name))) {
  if (process.env.FILLS) await fill(name, row)
  else {
    const words = ['--expose-gc', ...process.execArgv, process.argv[1] ?? '', '--only', name]
    const env = { ...process.env, FILLS: '1' }
    if (spawnSync(process.execPath, words, { env, stdio: 'inherit' }).status !== 0)
      process.exitCode = 1
  }
}
