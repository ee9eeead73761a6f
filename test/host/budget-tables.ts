// The tables that budget-meter.ts measures, and how to add an entry to each.

import { jobHistory, runOnce } from '../../src/adapters/once.ts'
import type { Node } from '../../src/host/index.ts'
import { codecs } from '../../src/index.ts'
import type { SimCluster } from '../../src/testing/index.ts'

type Add = (at: number) => PromiseLike<unknown>
/** The signal ends the entries that do not end by themselves. */
type Prepare = (node: Node, cluster: SimCluster, signal: AbortSignal) => Add | Promise<Add>

interface Table {
  readonly prepare: Prepare
  /** The cluster has one member. Otherwise two further ones are paused while the table fills. */
  readonly isAlone?: boolean
}

/** The bytes of one entry. */
export interface Usage {
  readonly countedBytes: number
  readonly heapBytes: number
  /** What the budget still counts after its end. */
  readonly keptBytes: number
}

const LIMITED = { timeoutMs: 60_000 }
const NO_RECEIPTS = { receipts: false } as const
const TICK = { date: new Date(0), triggeredAt: new Date(0) }
const ignore = () => {}
const longText = () => Buffer.alloc(5000, 'a').toString()

const loops =
  (count: number, type?: object): Prepare =>
  async (node, cluster, signal) => {
    const topic = node.topic('y', { ...NO_RECEIPTS, ...type })
    for (let at = 0; at < count; at++) await cluster.complete(topic.subscribe({ signal }))
    return (at) => topic.publish(type ? { at, text: 'a'.repeat(300), list: [{}, { at }] } : at)
  }

/** Publishes so many messages to each of two topics in turn. A change of the topic ends a burst. */
const inTurn =
  (count: number): Prepare =>
  (node) =>
  (at) => {
    const topic = node.topic(at % 2 === 0 ? 'x' : 'z', NO_RECEIPTS)
    return Promise.all(Array.from({ length: count }, () => topic.publish(at)))
  }

const OF_MESSAGES: Readonly<Record<string, Prepare>> = {
  requests: (node) => (at) => node.request('n2', 'x', at),
  'requests without a handler': (node) => (at) => node.request({}, 'y', at),
  queries: (node) => (at) => node.query('x', at),
  'calls of send': (node) => (at) => node.channel('x').send('n2', at),
  'calls of send with long texts': (node) => () => node.channel('x').send('n2', longText()),
  'calls of sendAll with long texts': (node) => () => node.channel('x').sendAll(longText()),
  'calls of publish with a time limit': (node) => (at) => node.topic('x').publish(at, LIMITED),
  'calls of publish with long texts': (node) => () => node.topic('x').publish(longText()),
  'messages without receipts': inTurn(1),
  'bursts of messages without receipts': inTurn(10),
  'calls before the join': (_, cluster) => {
    const node = cluster.start('new')
    return (at) => node.request('n2', 'x', at, LIMITED)
  },
  subscriptions: (node, _, signal) => {
    const stops: (() => void)[] = []
    signal.onabort = () => stops.map((stop) => stop())
    return async (at) => stops.push(await node.topic(`room ${at}`).subscribe(ignore))
  },
  loops: (node, _, signal) => (at) => node.topic(`room ${at}`).subscribe({ signal }),
  'unread messages of one loop': loops(1),
  'unread messages of twenty loops': loops(20),
  'unread values': loops(2, { codec: codecs.json() }),
}

const OF_CALLS: Readonly<Record<string, Prepare>> = {
  'writes with acks': (node) => () => node.state.counter('rows').add(1, { acks: 'all' }),
  'calls of state.sync': (node) => () => node.state.sync(),
  'calls of state.ready': (node) => () => node.state.ready(),
  'calls of state.compare': (node) => () => node.state.compare('m', 'k'),
  'calls of ready': (node, _, signal) => () => node.ready({ atLeast: 9, signal }),
  'calls of join': (node, _, signal) => () => node.join('n2', { signal }),
  'calls of coverage': (node, _, signal) => () => node.coverage('1-00000000', { signal }),
  'calls of holder': (node) => (at) => node.holder(`device ${at}`),
  'calls of jobHistory': (node) => (at) => jobHistory(node, `report ${at}`),
}

const hangingRuns = (options: object): Table => ({
  isAlone: true,
  prepare(node, _, signal) {
    const ended = new Promise((end) => signal.addEventListener('abort', end))
    return (at) => runOnce(node, `sync ${at}`, (_: object) => ended, options)(TICK)
  },
})

export const TABLES: Readonly<Record<string, Table>> = {
  ...Object.fromEntries(
    Object.entries({ ...OF_MESSAGES, ...OF_CALLS }).map(([name, prepare]) => [name, { prepare }]),
  ),
  singletons: {
    isAlone: true,
    prepare(node, _, signal) {
      const stops: (() => unknown)[] = []
      signal.onabort = () => stops.map((stop) => stop())
      return async (at) => stops.push(node.singleton(`device ${at}`, ignore))
    },
  },
  'keyed requests that wait for their turn': {
    isAlone: true,
    prepare(node, _, signal) {
      const ended = new Promise((end) => signal.addEventListener('abort', end))
      node.onRequest('turn', () => ended.then(() => ''), { inTurn: true })
      return (at) => node.request({ key: `room ${at % 10}` }, 'turn', at)
    },
  },
  'hanging scheduled runs': hangingRuns({}),
  'hanging scheduled runs with takeOver and noOverlap': hangingRuns({
    takeOver: true,
    noOverlap: true,
  }),
}
