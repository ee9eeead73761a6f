// The contract of Next.js with its cache handlers, on three nodes in virtual time.

import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { EndPages } from '../../src/adapters/next/built-in-cache.ts'
import type { CacheEntry } from '../../src/adapters/next/cached-values.ts'
import { type NextCacheHandler, valueHandler } from '../../src/adapters/next/handler.ts'
import { Revalidations } from '../../src/adapters/next/revalidations.ts'
import type { Node } from '../../src/host/api/node-api.ts'
import { type SimCluster, simCluster, virtualStore } from '../../src/testing/index.ts'

const MEBIBYTE = 1_048_576

/** A handler, and the tags whose pages it has ended. */
function serverOf(
  cluster: SimCluster,
  node: Node,
  { bytesMax = MEBIBYTE, build = 'a', aheadMs = 0 } = {},
) {
  const now = () => cluster.nowMs + aheadMs
  const alarm = (ring: () => void) => ({
    set: (atMs: number) => cluster.after(atMs - now(), ring),
    clear() {},
  })
  const ended: unknown[] = []
  const endPages: EndPages = async (...words) => void ended.push(words)
  const parts = { node: Promise.resolve(node), clock: { now, alarm }, build, endPages }
  return { ended, ...valueHandler(new Revalidations(parts), bytesMax) }
}

const handlersOf = (cluster: SimCluster, bytesMax = MEBIBYTE) =>
  cluster.nodes.map((node) => serverOf(cluster, node, { bytesMax }))

const streamOf = (text: string) => new Blob([text]).stream() as CacheEntry['value']

function entryOf(cluster: SimCluster, text: string): CacheEntry {
  const times = { timestamp: cluster.nowMs, stale: 60, revalidate: 60, expire: 3600 }
  return { value: streamOf(text), tags: ['tea'], ...times }
}

async function textOf(handler: NextCacheHandler | undefined, key = 'price') {
  const entry = await handler?.get(key, [])
  return entry && { text: await new Response(entry.value).text(), revalidate: entry.revalidate }
}

test('a value can be read again and again, also while it is being written', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const [handler] = handlersOf(cluster)
  const setting = handler?.set('price', Promise.resolve(entryOf(cluster, '4')))
  expect(await textOf(handler)).toEqual({ text: '4', revalidate: 60 })
  await setting
  expect(await textOf(handler)).toEqual({ text: '4', revalidate: 60 })
})

test('a tag that one server ends has no values on any server', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const handlers = handlersOf(cluster)
  for (const one of handlers) await one.set('price', Promise.resolve(entryOf(cluster, '4')))
  await cluster.run(10)
  await cluster.complete(handlers[0]?.updateTags(['tea']) ?? Promise.reject())
  await cluster.run(1000)
  expect(await Promise.all(handlers.map((one) => textOf(one)))).toEqual(Array(3).fill(undefined))
  for (const one of handlers) expect(await one.getExpiration(['tea'])).toBeGreaterThan(0)
  await handlers[1]?.set('price', Promise.resolve(entryOf(cluster, '5')))
  expect(await textOf(handlers[1])).toEqual({ text: '5', revalidate: 60 })
})

test('a stale tag has its values until they expire, and Next.js makes new ones', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const [one, other] = handlersOf(cluster)
  await other?.set('price', Promise.resolve(entryOf(cluster, '4')))
  await cluster.run(10)
  await cluster.complete(one?.updateTags(['tea'], { expire: 10 }) ?? Promise.reject())
  await cluster.run(1000)
  expect(await textOf(other)).toEqual({ text: '4', revalidate: -1 })
  await cluster.run(10_000)
  expect(await textOf(other)).toBeUndefined()
})

test('a value that fails on the way, or is larger than the cache, is not kept', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const [handler] = handlersOf(cluster, 10)
  using warning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  await handler?.set('price', Promise.reject(new Error('out of tea')))
  expect(await textOf(handler)).toBeUndefined()
  await handler?.set('price', Promise.resolve(entryOf(cluster, 'more than ten bytes')))
  expect(warning).toHaveBeenCalledWith(expect.stringContaining('raise bytesMax (10)'))
  expect(await textOf(handler)).toBeUndefined()
})

test('the least recently used values make room for others, however small they are', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const [handler] = handlersOf(cluster, 1300)
  const set = (key: string) => handler?.set(key, Promise.resolve(entryOf(cluster, '1234')))
  await set('a')
  await set('b')
  await textOf(handler, 'a')
  await set('c')
  const kept = await Promise.all(['a', 'b', 'c'].map((key) => textOf(handler, key)))
  expect(kept.map((value) => value?.text)).toEqual(['1234', undefined, '1234'])
})

test('keys count towards the size of the cache', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const [handler] = handlersOf(cluster, 2000)
  const [first, second] = ['a'.repeat(600), 'b'.repeat(600)]
  for (const key of [first, second]) await handler?.set(key, Promise.resolve(entryOf(cluster, '')))
  expect([await textOf(handler, first), (await textOf(handler, second))?.text]).toEqual([
    undefined,
    '',
  ])
})

test('a new server ends the pages of revalidated tags, and no others', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const [one, other] = handlersOf(cluster)
  await cluster.run(1000)
  // As with several handlers in one server.
  await cluster.complete(Promise.all([one?.updateTags(['tea'], {}), one?.updateTags(['tea'], {})]))
  await cluster.run(600_000)
  const late = serverOf(cluster, cluster.start('late'))
  await cluster.run(5000)
  for (const server of [one, other, late]) expect(server?.ended).toEqual([[['tea'], {}]])
})

