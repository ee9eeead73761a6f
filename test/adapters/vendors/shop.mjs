// One of two processes of a shop, under the SDK that `--import` has set up. The worker serves. The web process plays
// each scene in a span of that name, and prints what its callbacks have seen. Both end when their input does.

import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { trace } from '@opentelemetry/api'
import { createNode } from 'hearsay'
import { expressStore } from 'hearsay/limits'
import { runOnce } from 'hearsay/once'
import { openTelemetry } from 'hearsay/otel'
import { simCluster } from 'hearsay/testing'

const { NAME, SEED, API, SETUP } = process.env
const { inSpan, flush } = await apiOf(await import(API))
const mark = (name) => inSpan(name, async () => {})
const nothing = () => {}
const tickOf = (day) => {
  const date = new Date(Date.UTC(2030, 0, day, 3))
  return { date, triggeredAt: date }
}

function soldOut() {
  throw Object.assign(new Error('sold out'), { code: 'E_STOCK' })
}

/** The application makes its own spans with the API of its vendor. */
async function apiOf(api) {
  if (API === 'dd-trace') return { inSpan: (name, work) => api.default.trace(name, () => work()) }
  if (API.includes('sentry'))
    return { inSpan: (name, work) => api.startSpan({ name }, work), flush: () => api.close() }
  const { sdk } = await import(SETUP)
  const inSpan = (name, work) =>
    trace.getTracer('shop').startActiveSpan(name, (span) => work().finally(() => span.end()))
  return { inSpan, flush: () => sdk.shutdown() }
}

const common = {
  label: 'test',
  bind: '127.0.0.1:0',
  logger: { debug: nothing, info: nothing, warn, error: nothing },
}
const node = await createNode({ ...common, name: NAME, join: SEED ?? [], tracing: openTelemetry() })
const tenant = new AsyncLocalStorage()

function warn(_, text) {
  if (text.includes('spans')) console.error(text)
}

async function serve() {
  const stopped = ({ signal }) => once(signal, 'abort')
  node.onRequest('price', () => inSpan('select', async () => 3))
  node.onRequest('stock', soldOut)
  node.onRequest('parse', ({ value }) => value)
  node.onRequest('headers', ({ headers }) => headers)
  node.channel('cache').on(nothing)
  node.on('user', () => mark('in a listener of events'))
  node.singleton('poll', (run) => mark('in a singleton').then(() => stopped(run)))
  await node.topic('orders').subscribe(() => mark('index'))
  await node.topic('room 17').subscribe(nothing)
  await node.topic('prices').subscribe(() => mark('in a listener'))
  const prices = await node.topic('prices').subscribe()
  void (async () => {
    for await (const _ of prices) await mark('in a loop')
  })()
}

async function checkout() {
  await node.lock('order 17', () => node.request('worker', 'price', 'secret'))
  await node.topic('orders').publish('secret')
}

async function play() {
  const plain = await createNode({ ...common, name: 'plain', join: SEED ?? [] })
  plain.onRequest('headers', ({ headers }) => headers)
  await node.ready({ atLeast: 3 })
  const limit = expressStore(node, 'api')
  limit.init({ windowMs: 60_000 })
  const headersAt = async (to, headers) =>
    (await node.request(to, 'headers', '', { headers })).value
  const seen = {}
  let lease

  const scenes = {
    async calls() {
      await node.query('price', 'secret')
      await node.channel('cache').send('worker', 'secret')
      await node.topic('room 17').publish('secret', { headers: { token: 'secret' } })
      await node.once('bill 17', () => mark('write bill').then(() => 'secret'), {
        ttlMs: 3_600_000,
      })
      await (await node.acquire(`invite ann@example.com ${'x'.repeat(300)}`)).release()
      await limit.increment('secret')
    },
    async failures() {
      seen.error = await node.request('worker', 'stock').catch(({ code }) => code)
      await node.request('worker', 'parse', 'secret').catch(nothing)
      await node.lock('slow', ({ signal }) => once(signal, 'abort'), { ttlMs: 1000 }).catch(nothing)
    },
    async refusals() {
      await plain.lock('taken', () => node.lock('taken', nothing, { timeoutMs: 0 }).catch(nothing))
      await node.channel('cache').sendAll('secret')
    },
    async headers() {
      seen.headers = await headersAt('plain', { tenant: 'a' })
      seen.fullHeaders = Object.keys(await headersAt('plain', JSON.parse(process.env.FULL_HEADERS)))
    },
    async 'own traceparent'() {
      seen.ownHeaders = await headersAt('worker', JSON.parse(process.env.OWN_HEADERS))
    },
    async 'hold that outlasts its parent'() {
      lease = await node.acquire('long')
    },
    async 'no spans'() {
      await node.broadcast('deployed', 'secret')
      await node.state.map('flags').set('sale', 'secret', { acks: 'all' })
      await node.presence('room').track('ann')
      await node.claim('cleanup', { ttlMs: 30_000 })
    },
    async 'own storage'() {
      seen.tenant = await tenant.run('a', () => node.lock('tenant', () => tenant.getStore()))
    },
    async 'timer of a scheduler'() {
      const report = runOnce(node, 'report', (_tick) => mark('write report'))
      for (const day of [1, 2]) await report(tickOf(day))
      await runOnce(node, 'mail', (_tick) => soldOut())(tickOf(1)).catch(nothing)
    },
  }
  for (const [name, scene] of Object.entries(scenes)) await inSpan(name, scene)

  // These calls have no span around them.
  for (const _ of [1, 2]) await node.topic('prices').publish('secret')
  await limit.increment('secret')
  await node.lock('alone', nothing)
  for (const _ of [1, 2]) await node.request('plain', 'unknown').catch(nothing)
  await lease.release()
  await plain.leave()
  await simulate()
  return seen
}

/** Plays what needs a crash, a leave or many calls. */
async function simulate() {
  const options = { logger: false, tracing: openTelemetry() }
  const cluster = await simCluster({ nodes: 3, options })
  const [first, second] = cluster.nodes
  await cluster.run(3000)
  const job = ({ signal }) => once(signal, 'abort')
  for (const one of cluster.nodes) {
    void runOnce(one, 'import', job, { withSignal: true, takeOver: false })(tickOf(1))
    await cluster.run(500)
  }
  void first.leave()
  await cluster.run(60_000)
  const skipped = runOnce(second, 'vote', (_tick) => {}, { quorum: 5, onSkip: nothing })
  await cluster.complete(skipped(tickOf(1)))
  const wordOf = (count) => [...String(count)].map((digit) => 'ghijklmnop'[digit]).join('')
  const ask = (_, at) => second.request('n3', wordOf(at)).catch(nothing)
  await cluster.complete(inSpan('many names', () => Promise.all(Array.from({ length: 120 }, ask))))
  await cluster.close()
}

const server = createServer((_, response) =>
  inSpan('checkout', checkout).then(() => response.end()),
)
if (SEED === undefined) {
  await inSpan('start', serve)
  console.log(node.address)
} else {
  const seen = await play()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  console.log(JSON.stringify({ port: server.address().port, seen }))
}
await once(process.stdin.resume(), 'end')
server.close()
await node.leave()
// Datadog sends its last spans when the event loop is empty.
if (flush !== undefined) await flush().then(() => process.exit())
