// Every public call of a node and of the adapters, by the policies that apply to it. `complete.test.ts`
// fails for a call that is missing here.

import { graphqlPubSub } from '../../../src/adapters/graphql.ts'
import { flexibleLimiter } from '../../../src/adapters/limits/flexible.ts'
import { expressStore, fastifyStore, honoStore, nestStorage } from '../../../src/adapters/limits.ts'
import { mqEmitter } from '../../../src/adapters/mqemitter.ts'
import { nextCacheHandler } from '../../../src/adapters/next.ts'
import { jobHistory, runCoordinator, runCronJobsOnce, runOnce } from '../../../src/adapters/once.ts'
import { socketIoAdapter } from '../../../src/adapters/socketio.ts'
import type { Node } from '../../../src/host/index.ts'
import { type SimCluster, type SimNodeOptions, simCluster } from '../../../src/testing/index.ts'

/** The name of every request, topic, channel and key here. */
export const NAME = 'invoice'
const keyOf = (byte: number) => new Uint8Array(32).fill(byte + 1)
const nothing = () => {}
const custom = (node: Node) => node.state.custom<number>(NAME, { merge: Math.max })

/** Two members. `lines` has the warnings and errors of both. */
export async function pair(more: SimNodeOptions = {}) {
  const lines: string[] = []
  const write = (fields: object, text: string) => lines.push(`${text} ${Object.values(fields)}`)
  const logger = { trace: nothing, debug: nothing, info: nothing, warn: write, error: write }
  const cluster = await simCluster({ nodes: 2, options: { logger, keyring: [keyOf(0)], ...more } })
  await cluster.run(3000)
  const [node, other] = [cluster.node('n1'), cluster.node('n2')]
  return { cluster, lines, node, other, [Symbol.asyncDispose]: () => cluster.close() }
}

/** Gives the second member the handler and the listeners. */
export async function serve({ cluster, other }: { cluster: SimCluster; other: Node }) {
  other.onRequest(NAME, () => '')
  other.channel(NAME).on(nothing)
  await cluster.complete(other.topic(NAME).subscribe(nothing))
  await cluster.run(1000)
}

/** The objects whose methods the tables name. */
export const handlesOf = (node: Node): Readonly<Record<string, object>> => ({
  node,
  once: { jobHistory: jobHistory.bind(undefined, node) },
  keys: node.keys,
  channel: node.channel(NAME),
  topic: node.topic(NAME),
  presence: node.presence(NAME),
  state: node.state,
  own: node.state.own,
  map: node.state.map(NAME),
  multi: node.state.multi(NAME),
  custom: custom(node),
  set: node.state.set(NAME),
  counter: node.state.counter(NAME),
  flag: node.state.flag(NAME),
  max: node.state.max(NAME),
})

/** `name`: its errors contain `NAME`. */
export type Trait = 'timeoutMs' | 'signal' | 'name'
const WAITS: Trait[] = ['timeoutMs', 'signal']
const NAMED: Trait[] = [...WAITS, 'name']
const WRITES: Trait[] = ['timeoutMs', 'name']
const ALL = { acks: 'all' }

type Call = readonly [traits: Trait[], args: readonly unknown[], options?: object]

