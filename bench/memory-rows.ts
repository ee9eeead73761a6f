// How to fill each table of docs/limits.md with small entries, through the public API.

import type { Node } from 'hearsay'
import { expressStore } from 'hearsay/limits'
import { type CacheEntry, nextCacheHandler } from 'hearsay/next'
import { socketIoAdapter } from 'hearsay/socketio'
import type { SimCluster } from 'hearsay/testing'

type Add = (at: number) => Promise<unknown>

export interface Row {
  readonly entries: number
  /** The figure is scaled up from so many entries. */
  readonly sample?: number
  readonly nodes?: number
  readonly payloadCopies?: number
  /** The calls settle, and this time passes. Without it they stay open, and no time passes. */
  readonly restMs?: number
  /** The table counts in the budget of the process, so its fixed limit may need more. */
  readonly isCounted?: boolean
  readonly prepare: (node: Node, cluster: SimCluster) => Add | Promise<Add>
}

const LIMITED = { timeoutMs: 60_000 }
const NO_RECEIPTS = { receipts: false } as const
const ignore = () => {}
const times = <T>(length: number, make: (at: number) => T) =>
  Array.from({ length }, (_, at) => make(at))

/** Calls that wait for a second member. */
const waiting = (prepare: Row['prepare']): Row => ({
  ...{ entries: 100_000, nodes: 2, isCounted: true },
  async prepare(node, cluster) {
    for (const one of cluster.nodes) one.onRequest('x', () => '')
    await cluster.complete(cluster.node('n2').topic('x').subscribe(ignore))
    await cluster.complete(node.topic('x').publish(''))
    return await prepare(node, cluster)
  },
})

const kept = (entries: number, prepare: Row['prepare'], more?: Partial<Row>): Row => ({
  entries,
  prepare,
  restMs: 0,
  ...more,
})
const largeEvents = (node: Node) => () => node.broadcast('x', new Uint8Array(2048), { acks: 1 })

/** Rows with several nodes include the entries of all, so they are upper bounds for one. */
export const ROWS: Readonly<Record<string, Row>> = {
  request: waiting((node) => (at) => node.request('n2', 'x', at)),
  unplaced: waiting((node) => (at) => node.request({}, 'y', at)),
  query: waiting((node) => (at) => node.query('x', at).then() as Promise<unknown>),
  send: waiting((node) => (at) => node.channel('x').send('n2', at, LIMITED)),
  sendAll: waiting((node) => (at) => node.channel('x').sendAll(at, LIMITED)),
  publish: waiting((node) => (at) => node.topic('x').publish(at, LIMITED)),
  noReceipts: { ...waiting(toFrozen), restMs: 0 },
  tree: {
    entries: 100_000,
    isCounted: true,
    prepare: (node) => (at) => node.topic('x', NO_RECEIPTS).publish(at),
    nodes: 5,
    payloadCopies: 1,
  },
  join: waiting((_, cluster) => {
    const node = cluster.start('n3')
    return (at) => node.request('n2', 'x', at, LIMITED)
  }),
  unsent: { entries: 4096, nodes: 2, prepare: (node) => (at) => node.broadcast('x', at) },
  events: kept(16_384, (node) => (at) => node.broadcast('x', at)),
  payloads: kept(32_768, largeEvents),
  fetched: kept(32_768, largeEvents, { nodes: 2, sample: 4000, restMs: 40_000 }),
  fetches: kept(65_536, withoutTcp, { nodes: 2, sample: 4000, restMs: 3000, isCounted: true }),
  relayed: kept(1024, relayed, { nodes: 4, payloadCopies: 2 }),
  iterator: kept(1024, (node) => unread(node, 'x')),
  iterator64KiB: kept(1024, (node) => unread(node, 'x'.repeat(65_536))),
  loop: kept(100_000, loop, { isCounted: true }),
  topics: kept(1_000_000, (node) => (at) => node.topic(`room ${at}`).subscribe(ignore), {
    isCounted: true,
  }),
  lists: kept(1_000_000, lists, { nodes: 2, sample: 20_000, isCounted: true }),
  lastMessages: kept(50_000, (node) => (at) => node.topic(`room ${at}`).publish('')),
  keys: kept(300_000, (node) => (at) => node.claim(`job ${at}`, { ttlMs: 3_600_000 })),
  lines: kept(50_000, lines, { sample: 4000, restMs: 40_000 }),
  counts: kept(200_000, (node) => {
    const store = expressStore(node, 'api')
    return (at) => store.increment(`client ${at}`)
  }),
  presence: kept(20_000, (node) => async (at) => node.presence('room').track(`user ${at}`), {
    restMs: 1000,
  }),
  questions: { entries: 25_000, sample: 5000, nodes: 2, prepare: questions },
  nextValues: kept(100_000, nextValues, { sample: 5000 }),
  nextTags: kept(150_000, (node) => {
    const handler = nextCacheHandler(async () => node)
    // Many share an event, since kept events are a table of their own.
    const tagsFrom = (first: number) => times(1000, (at) => `product ${first + at}`.padEnd(20))
    return (at) => handler.updateTags(at % 1000 === 0 ? tagsFrom(at) : [])
  }),
}

function toFrozen(node: Node, cluster: SimCluster): Add {
  cluster.freeze('n2', 3000)
  return (at) => node.topic('x', NO_RECEIPTS).publish(at)
}

function withoutTcp(node: Node, cluster: SimCluster): Add {
  cluster.block('tcp', ['n2'])
  return largeEvents(node)
}

function relayed(node: Node, cluster: SimCluster): Add {
  for (const one of cluster.nodes) one.channel('x').on(ignore)
  return () => node.channel('x').sendAll(new Uint8Array(65_536))
}

function unread(node: Node, text: string): Add {
  node.events()
  return () => node.broadcast('x', text)
}

async function loop(node: Node, cluster: SimCluster): Promise<Add> {
  await cluster.complete(node.topic('y').subscribe())
  return (at) => node.topic('y').publish(at)
}

/** The first call fetches the whole list. */
async function lists(node: Node, cluster: SimCluster): Promise<Add> {
  await cluster.complete(
    Promise.all(times(20_000, (at) => cluster.node('n2').topic(`room ${at}`).subscribe(ignore))),
  )
  return () => node.topic('x').subscribers()
}

/** The calls of a worker give up, and their places at the voter stay. */
async function lines(node: Node, cluster: SimCluster): Promise<Add> {
  const worker = cluster.start('worker', { outboundOnly: true })
  await cluster.run(6000)
  const hold = () => new Promise(ignore)
  times(4000, (at) => node.lock(`key ${at}`, hold, { leaseMs: 3_600_000 }).catch(ignore))
  await cluster.run(6000)
  return (at) => worker.lock(`key ${at}`, ignore, { timeoutMs: 1000 }).catch(ignore)
}

async function questions(node: Node, cluster: SimCluster): Promise<Add> {
  const adapterOf = (one: Node) =>
    new (socketIoAdapter(one, { requestsTimeout: 600_000 }))({ name: '/', server: {} })
  const adapter = adapterOf(node)
  adapterOf(cluster.node('n2'))
  await cluster.complete(adapter.serverCount())
  return () => adapter.fetchSockets({ rooms: new Set() })
}

function nextValues(node: Node): Add {
  const handler = nextCacheHandler(async () => node)
  const entry = async (): Promise<CacheEntry> => ({
    value: new ReadableStream({ start: (controller) => controller.close() }),
    ...{ tags: [], timestamp: performance.now(), stale: 60, revalidate: 60, expire: 3600 },
  })
  return (at) => handler.set(`key ${at}`, entry())
}
