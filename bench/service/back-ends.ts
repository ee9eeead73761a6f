// The calls that the service makes, on each back end. Each imports its own packages, because that is
// part of its time to start.

import { randomUUID } from 'node:crypto'
import { KEYRING } from '../support/key.ts'

export interface BackEnd {
  /** The address that further processes join. */
  readonly address?: string
  hit(client: string): unknown
  isOnSale(): boolean | Promise<boolean>
  publish(change: { readonly id: number }): unknown
  lock(key: string): unknown
}

export interface Start {
  readonly index: number
  /** The server, or the first member of hearsay. */
  readonly address: string | undefined
}

export const BACK_ENDS = {
  hearsay: (start) => hearsay(start, {}),
  "with `whenLate: 'estimate'`": (start) => hearsay(start, { whenLate: 'estimate' }),
  Redis: redis,
  'no back end': async () => ({ hit() {}, isOnSale: () => true, publish() {}, lock() {} }),
} satisfies Record<string, (start: Start) => Promise<BackEnd>>

export type System = keyof typeof BACK_ENDS

const LIMIT = { points: 1e6, duration: 60 }
const LEASE_MS = 30_000
const RELEASE = 'return redis.call("get", KEYS[1]) == ARGV[1] and redis.call("del", KEYS[1])'

async function hearsay(
  { index, address }: Start,
  limit: { whenLate?: 'estimate' },
): Promise<BackEnd> {
  const { createNode } = await import('hearsay')
  const { flexibleLimiter } = await import('hearsay/limits/flexible')
  const node = await createNode({
    name: `web-${index}`,
    bind: '127.0.0.1:0',
    logger: false,
    keyring: KEYRING,
    ...(address !== undefined && { join: address }),
  })
  const limiter = flexibleLimiter(node, { ...LIMIT, ...limit })
  const flags = node.state.map<boolean>('flags')
  const changes = node.topic('changes', { receipts: false })
  if (index === 0) await flags.set('sale', true)
  await changes.subscribe(({ value }) => value)
  return {
    address: node.address,
    hit: (client) => limiter.consume(client),
    isOnSale: () => flags.get('sale') === true,
    publish: (change) => changes.publish(change),
    lock: (key) => node.lock(key, () => {}),
  }
}

async function redis({ index, address }: Start): Promise<BackEnd> {
  const { Redis } = await import('ioredis')
  const { RateLimiterRedis } = await import('rate-limiter-flexible')
  const store = new Redis(`redis://${address}`)
  const limiter = new RateLimiterRedis({ storeClient: store, ...LIMIT })
  if (index === 0) await store.hset('flags', 'sale', 'true')
  const release = String(await store.script('LOAD', RELEASE))
  const subscriber = store.duplicate().on('message', (_: string, text: string) => JSON.parse(text))
  await subscriber.subscribe('changes')
  return {
    hit: (client) => limiter.consume(client),
    isOnSale: async () => (await store.hget('flags', 'sale')) === 'true',
    publish: (change) => store.publish('changes', JSON.stringify(change)),
    async lock(key) {
      const holder = randomUUID()
      const answer = await store.set(key, holder, 'PX', LEASE_MS, 'NX')
      if (answer === null) throw new Error(`the lock ${key} is not free`)
      await store.evalsha(release, 1, key, holder)
    },
  }
}