test('a new build does not inherit revalidations that are older than a day', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const author = serverOf(cluster, cluster.node('n1'))
  serverOf(cluster, cluster.node('n2'), { aheadMs: 2 * 86_400_000 })
  await cluster.complete(author.updateTags(['tea']))
  await cluster.run(600_000)
  await cluster.complete(cluster.node('n1').leave())
  const endedIn = async (build: string) => {
    const { ended } = serverOf(cluster, cluster.start(build), { build })
    await cluster.run(5000)
    return ended.length
  }
  expect([await endedIn('b'), await endedIn('a')]).toEqual([0, 1])
})

test('after a long partition, each side ends the tags of the other, and no others', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const servers = handlersOf(cluster)
  await cluster.run(1000)
  cluster.partition(['n1'], { healMs: 3_600_000 })
  await cluster.run(60_000)
  await cluster.complete(Promise.all(servers.map((one, i) => one.updateTags([`tag ${i}`]))))
  await cluster.run(3_900_000)
  for (const { ended } of servers) {
    expect(new Set(ended.flat(2).filter((one) => typeof one === 'string'))).toEqual(
      new Set(['tag 0', 'tag 1']),
    )
  }
})

test('a full table of tags ends all values and pages, with a warning', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  using warning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const server = serverOf(cluster, cluster.node('n1'))
  await server.set('price', Promise.resolve(entryOf(cluster, '4')))
  await cluster.run(10)
  await cluster.complete(server.updateTags(Array.from({ length: 180_000 }, (_, i) => `${i}`)))
  expect(await textOf(server)).toBeUndefined()
  expect(server.ended).toEqual([[['_N_T_/layout'], undefined]])
  expect(warning).toHaveBeenCalledWith(expect.stringContaining('revalidated tags is full'))
})

describe('after a stop of all members', () => {
  const DAY_MS = 86_400_000
  const AT_ONCE = { expire: 0 }

  /** The first member runs another service, and so writes the store. */
  async function withStore() {
    const options = { logger: false, state: { store: virtualStore() } } as const
    const cluster = await simCluster({ nodes: 1, options })
    onTestFinished(() => cluster.complete(cluster.close()))
    let starts = 0
    const startNode = async () => {
      const node = cluster.start(`later-${++starts}`, options)
      await cluster.complete(node.ready())
      return node
    }
    const start = async (build = 'a', days = 0) => {
      const server = serverOf(cluster, await startNode(), { build, aheadMs: days * DAY_MS })
      await cluster.complete(server.refreshTags())
      return server
    }
    const killAll = async () => {
      await cluster.run(1000)
      for (const name of cluster.names) cluster.kill(name)
      await cluster.run(60_000)
    }
    return { cluster, killAll, start, startNode }
  }

  test('a revalidation that has resolved outlasts a kill of all in the same moment', async () => {
    const { cluster, start } = await withStore()
    await cluster.complete((await start()).updateTags(['tea']))
    for (const name of cluster.names) cluster.kill(name)
    await cluster.run(60_000)
    expect((await start()).ended).toEqual([[['tea'], AT_ONCE]])
  })

  test('a server ends the pages of revalidated tags before its first request', async () => {
    const { cluster, killAll, start } = await withStore()
    const author = await start()
    await cluster.complete(author.updateTags(['tea']))
    await cluster.complete(author.updateTags(['milk'], {}))
    await cluster.complete(author.updateTags(['x'.repeat(2000)]))
    await cluster.complete(author.updateTags(['odd'], { expire: Number.NaN }))
    await killAll()
    expect((await start()).ended).toEqual([
      [['tea'], AT_ONCE],
      [['milk', 'odd'], {}],
    ])
  })

  test('it also does so if a member of another service has read the store', async () => {
    const { cluster, killAll, start, startNode } = await withStore()
    await cluster.complete((await start()).updateTags(['tea']))
    await killAll()
    await startNode()
    await cluster.run(5000)
    expect((await start()).ended).toEqual([[['tea'], AT_ONCE]])
  })

  test('an old revalidation counts for the builds that have applied it, and for no other', async () => {
    const { cluster, killAll, start } = await withStore()
    await cluster.complete((await start('a')).updateTags(['tea']))
    await start('b')
    const counts = []
    for (const build of ['c', 'b', 'a']) {
      await killAll()
      counts.push((await start(build, 400)).ended.length)
    }
    expect(counts).toEqual([0, 1, 1])
  })

  test('the revalidations of a replaced build are dropped, and those of the current one stay', async () => {
    const { cluster, killAll, start } = await withStore()
    await cluster.complete((await start('a')).updateTags(['of a']))
    await killAll()
    await cluster.complete((await start('b', 2)).updateTags(['old']))
    await killAll()
    await cluster.complete((await start('b', 30)).updateTags(['new']))
    await killAll()
    expect((await start('a', 60)).ended).toEqual([])
    await killAll()
    expect((await start('b', 60)).ended).toEqual([[['old', 'new'], AT_ONCE]])
  })

  test('a table that was full ends all pages, and the tags since', async () => {
    const { cluster, killAll, start } = await withStore()
    using _ = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    const author = await start()
    await cluster.complete(author.updateTags(['early']))
    await cluster.complete(author.updateTags(['x'.repeat(17 * MEBIBYTE)]))
    await cluster.complete(author.updateTags(['late']))
    await killAll()
    expect((await start()).ended).toEqual([[['_N_T_/layout', 'late'], AT_ONCE]])
  })
})
