// A workload of application.mjs: steady calls to a rate limit, a topic, a traced request and shared values.
// The first node makes these calls. The other nodes only subscribe and answer, which makes the topic wide.

import { trace } from '@opentelemetry/api'
import { addExchange } from './exchange.mjs'
import { startTracing } from './tracing.mjs'

const pricesOn = (node) => node.topic('prices', { receipts: false })

export async function start({ name, members, clients, limit, createNode, load, repeat }) {
  const journal = { published: 0, hits: [], confirmed: [], spans: [], failed: [], left: [] }
  const node = await createNode({ ...members[0], tracing: await startTracing(load, journal.spans) })
  const orders = node.state.map('orders')
  const keys = () => orders.entries().map(({ key }) => key)
  const fromFolder = keys()
  const store = (await load('adapters/limits')).expressStore(node, 'api')
  store.init({ windowMs: 3_600_000, limit })
  node.on('member-failed', ({ member }) => journal.failed.push(member.name))
  node.on('member-leave', ({ member }) => journal.left.push(member.name))
  node.onRequest('order', () => 'taken')
  const nodes = [node, ...(await Promise.all(members.slice(1).map((one) => createNode(one))))]
  await node.state.ready({ required: true, timeoutMs: 100_000 })
  const heardByEach = await Promise.all(nodes.map(subscribe))
  await node.topic('order').subscribe(() => {})

  async function hit(turn) {
    const client = clients[turn % clients.length]
    const { totalHits } = await store.increment(client)
    journal.hits.push({ client, totalHits })
  }

  async function write(turn) {
    const key = `${name} ${turn}`
    await orders.set(key, 'paid', { acks: 'majority' })
    journal.confirmed.push(key)
  }

  const publish = () => pricesOn(node).publish(JSON.stringify([name, ++journal.published]))

  const calls = {
    ...(await addExchange(nodes)),
    useUpLimits: async () => {
      for (let hits = 0; hits < limit; hits++)
        await Promise.all(clients.map((client) => store.increment(client)))
    },
    serve: () => {
      repeat(hit, 50)
      repeat(() => Promise.all([publish(), publish()]), 500)
      repeat(write, 1000)
      repeat(() => order(node), 300)
    },
    isAtWork: () => journal.hits.length >= clients.length && journal.confirmed.length > 0,
    fromFolder: () => fromFolder,
    heard: () => heardByEach,
    published: () => journal.published,
    keys,
  }
  return { nodes, journal, calls }
}

async function subscribe(node) {
  await node.ready()
  // By publisher, the first and last number of each unbroken series of messages.
  const heard = {}
  await pricesOn(node).subscribe(({ text }) => {
    const [publisher, number] = JSON.parse(text)
    heard[publisher] ??= []
    const last = heard[publisher].at(-1)
    if (last?.[1] === number - 1) last[1] = number
    else heard[publisher].push([number, number])
  })
  return heard
}

function order(node) {
  return trace.getTracer('shop').startActiveSpan('checkout', async (span) => {
    await node.request({}, 'order')
    await node.topic('order', { receipts: false }).publish('paid')
    span.end()
  })
}
