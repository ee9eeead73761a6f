// Names that a text in UTF-8 would change, and names that hearsay uses itself.

import { describe, expect, test } from 'vitest'
import { expressStore } from '../../src/adapters/limits.ts'
import type { Node } from '../../src/host/api/node-api.ts'
import { messageText } from '../../src/host/reports/log/log-text.ts'
import { simCluster } from '../../src/testing/index.ts'

async function three() {
  const lines: string[] = []
  const note = (fields: object, text: string) => void lines.push(messageText(fields, text))
  const logger = { debug() {}, info() {}, warn: note, error: note }
  const cluster = await simCluster({ nodes: 3, seed: 1, options: { logger } })
  await cluster.run(3000)
  const [a, b, c] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')]
  return Object.assign(cluster, { lines, a, b, c })
}

describe.each([
  ['a byte order mark', '\uFEFFsku-1', 'sku-1'],
  ['half of an emoji', 'party \uD83C', 'party \uFFFD'],
])('a name with %s', (_, name, similar) => {
  test('has its own holder', async () => {
    await using cluster = await three()
    const { a, b, c } = cluster
    await cluster.complete(b.acquire(similar))
    expect(await cluster.complete(c.holder(name))).toBeUndefined()
    const lock = await cluster.complete(a.acquire(name))
    expect(await cluster.complete(c.holder(name))).toBe('n1')
    await cluster.complete(lock.release())
    expect(await cluster.complete(c.holder(name))).toBeUndefined()
  })

  test('has its own handler and its own topic', async () => {
    await using cluster = await three()
    const { a, b } = cluster
    const heard: string[] = []
    for (const one of [name, similar]) {
      b.onRequest(one, () => [one])
      await cluster.complete(b.topic(one).subscribe(() => heard.push(one)))
    }
    // Virtual members share the cache of the last name, so another name follows each one.
    const names = [name, similar]
    const answers = await cluster.complete(Promise.all(names.map((one) => a.request('n2', one))))
    await cluster.complete(Promise.all(names.map((one) => a.topic(one).publish(''))))
    expect(answers.flatMap(({ value }) => value)).toEqual(names)
    expect(heard).toEqual(names)
  })
})

describe('a reserved name', () => {
  const event = (node: Node, name: string) => node.broadcast(name, 'x')
  const handler = (node: Node, name: string) => node.onRequest(name, () => 'mine')

  test.each<[string, (node: Node, name: string) => unknown]>([
    ['hearsay:large', event],
    ['hearsay:topics', event],
    ['hearsay:trace', event],
    ['hearsay:once', handler],
    ['hearsay:counts', handler],
  ])('such as %s is refused', async (name, use) => {
    await using cluster = await three()
    await expect(cluster.complete((async () => use(cluster.a, name))())).rejects.toMatchObject({
      code: 'HEARSAY_CONFIG',
      message: expect.stringContaining(name),
    })
  })

  test.each(['lock', 'singleton'])('of a %s is refused as a job key', async (kind) => {
    await using cluster = await three()
    const claim = cluster.a.claim(`hearsay:${kind} report`, { ttlMs: 1000 })
    await expect(claim).rejects.toThrow('is the key of a lock or singleton')
  })

  test('is accepted in an adapter, and in an event that arrives', async () => {
    await using cluster = await three()
    await cluster.complete(expressStore(cluster.a, 'api').increment('client'))
    await cluster.complete(cluster.a.broadcast('hearsay:news'))
    expect(cluster.lines).toEqual([])
  })
})

test('a second handler of one name is refused until the first has been removed', async () => {
  await using cluster = await three()
  const ask = async () => (await cluster.complete(cluster.b.request('n1', 'price'))).text
  const stop = cluster.a.onRequest('price', () => 'first')
  expect(() => cluster.a.onRequest('price', () => 'second')).toThrow(/has one with that name/)
  expect(await ask()).toBe('first')
  stop()
  cluster.a.onRequest('price', () => 'second')
  expect(await ask()).toBe('second')
})
