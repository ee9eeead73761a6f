// Plays the manual's advice for several applications in one cluster: each row with and without it.

import { EventEmitter } from 'node:events'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { graphqlPubSub } from '../../src/adapters/graphql.ts'
import { flexibleLimiter } from '../../src/adapters/limits/flexible.ts'
import { expressStore, nestStorage } from '../../src/adapters/limits.ts'
import { mqEmitter } from '../../src/adapters/mqemitter.ts'
import { socketIoAdapter } from '../../src/adapters/socketio.ts'
import type { Node } from '../../src/index.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'

let cluster: SimCluster
let shop: Node
let billing: Node

beforeEach(async () => {
  const options = (app: string) => ({ label: 'company', tags: { app } })
  cluster = await simCluster({ nodes: ['shop', 'billing'], options })
  shop = cluster.node('shop')
  billing = cluster.node('billing')
})

afterEach(() => cluster.close())

/** Billing and the shop each use a name. True if the call of one affects the other. */
type Meeting = (ofShop: string, ofBilling: string) => Promise<boolean>

const MEETINGS: Record<string, Meeting> = {
  async 'a job'(ofShop, ofBilling) {
    await shop.once(ofShop, () => {}, { ttlMs: 3_600_000 })
    return !(await billing.once(ofBilling, () => {}, { ttlMs: 3_600_000 })).ran
  },
  async 'a limit of Express'(ofShop, ofBilling) {
    const [one, other] = [expressStore(shop, ofShop), expressStore(billing, ofBilling)]
    await one.increment('ann')
    return (await other.increment('ann')).totalHits === 2
  },
  async 'a limit of rate-limiter-flexible'(ofShop, ofBilling) {
    const limiterOf = (node: Node, keyPrefix: string) =>
      flexibleLimiter(node, { keyPrefix, points: 5, duration: 60 })
    const [one, other] = [limiterOf(shop, ofShop), limiterOf(billing, ofBilling)]
    await one.consume('ann')
    return (await other.consume('ann')).consumedPoints === 2
  },
  async 'a throttler of Nest'(ofShop, ofBilling) {
    const [one, other] = [nestStorage(shop), nestStorage(billing)]
    await one.increment('ann', 60_000, 5, 0, ofShop)
    return (await other.increment('ann', 60_000, 5, 0, ofBilling)).totalHits === 2
  },
  async 'Socket.IO'(ofShop, ofBilling) {
    const adapterOf = (node: Node, key: string) => {
      const namespace = Object.assign(new EventEmitter(), { name: '/', server: { encoder: {} } })
      return new (socketIoAdapter(node, { key }))(namespace)
    }
    adapterOf(shop, ofShop)
    const other = adapterOf(billing, ofBilling)
    await aSecond()
    return (await other.serverCount()) === 2
  },
  async MQEmitter(ofShop, ofBilling) {
    const heard = vi.fn((_: unknown, done: () => void) => done())
    mqEmitter(billing, { name: ofBilling }).on('price', heard)
    const one = mqEmitter(shop, { name: ofShop })
    await aSecond()
    one.emit({ topic: 'price' })
    await aSecond()
    return heard.mock.calls.length > 0
  },
  async GraphQL(ofShop, ofBilling) {
    const heard = vi.fn()
    await graphqlPubSub(billing).subscribe(ofBilling, heard, {})
    await graphqlPubSub(shop).publish(ofShop, 4)
    await aSecond()
    return heard.mock.calls.length > 0
  },
}

const aSecond = () => new Promise<void>((resolve) => cluster.after(1000, resolve))

test.each(Object.entries(MEETINGS))('%s is shared under one name', async (_, meets) => {
  expect(await cluster.complete(meets('report', 'report'))).toBe(true)
})

test.each(Object.entries(MEETINGS))('%s stays apart with prefixes', async (_, meets) => {
  expect(await cluster.complete(meets('shop report', 'billing report'))).toBe(false)
})

test('owners and queries stay within an application only with its tag', async () => {
  const tags = { app: 'billing' }
  const keys = Array.from({ length: 20 }, (_, at) => `invoice ${at}`)
  await cluster.run(2000)
  expect(keys.map((key) => billing.owner(key))).toContain('shop')
  expect(keys.map((key) => billing.owner(key, { tags }))).not.toContain('shop')

  billing.onRequest('load', () => 1)
  const failedOf = async (options: object) =>
    (await cluster.complete(Promise.resolve(billing.query('load', '', options)))).failed
  expect(await failedOf({})).toHaveLength(1)
  expect(await failedOf({ tags })).toEqual([])
})