/** The calls with options, which follow these arguments. Words after the method name a variant. */
export const CALLS: Readonly<Record<string, Call>> = {
  'node.request': [NAMED, ['n2', NAME, '']],
  'node.request to any member': [NAMED, [{}, NAME, '']],
  'node.request by key': [NAMED, [{ key: 'k' }, NAME, '']],
  'node.query': [NAMED, [NAME, '']],
  'node.lock': [NAMED, [NAME, nothing]],
  'node.acquire': [NAMED, [NAME]],
  'node.holder': [NAMED, [NAME]],
  'node.claim': [NAMED, [NAME], { ttlMs: 30_000 }],
  'node.once': [NAMED, [NAME, nothing], { ttlMs: 3_600_000 }],
  'node.once with wait': [NAMED, [NAME, nothing], { ttlMs: 3_600_000, wait: true }],
  'node.singleton': [['name'], [NAME, nothing]],
  'node.ready': [WAITS, [], { atLeast: 3 }],
  'node.join': [WAITS, ['n2']],
  'node.leave': [WAITS, []],
  'node.ping': [WAITS, ['n2']],
  'node.investigate': [WAITS, ['n2']],
  'node.views': [WAITS, []],
  'node.coverage': [WAITS, ['1-00000000']],
  'node.events': [['signal'], []],
  'node.broadcast': [['name'], [NAME, '']],
  'node.send': [[], ['n2', Uint8Array.of(1)]],
  'node.members': [[], []],
  'node.owner': [[], [NAME]],
  'node.owners': [[], [NAME, 1]],
  'node.onOwner': [[], [NAME, nothing]],
  'node.onRequest': [[], [NAME, nothing]],
  'node.channel': [[], [NAME]],
  'node.topic': [[], [NAME]],
  'once.jobHistory': [NAMED, [NAME]],
  'keys.list': [WAITS, []],
  'keys.install': [WAITS, [keyOf(1)]],
  'keys.use': [WAITS, [keyOf(0)]],
  'keys.remove': [WAITS, [keyOf(1)]],
  'channel.send': [NAMED, ['n2', '']],
  'channel.sendAll': [NAMED, ['']],
  'topic.publish': [NAMED, ['']],
  'topic.subscribers': [WAITS, []],
  'topic.subscribe': [['signal', 'name'], [nothing]],
  'topic.subscribe for a loop': [['signal', 'name'], []],
  'state.sync': [WAITS, []],
  'state.ready': [WAITS, [], { required: true, keys: ['m/absent'] }],
  'state.compare': [WAITS, [NAME, 'k', 'map']],
  'state.map': [[], [NAME]],
  'state.multi': [[], [NAME]],
  'state.custom': [[], [NAME], { merge: Math.max }],
  'own.set': [WRITES, [NAME, 1], ALL],
  'own.delete': [WRITES, [NAME], ALL],
  'map.set': [WRITES, ['k', 1], ALL],
  'map.update': [WRITES, ['k', () => 1], ALL],
  'map.delete': [WRITES, ['k'], ALL],
  'multi.set': [WRITES, ['k', 1], ALL],
  'multi.delete': [WRITES, ['k'], ALL],
  'custom.merge': [WRITES, ['k', 1], ALL],
  'set.add': [WRITES, ['k'], ALL],
  'set.remove': [WRITES, ['k'], ALL],
  'set.clear': [WRITES, [], ALL],
  'counter.add': [WRITES, [1], ALL],
  'counter.delete': [WRITES, [], ALL],
  'flag.raise': [WRITES, [], ALL],
  'max.offer': [WRITES, [1], ALL],
  ...Object.fromEntries(
    ['state', 'map', 'multi', 'custom', 'set', 'counter', 'flag', 'max'].map(
      (handle): [string, Call] => [`${handle}.watch`, [['signal'], []]],
    ),
  ),
}

/** Returns a function that makes the call of this row, with further options. */
export function callOf(node: Node, name: string): (options: object) => unknown {
  const [handle = '', method = ''] = name.split(/[. ]/)
  const owner = Object(handlesOf(node)[handle])
  const [, args = [], usual] = CALLS[name] ?? []
  return (options) => owner[method](...args, { ...usual, ...options })
}

/** The spans of these calls with the option `tracing`, on both members. Other calls make none. */
export const SPANS: Readonly<Record<string, readonly string[]>> = {
  'node.request': ['request', 'answer'],
  'node.request to any member': ['request', 'answer'],
  'node.request by key': ['request', 'answer'],
  'node.query': ['query', 'answer'],
  'node.lock': ['lock wait', 'lock hold'],
  'node.acquire': ['lock wait', 'lock hold'],
  'node.once': ['once', 'job'],
  'node.once with wait': ['once', 'job'],
  'channel.send': ['send', 'process'],
  'channel.sendAll': ['send', 'process'],
  'topic.publish': ['publish', 'process'],
}

type Callback = readonly [
  register: (node: Node, callback: () => never) => unknown,
  cause: (other: Node, round: number, cluster: SimCluster) => unknown,
]

