// One process of the shop, from its join to its graceful shutdown.

import { once } from 'node:events'
import { createServer } from 'node:http'
import { Cron } from 'croner'
import { createNode } from 'hearsay'
import { serveAgent } from 'hearsay/agent'
import { liveness, metrics, readiness } from 'hearsay/health'
import { runOnce } from 'hearsay/once'
import { postgresStore } from 'hearsay/postgres'
import pg from 'pg'
import { makeReport, migrate } from './jobs.mjs'

const { HEARSAY_KEY = '', HEARSAY_JOIN = 'localhost', HEARSAY_TOKEN, DATABASE_URL } = process.env
const { HOST = 'localhost', PORT = '3000', METRICS_PORT, REPORT_AT = '0 3 * * *' } = process.env

/** @param {AbortSignal} signal Ends the service, also during its start. */
export async function serve(signal) {
  const pool = DATABASE_URL && new pg.Pool({ connectionString: DATABASE_URL })
  const node = await createNode({
    label: 'shop', // keeps other clusters out
    keyring: HEARSAY_KEY.trim().split(/[\s,]+/), // the first key encrypts, and all decrypt
    bind: HOST,
    join: HEARSAY_JOIN.split(','),
    state: pool ? { store: postgresStore(pool) } : {}, // without a database, a folder of this machine
    waitUntilReady: false, // so that `hearsay doctor` can ask this process during its start
  })
  const server = createShop(node)
  let schedule
  try {
    await serveAgent(node, { server, token: HEARSAY_TOKEN })
    // The metrics name your jobs, locks and topics, so they have a port of their own.
    if (METRICS_PORT) createServer(metrics(node)).listen(Number(METRICS_PORT), HOST).unref()
    // The limit outlasts a DNS cache, and a start with little CPU time.
    await node.ready({ timeoutMs: 150_000, signal })
    // Each process runs the tool, since only the database knows which steps it has.
    await node.lock('migrate', migrate, { timeoutMs: 3_600_000, signal })

    const report = runOnce(node, 'report', makeReport, { withSignal: true })
    // The node logs an error of the job. Without `catch`, that error would also end the process.
    schedule = new Cron(REPORT_AT, { timezone: 'UTC', catch: true }, report)
    await once(server.listen(Number(PORT), HOST), 'listening')
    console.log(`${node.name} serves port ${PORT}`)
    if (!signal.aborted) await once(signal, 'abort')
  } catch (error) {
    if (!signal.aborted) throw error
  } finally {
    schedule?.stop()
    setTimeout(() => server.closeAllConnections(), 10_000).unref() // for requests that never end
    await new Promise((done) => server.close(done))
    await node.leave()
  }
}

/** @param {import('hearsay').HearsayNode} node */
function createShop(node) {
  const flags = node.state.map('flags')
  const probes = new Map([
    ['/livez', liveness(node)],
    ['/readyz', readiness(node)],
  ])
  const server = createServer(async (request, response) => {
    const { method, url = '' } = request
    if (!server.listening) response.setHeader('Connection', 'close')
    const probe = probes.get(url)
    if (probe) return probe(request, response)
    if (url !== '/sale') return response.writeHead(404).end()
    try {
      // Check the caller's permission here.
      if (method === 'PUT' || method === 'DELETE') await flags.set('sale', method === 'PUT')
      return response.end(`sale: ${flags.get('sale') ?? false}\n`)
    } catch (error) {
      return response.writeHead(503).end(`${error}\n`)
    }
  })
  return server
}
