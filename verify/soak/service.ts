// One process of the soak. It starts and ends as the guide says, makes its calls at a steady rate,
// and serves its metrics and the dashboard.

import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { getHeapCodeStatistics, getHeapSpaceStatistics, writeHeapSnapshot } from 'node:v8'
import { createNode } from 'hearsay'
import { serveAgent } from 'hearsay/agent'
import { metrics } from 'hearsay/health'
import { startFeatures, startSchedule } from './features.ts'
import type { Ports, Settings } from './processes.ts'
import { LASTING, recorder } from './record.ts'

/** Twice the longest time limit of a call. */
const HANG_MS = 120_000
const BEAT_MS = 50
const STALL_MS = 30
const STALLS_APART_MS = 5000

const { file, id, name, port, seeds, key, rate }: Settings = JSON.parse(process.argv[2] ?? '')
const note = recorder(file, id)
const ignore = () => {}
const log = (kind: 'warning' | 'wrong') => (fields: object, message: string) =>
  note({ kind, text: `${message} ${JSON.stringify(fields)}` })

process.on('disconnect', () => process.exit(1))
watchStalls()
const node = await createNode({
  name,
  label: 'soak',
  keyring: [key],
  bind: `127.0.0.1:${port}`,
  ...(name === LASTING ? { state: { dataDir: join(dirname(file), name) } } : { join: seeds }),
  logger: { debug: ignore, info: ignore, warn: log('warning'), error: log('wrong') },
})
const calls = Object.entries(await startFeatures(node, note))
const stopSchedule = startSchedule(node, note)
const server = createServer(metrics(node))
await serveAgent(node, { server, tokenForReads: false })
await once(server.listen(0, '127.0.0.1'), 'listening')

const open = new Set<Promise<void>>()
let made = 0
const traffic = setInterval(() => {
  const call = makeCall(made++).finally(() => open.delete(call))
  open.add(call)
}, 1000 / rate)

process.on('message', (message) => (message === 'sample' ? sample() : stopSchedule()))
process.on('SIGTERM', stop)
// From here on, only hearsay or the service can keep the process from ending.
process.channel?.unref()
note({ kind: 'ready' })
process.send?.({
  gossip: Number(node.self().address.split(':')[1]),
  http: (server.address() as AddressInfo).port,
} satisfies Ports)

async function makeCall(number: number): Promise<void> {
  const [feature, call] = calls[number % calls.length] ?? []
  const sinceMs = Date.now()
  const hang = setTimeout(note, HANG_MS, { kind: 'wrong', text: `${feature} does not settle` })
  try {
    await call?.(`${id} ${number}`)
  } catch (error) {
    const { code, reason, message } = Object(error)
    note({
      kind: 'failure',
      sinceMs,
      text: `${feature}: ${[code, reason, message].join(' ').trim()}`,
    })
  }
  clearTimeout(hang)
  if ((number + 1) % calls.length === 0) note({ kind: 'calls', count: calls.length })
}

/** Notes a stall unless it has just noted a longer one. */
function watchStalls(): void {
  let beatMs = performance.now()
  let noted = { ms: 0, atMs: 0 }
  setInterval(() => {
    const ms = Math.round(performance.now() - beatMs - BEAT_MS)
    beatMs = performance.now()
    if (ms < STALL_MS || (ms <= noted.ms && beatMs < noted.atMs + STALLS_APART_MS)) return
    noted = { ms, atMs: beatMs }
    note({ kind: 'stall', ms })
  }, BEAT_MS).unref()
}

function sample(): void {
  globalThis.gc?.()
  const { heapUsed, external, rss } = process.memoryUsage()
  const { user, system } = process.cpuUsage()
  const code = getHeapCodeStatistics()
  const spaces = getHeapSpaceStatistics().map((one) => [one.space_name, one.space_used_size])
  note({
    kind: 'sample',
    heapBytes: heapUsed,
    codeBytes: code.code_and_metadata_size + code.bytecode_and_metadata_size,
    externalBytes: external,
    rssBytes: rss,
    descriptors: readdirSync('/dev/fd').length,
    cpuMs: Math.round((user + system) / 1000),
    bytesBySpace: Object.fromEntries(spaces),
    metrics: node.metrics(),
  })
}

async function stop(): Promise<void> {
  stopSchedule()
  clearInterval(traffic)
  await Promise.all([...open, new Promise((done) => server.close(done))])
  if (name === LASTING) writeHeapSnapshot(join(dirname(file), `${name}.heapsnapshot`))
  await node.leave()
}
