// One instance of a service, with the name server and the sidecar of its host. It exchanges an event,
// a topic message, a large value and a request with every instance, and asks for a job.

import { connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { createNode } from 'hearsay'
import { startNameServer } from '../support/name-server.ts'
import { HOSTS, ipv4Of, SHAPES, SIDECAR_PORT } from './shapes.ts'

export interface Report {
  readonly problem?: string
  readonly ran?: boolean
}

const WITHIN_MS = 30_000
const NOT_READY_MS = 8000

const shape = SHAPES[process.argv[2] ?? '']
const host = Number(process.argv[3])
const names = shape?.names ?? { 'app.internal': { a: HOSTS.map(ipv4Of) } }
const dns = await startNameServer(shape?.listsOnlyHealthy ? {} : names, 53)
if (shape?.hasSidecar) startSidecar()
const node = await createNode({
  name: `app-${host}`,
  keyring: [new Uint8Array(16).fill(1)],
  join: 'dns:app.internal',
  logger: false,
  state: { durability: 'none' },
  waitUntilReady: false,
  ...(process.argv[4] === 'rolling' && { aloneAfterMs: 1000 }),
  ...shape?.options?.(host),
})
process.send?.(await exchange().catch((error) => ({ problem: `${node.name}: ${error}` })))

async function exchange(): Promise<Report> {
  const heard: unknown[] = []
  node.on('user', (event) => heard.push(event))
  node.onRequest('name', () => node.name)
  await node.ready({ timeoutMs: shape?.failsWith ? NOT_READY_MS : WITHIN_MS })
  process.send?.('ready')
  for (const [name, entry] of Object.entries(names)) dns.entries.set(name, entry)
  await node.ready({ atLeast: HOSTS.length, timeoutMs: WITHIN_MS })
  await node.topic('t').subscribe((message) => heard.push(message))
  const values = node.state.map('m')
  await values.set(`${host}`, 'x'.repeat(5000))
  await until('values', () => HOSTS.every((one) => values.has(`${one}`)))
  await Promise.all([node.broadcast('e', ''), node.topic('t').publish('')])
  await Promise.all(HOSTS.map((one) => node.request(`app-${one}`, 'name')))
  await until('events or topic messages', () => heard.length === 2 * HOSTS.length)
  return { ran: (await node.once('job', () => {}, { ttlMs: 3_600_000 })).ran }
}

async function until(what: string, isComplete: () => boolean): Promise<void> {
  for (const endMs = performance.now() + WITHIN_MS; !isComplete(); await sleep(50)) {
    if (performance.now() > endMs) throw new Error(`${what} are missing after ${WITHIN_MS} ms`)
  }
}

/** Opens each inbound connection again from 127.0.0.6, as Istio does. */
function startSidecar(): void {
  const target = { host: ipv4Of(host), port: 7946, localAddress: '127.0.0.6', allowHalfOpen: true }
  createServer({ allowHalfOpen: true }, (socket) => {
    pipeline(socket, connect(target), socket, () => {})
  }).listen(SIDECAR_PORT)
}
