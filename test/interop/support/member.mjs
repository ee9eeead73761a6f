// One member of a given release: node member.mjs DIST OPTIONS. Reads calls as JSON lines, writes
// answers and what it hears as JSON lines. The first release has no channels, requests or topics.

import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'

const [, , dist, options] = process.argv
const { codecs, createNode } = await import(pathToFileURL(`${dist}/index.js`).href)
const node = await createNode(JSON.parse(options))
const print = (record) => process.stdout.write(`${JSON.stringify(record)}\n`)

node.on('user', ({ name, text, author }) => print({ event: { kind: 'user', name, text, author } }))
for (const kind of ['member-leave', 'member-failed']) {
  node.on(kind, ({ member }) => print({ event: { kind, name: member.name } }))
}

node.on('gap', ({ topics }) => print({ event: { kind: 'gap', name: String(topics) } }))
node.onMessage((payload) => {
  print({ event: { kind: 'message', text: new TextDecoder().decode(payload) } })
})

/** Returns a listener that prints each message as an event. */
function printAs(kind, name) {
  return ({ from, text }) => print({ event: { kind, name, text, author: from } })
}

/** Sends all texts without waiting in between, and returns what became of each. */
async function deliverAll(texts, send) {
  const deliveries = await Promise.all(texts.map((text) => send(text)))
  return deliveries.map(({ taken, failed }) => ({ taken, failed: failed.map(showRefusal) }))
}

const showRefusal = ({ name, error }) => `${name}: ${error.reason ?? error}`
const unsubscribeByTopic = new Map()

node.channel?.('greetings').on(() => {})
node.onRequest?.('echo', ({ from, text }) => `${node.name} to ${from}: ${text}`)
node.onRequest?.('fail', ({ text }) => Promise.reject(new Error(text)))

const scheduled = []
let isUnscheduled = false
let limitStore