function emitOnce(node: Node): void {
  const emitter = mqEmitter(node)
  emitter.emit({ topic: NAME })
  emitter.close(nothing)
}

/** The callbacks that no caller awaits. */
export const CALLBACKS: Readonly<Record<string, Callback>> = {
  'node.on': [(node, call) => node.on('user', call), (other) => other.broadcast(NAME, '')],
  'node.onMessage': [
    (node, call) => node.onMessage(call),
    (other) => other.send('n1', Uint8Array.of(99)),
  ],
  'node.onRequest': [
    (node, call) => node.onRequest(NAME, call),
    (other) => other.request('n1', NAME).catch(nothing),
  ],
  'node.onOwner': [
    (node, call) => node.onOwner(NAME, call, { tags: { round: '1' } }),
    (other, round) => other.setTags({ round: String(round) }),
  ],
  'node.singleton': [
    (node, call) => node.singleton(NAME, call, { tags: { runs: 'yes' } }),
    async (_other, _round, cluster) => {
      await cluster.node('n1').setTags({})
      cluster.after(500, () => void cluster.node('n1').setTags({ runs: 'yes' }))
    },
  ],
  'keys.onChange': [
    (node, call) => node.keys.onChange(call),
    (other, round) => other.keys.install(keyOf(round)),
  ],
  'channel.on': [
    (node, call) => node.channel(NAME).on(call),
    (other) => other.channel(NAME).send('n1', ''),
  ],
  'topic.subscribe': [
    (node, call) => node.topic(NAME).subscribe(call),
    (other) => other.topic(NAME).publish(''),
  ],
  'presence.onChange': [
    (node, call) => node.presence(NAME).onChange(call),
    (other, round) => other.presence(NAME).track(`user ${round}`),
  ],
  graphqlPubSub: [
    (node, call) => graphqlPubSub(node).subscribe(NAME, call, {}),
    (other) => graphqlPubSub(other).publish(NAME, 1),
  ],
  mqEmitter: [(node, call) => mqEmitter(node).on(NAME, call), emitOnce],
}

type Adapter = readonly [setUp: (node: Node, options: never) => unknown, wrongOption?: object]
const JOBS = {
  getCronJobs: () =>
    new Map().set(NAME, {
      cronTime: { getNextDateFrom: nothing },
      fireOnTick: nothing,
      waitForCompletion: true,
    }),
}

export const ADAPTERS: Readonly<Record<string, Adapter>> = {
  graphqlPubSub: [graphqlPubSub, { serializer: 'json' }],
  mqEmitter: [mqEmitter],
  socketIoAdapter: [socketIoAdapter, { requestsTimeout: '5s' }],
  expressStore: [(node, options) => expressStore(node, NAME, options), { whenLate: 'guess' }],
  honoStore: [(node, options) => honoStore(node, NAME, options), { whenLate: 'guess' }],
  fastifyStore: [fastifyStore, { whenLate: 'guess' }],
  nestStorage: [nestStorage, { whenLate: 'guess' }],
  flexibleLimiter: [
    (node, options: object) => flexibleLimiter(node, { points: 1, duration: 1, ...options }),
    { whenLate: 'guess' },
  ],
  nextCacheHandler: [
    (node, options) => nextCacheHandler(async () => node, options),
    { bytesMax: '50mb' },
  ],
  runCoordinator: [runCoordinator, { quorum: 'most' }],
  runOnce: [(node, options) => runOnce(node, NAME, nothing, options), { leaseMs: 30 }],
  runCronJobsOnce: [(node, options) => runCronJobsOnce(node, JOBS, options), { onSkip: 'log' }],
}

/** The methods that have neither options nor callbacks. */
export const PLAIN: Readonly<Record<string, string>> = {
  node: 'close config gossip metrics presence remove self setMeta setTags why',
  presence: 'get list track',
  state: 'counter explain flag laggards list max min of query set stats',
  own: 'entries get keys',
  map: 'entries get has keys meta values',
  multi: 'entries get',
  custom: 'entries get',
  set: 'has values',
}
