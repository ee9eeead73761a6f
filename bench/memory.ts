// Prints the heap that each table of docs/limits.md takes at its limit. Each row runs in a process of
// its own, and scales up from a sample. Ends with status 1 if a table could fill a heap of 256 MiB.
//
//   npm run bench memory

import { spawnSync } from 'node:child_process'
import { createNode, type Node } from 'hearsay'
import { simCluster } from 'hearsay/testing'
import { ROWS, type Row } from './memory-rows.ts'
import { readFlags } from './support/flags.ts'
import { KEYRING } from './support/key.ts'

const flags = readFlags('npm run bench memory -- [--only A,B]')
const SAMPLE = 20_000
const BATCH = 1000
/** Three quarters of that heap. */
const HEAP_MIB_MAX = 192
const TUNNELS = { entries: 1024, nodes: 16 }

function heapBytes(): number {
  globalThis.gc?.()
  return process.memoryUsage().heapUsed
}

/** Fills a table on a virtual cluster, and returns the bytes of an entry. */
async function fill(row: Row): Promise<number> {
  const { entries, nodes = 1, payloadCopies = 16, restMs, sample = Math.min(entries, SAMPLE) } = row
  const cluster = await simCluster({ nodes, options: { logger: false, limits: { payloadCopies } } })
  const add = await row.prepare(cluster.node('n1'), cluster)
  const before = heapBytes()
  let made = 0
  let refused = 0
  const count = () => refused++
  while (made < sample && refused === 0) {
    const calls = Array.from({ length: Math.min(BATCH, sample - made) }, () =>
      add(made++).catch(count),
    )
    await (restMs === undefined ? new Promise(setImmediate) : cluster.complete(Promise.all(calls)))
  }
  if (restMs !== undefined) await cluster.run(restMs)
  const bytes = (heapBytes() - before) / (made - refused)
  await cluster.close()
  return bytes
}

/** Tunnels need real sockets: compares a cluster that has them with one that uses UDP. */
async function tunnelBytes(): Promise<number> {
  const start = async (tcpOnly: boolean) => {
    const before = heapBytes()
    const nodes: Node[] = []
    while (nodes.length < TUNNELS.nodes) {
      const join = nodes.slice(0, 1).map(({ address }) => address)
      nodes.push(
        await createNode({
          name: `n${nodes.length}`,
          bind: '127.0.0.1:0',
          keyring: KEYRING,
          logger: false,
          join,
          tcpOnly,
        }),
      )
    }
    for (const node of nodes) await node.ready({ atLeast: TUNNELS.nodes })
    for (const node of nodes) await node.views()
    const streams = nodes.reduce((sum, node) => sum + (node.metrics().streams_open ?? 0), 0)
    return { bytes: heapBytes() - before, streams }
  }
  // The first cluster also pays for compiled code.
  await start(true)
  const [udp, tcp] = [await start(false), await start(true)]
  return (tcp.bytes - udp.bytes) / (tcp.streams - udp.streams)
}

async function measure(name: string): Promise<never> {
  const row = ROWS[name]
  const { entries } = row ?? TUNNELS
  const bytes = Math.round(await (row === undefined ? tunnelBytes() : fill(row)))
  const mib = Math.ceil((bytes * entries) / 2 ** 20)
  const held = Number.isFinite(mib) && (mib <= HEAP_MIB_MAX || row?.isCounted === true)
  console.log(JSON.stringify({ row: name, entries, heap_mib: mib, bytes_each: bytes, held }))
  process.exit(held ? 0 : 1)
}

const names = [...Object.keys(ROWS), 'tunnels']
const wanted = flags.text('only', names.join()).split(',')
for (const name of names.filter((one) => wanted.includes(one))) {
  if (process.env.FILLS) await measure(name)
  const words = ['--expose-gc', ...process.execArgv, process.argv[1] ?? '', '--only', name]
  const env = { ...process.env, FILLS: '1' }
  if (spawnSync(process.execPath, words, { env, stdio: 'inherit' }).status !== 0)
    process.exitCode = 1
}
