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
    ['hearsay:limit-changes', handler],
    ['hearsay limits', handler],
  ])('such as %s is accepted, with one warning', async (name, use) => {
    await using cluster = await three()
    for (const _ of [1, 2]) await cluster.complete(Promise.resolve(use(cluster.a, name)))
    expect(cluster.lines.filter((line) => line.includes(name))).toHaveLength(1)
  })

  test.each(['lock', 'singleton'])('of a %s is refused as a job key', async (kind) => {
    await using cluster = await three()
    const claim = cluster.a.claim(`hearsay:${kind} report`, { ttlMs: 1000 })
    await expect(claim).rejects.toThrow('is the key of a lock or singleton')
  })

  test('causes no warning in an adapter, or in an event that arrives', async () => {
    await using cluster = await three()
    await cluster.complete(expressStore(cluster.a, 'api').increment('client'))
    await cluster.complete(cluster.a.broadcast('hearsay:news'))
    expect(cluster.lines).toEqual([])
  })
})
