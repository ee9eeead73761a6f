// The same few calls over hearsay, Redis and NATS. A process loads only the packages that it uses.

import { createRequire } from 'node:module'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { RateLimiterAbstract } from 'rate-limiter-flexible'
import { requireIn } from '../support/earlier.ts'
import { KEYRING } from '../support/key.ts'
import type { Broker } from '../support/processes.ts'

export type System = Broker | 'hearsay' | 'earlier'

export interface Start {
  /** The first process sends, and the second answers requests. */
  readonly index: number
  /** The server, or the first member of hearsay. */
  readonly address: string | undefined
  readonly members: number
  /** hearsay uses `broadcast` in place of `publish`. */
  readonly usesEvents?: boolean | undefined
  /** Subscribers read with `for await`. ioredis has only listeners. */
  readonly usesLoops?: boolean | undefined
  /** The folder with the release that runs as `earlier`. */
  readonly beside?: string | undefined
}

/** A message of about 100 bytes as JSON. */
export interface Order {
  readonly number: number
  readonly isLast: boolean
  readonly customer: string
  readonly items: readonly number[]
  readonly total: number
}

export interface Client {
  readonly address?: string
  publish(topic: string, messages: readonly Buffer[]): void
  subscribe(topic: string, hear: (message: Uint8Array) => void): Promise<unknown>
  publishValues(topic: string, values: readonly Order[]): void
  subscribeValues(topic: string, hear: (value: Order) => void): Promise<unknown>
  request?(payload: Buffer): Promise<unknown>
  requestByKey?(key: string, payload: Buffer): Promise<unknown>
  write?(keys: readonly string[], value: string): Promise<unknown>
  /** Left out where every process can read a confirmed write. */
  read?(key: string): unknown
  limiter?(): Promise<Pick<RateLimiterAbstract, 'consume' | 'get'>>
  lock?(key: string, section: () => Promise<unknown>): Promise<unknown>
}

/** The folders with the packages that only this benchmark needs. */
export const PACKAGES: Readonly<Record<Broker, URL>> = {
  nats: new URL('../../../bench/messages/nats/', import.meta.url),
  redis: new URL('../../../bench/messages/redlock/', import.meta.url),
}
export const CONNECT: Readonly<Record<System, (start: Start) => Promise<Client>>> = {
  hearsay: (start) => hearsay(start, (path) => import(path)),
  earlier: (start) => hearsay(start, async (path) => requireIn(start.beside ?? '', path)),
  redis,
  nats,
}

/** A pipeline of ioredis copies its messages, which slows larger ones down. */
const PIPELINED_BYTES_MAX = 4096
const LIMIT = { points: 1e9, duration: 60 }
const LEASE_MS = 30_000

interface Entries {
  readonly hearsay: typeof import('hearsay')
  readonly 'hearsay/limits/flexible': typeof import('hearsay/limits/flexible')
}
type Load = <Path extends keyof Entries>(path: Path) => Promise<Entries[Path]>

async function readAll<T>(messages: AsyncIterable<T>, take: (message: T) => void): Promise<void> {
  for await (const message of messages) take(message)
}

async function hearsay(
  { index, address, members, usesEvents, usesLoops }: Start,
  load: Load,
): Promise<Client> {
  const { createNode } = await load('hearsay')
  const node = await createNode({
    name: `p${index}`,
    bind: '127.0.0.1:0',
    logger: false,
    keyring: KEYRING,
    ...(address !== undefined && { join: address }),
  })
  if (address !== undefined) await node.ready({ atLeast: members })
  node.onRequest('echo', ({ payload }) => payload)
  const map = node.state.map('bench')
  return {
    address: node.address,
    publish(name, messages) {
      const topic = node.topic(name, { receipts: false })
      for (const one of messages) void (usesEvents ? node.broadcast(name, one) : topic.publish(one))
    },
    async subscribe(name, hear) {
      if (usesEvents) node.on('user', (event) => event.name === name && hear(event.payload))
      else if (usesLoops)
        void readAll(await node.topic(name).subscribe(), ({ payload }) => hear(payload))
      else await node.topic(name).subscribe(({ payload }) => hear(payload))
    },
    publishValues(name, values) {
      const topic = node.topic<Order>(name, { receipts: false })
      for (const one of values) void topic.publish(one)
    },
    subscribeValues: (name, hear) => node.topic<Order>(name).subscribe(({ value }) => hear(value)),
    request: (payload) => node.request('p1', 'echo', payload),
    requestByKey: (key, payload) => node.request({ key }, 'echo', payload),
    async write(keys, value) {
      await Promise.all(keys.map((key) => map.set(key, value)))
      await nextTurn()
    },
    read: (key) => map.get(key),
    limiter: async () => (await load('hearsay/limits/flexible')).flexibleLimiter(node, LIMIT),
    lock: (key, section) => node.lock(key, section),
  }
}

async function redis({ address }: Start): Promise<Client> {
  const { Redis } = await import('ioredis')
  const client = new Redis(`redis://${address}`)
  await client.ping()
  const { default: Redlock } = createRequire(PACKAGES.redis)('redlock')
  const redlock = new Redlock([client], { retryCount: -1 })
  return {
    publish(topic, messages) {
      if (messages.length > 1 && messages.every(({ length }) => length <= PIPELINED_BYTES_MAX))
        void client.pipeline(messages.map((one) => ['publish', topic, one])).exec()
      else for (const one of messages) void client.publish(topic, one)
    },
    subscribe: (topic, hear) =>
      client
        .duplicate()
        .on('messageBuffer', (_: Buffer, message: Buffer) => hear(message))
        .subscribe(topic),
    publishValues(topic, values) {
      void client.pipeline(values.map((one) => ['publish', topic, JSON.stringify(one)])).exec()
    },
    subscribeValues: (topic, hear) =>
      client
        .duplicate()
        .on('message', (_: string, text: string) => hear(JSON.parse(text)))
        .subscribe(topic),
    write: (keys, value) =>
      client.pipeline(keys.map((key) => ['hset', 'bench', key, value])).exec(),
    async limiter() {
      const { RateLimiterRedis } = await import('rate-limiter-flexible')
      return new RateLimiterRedis({ storeClient: client, ...LIMIT })
    },
    lock: (key, section) => redlock.using([key], LEASE_MS, section),
  }
}

interface NatsMessage {
  readonly data: Uint8Array
  string(): string
  respond(data: Uint8Array): void
}

async function nats({ index, address, usesLoops }: Start): Promise<Client> {
  const { connect } = createRequire(PACKAGES.nats)('@nats-io/transport-node')
  const client = await connect({ servers: address, noAsyncTraces: true })
  const listen = (subject: string, take: (message: NatsMessage) => void) => {
    if (usesLoops) void readAll(client.subscribe(subject), take)
    else
      client.subscribe(subject, { callback: (_: unknown, message: NatsMessage) => take(message) })
    return client.flush()
  }
  if (index === 1) await listen('echo', (message) => message.respond(message.data))
  return {
    publish(topic, messages) {
      for (const one of messages) client.publish(topic, one)
    },
    subscribe: (topic, hear) => listen(topic, ({ data }) => hear(data)),
    publishValues(topic, values) {
      for (const one of values) client.publish(topic, JSON.stringify(one))
    },
    subscribeValues: (topic, hear) => listen(topic, (one) => hear(JSON.parse(one.string()))),
    request: (payload) => client.request('echo', payload, { timeout: 10_000 }),
  }
}