const calls = {
  alive: () =>
    node
      .members({ status: 'alive' })
      .map((member) => member.name)
      .sort(),
  broadcast: async (name, payload) => void (await node.broadcast(name, payload)),
  setOwn: async (key, value) => void (await node.state.own.set(key, value)),
  ownOf: (name, key) => node.state.of(name).get(key)?.text,
  setShared: async (key, value, acks) => {
    await node.state.map('config').set(key, value, acks === undefined ? {} : { acks })
  },
  deleteShared: async (key) => void (await node.state.map('config').delete(key)),
  allShared: () =>
    node.state
      .map('config')
      .entries()
      .map(({ key, value }) => `${key}=${value}`)
      .sort(),
  shared: (key) => node.state.map('config').get(key),
  add: async (by) => void (await node.state.counter('visits').add(by)),
  count: () => node.state.counter('visits').value,
  send: async (to, text) => {
    await node.send(to, new TextEncoder().encode(text), { reliable: true })
  },
  sendTo: async (to, text) => {
    const taken = () => 'taken'
    return await node
      .channel('greetings')
      .send(to, text)
      .then(taken, ({ reason }) => reason)
  },
  listen: (name) => void node.channel(name).on(printAs('channel', name)),
  sendAll: (name, texts) => deliverAll(texts, node.channel(name).sendAll),
  request: (to, name, texts) =>
    Promise.all(texts.map(async (text) => (await node.request(to, name, text)).text)),
  requestCode: (to, name, options) => node.request(to, name, '', options).catch(({ code }) => code),
  query: async (name, payload) => {
    const { answers, failed, missing } = await node.query(name, payload)
    const texts = answers.map(({ text }) => text).sort()
    return { answers: texts, failed: failed.map(showRefusal), missing }
  },
  subscribe: async (name) => {
    unsubscribeByTopic.set(name, await node.topic(name).subscribe(printAs('topic', name)))
  },
  unsubscribe: (name) => void unsubscribeByTopic.get(name)(),
  subscribers: (name) => node.topic(name).subscribers(),
  publish: (name, texts) => deliverAll(texts, node.topic(name).publish),
  publishWithoutReceipts: async (name, texts) => {
    for (const text of texts) await node.topic(name, { receipts: false }).publish(text)
  },
  // Earlier releases ignore the options for types and headers.
  serveJson: async (name) => {
    const type = { codec: codecs.json() }
    const note = ({ from, text, headers = {} }) =>
      printAs('json', name)({ from, text: `${text} ${JSON.stringify(headers)}` })
    const fail = (message) => {
      note(message)
      throw Object.assign(new Error('none left'), { code: 'SOLD_OUT' })
    }
    node.channel(name, type).on(note)
    node.onRequest(name, fail, type)
    await node.topic(name, type).subscribe(note)
  },
  sendEachKind: async (to, name, payload, options) => ({
    channel: await node
      .channel(name)
      .send(to, payload, options)
      .then(
        () => 'taken',
        ({ reason }) => reason,
      ),
    topic: (await node.topic(name).publish(payload, options)).taken,
    request: await node
      .request(to, name, payload, options)
      .catch(({ reason, message, cause }) => ({ reason, message, code: cause?.code })),
  }),
  metric: (name) => node.metrics()[name],
  ownerCount: () => node.owners('', 100).length,
  runOnce: async (keys, options) => {
    const ran = []
    await Promise.all(keys.map((key) => node.once(key, () => ran.push(key), options)))
    return ran
  },
  // Asks for the job of each tenth of a second, as a scheduler would, and offers a singleton.
  schedule: (options) => {
    const tell = (kind, name) => print({ event: { kind, name: `${name} ${options.quorum}` } })
    let tick
    setInterval(() => {
      const now = process.hrtime.bigint() / 100_000_000n
      if (now === tick || isUnscheduled) return
      tick = now
      const key = `tick ${now} ${options.quorum}`
      scheduled.push(node.once(key, () => tell('job', now), options).catch(() => {}))
    }, 50).unref()
    const task = ({ signal }) => {
      tell('task', `${process.hrtime.bigint()} begins`)
      signal.addEventListener('abort', () => tell('task', `${process.hrtime.bigint()} ends`))
    }
    node.singleton?.(`task ${options.quorum}`, task, options)
  },
  unschedule: async () => {
    isUnscheduled = true
    await Promise.all(scheduled)
  },
  lockedSpans: async (key, options) => {
    const section = async () => {
      const from = Number(process.hrtime.bigint())
      await new Promise((resolve) => setTimeout(resolve, 10))
      return [from, Number(process.hrtime.bigint())]
    }
    return node.lock ? await Promise.all([1, 2].map(() => node.lock(key, section, options))) : []
  },
  holdLock: (key, options) =>
    new Promise((begun) => void node.lock(key, () => new Promise(() => begun()), options)),
  // Gives one tick of a scheduler to a job that never ends.
  tick: async (name, plannedMs) => {
    const { runOnce } = await import(pathToFileURL(`${dist}/adapters/once.js`).href)
    const job = () => new Promise(() => print({ event: { kind: 'job', name } }))
    const date = new Date(plannedMs)
    void runOnce(node, name, job, { takeOver: true })({ date, triggeredAt: date })
  },
  // Gives one tick to each job, which throws if it has a code. Returns the jobs that ran here.
  runScheduled: async (names, afterMs, code) => {
    const { runOnce } = await import(pathToFileURL(`${dist}/adapters/once.js`).href)
    const date = new Date(Date.UTC(2200, 0) + afterMs)
    const ran = []
    const tick = (name) => {
      const job = () =>
        ran.push(name) && code && Promise.reject(Object.assign(new Error(), { code }))
      return runOnce(node, name, job)({ date, triggeredAt: date })
    }
    await Promise.allSettled(names.map(tick))
    return ran
  },
  histories: async (names) => {
    const { jobHistory } = await import(pathToFileURL(`${dist}/adapters/once.js`).href)
    return await Promise.all(names.map((name) => jobHistory(node, name)))
  },
  askForLock: (key, options) => node.lock(key, () => 'ran', options).catch(({ code }) => code),
  leaveAndStay: async (options) => await node.leave(options),
  // The process then exits unless hearsay keeps it alive.
  stopReading: () => void process.stdin.unref(),
  limit: async (method, keys) => {
    const { expressStore } = await import(pathToFileURL(`${dist}/adapters/limits.js`).href)
    await node.ready()
    limitStore ??= expressStore(node, 'api')
    limitStore.init({ windowMs: 3_600_000 })
    return await Promise.all(
      keys.map(async (key) => (await limitStore[method](key))?.totalHits ?? 0),
    )
  },
  silentInViews: async () => (await node.views({ timeoutMs: 1500 })).silent,
  stateReady: async () => void (await node.state.ready({ required: true })),
  leave: async () => await node.leave(),
}

for await (const line of createInterface({ input: process.stdin })) {
  const { id, call, given } = JSON.parse(line)
  try {
    print({ id, result: (await calls[call](...given)) ?? null })
  } catch (error) {
    print({ id, error: String(error) })
  }
  if (call === 'leave') process.exit(0)
}
