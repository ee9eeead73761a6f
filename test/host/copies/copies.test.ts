// Two copies of the package, a hot reload and a proxy around the node all behave as one copy does.

import { readFileSync } from 'node:fs'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { reportError } from '../../../src/adapters/warn.ts'
import { ofNode } from '../../../src/host/base/copies.ts'
import type { Node } from '../../../src/index.ts'
import { isFreed } from '../../v8.ts'
import { adapters, deepProxy, groupProxy, namingProxy, newCopy } from './load.ts'
import { SCENES, socketIoOn } from './scenes.ts'

const one = await newCopy()
const second = await newCopy()
const same = (node: Node) => node
const spyLogger = () => ({ debug() {}, info() {}, warn: vi.fn(), error() {} })

afterEach(() => void vi.unstubAllEnvs())

test('each entry point has a scene', () => {
  const manifest = JSON.parse(
    readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'),
  )
  const entries = Object.keys(SCENES).filter((name) => name.startsWith('.'))
  expect([...entries, './package.json'].sort()).toEqual(Object.keys(manifest.exports).sort())
})

describe.each([
  ['one copy', one, same],
  ['two copies', second, same],
  ['a proxy around the node', one, deepProxy<Node>],
  ['a proxy that names each call', one, namingProxy<Node>],
  ['such a proxy without a target', one, (node: Node) => namingProxy(node, {})],
  ['two copies and a shallow clone of the node', second, (node: Node) => Object.create(node)],
])('with %s', (_, other, seen) => {
  test.each(Object.entries(SCENES))('%s behaves the same', async (_, scene) => {
    await using cluster = await one.testing.simCluster({ nodes: 3 })
    const wait = <T>(promise: Promise<T>) => cluster.complete(promise)
    await scene({ one, other, seen, cluster, wait, node: cluster.node('n1') })
  })
})

test('after a hot reload, the node keeps no copy but the first and the present one', async () => {
  await using cluster = await one.testing.simCluster({ nodes: 2 })
  const node = cluster.node('n1')
  const reload = async () => {
    vi.resetModules()
    const copy = await adapters()
    const { SharedCounts } = await import('../../../src/adapters/limits/shared-counts.ts')
    const hit = await cluster.complete(copy.limits.expressStore(node, 'login').increment('ann'))
    copy.once.runOnce(node, 'report', () => {})
    socketIoOn(copy, node, '/').close()
    copy.mqemitter.mqEmitter(node).close(() => {})
    await cluster.run(1000)
    return {
      hits: hit.totalHits,
      parts: [SharedCounts, ...Object.values(copy).flatMap(Object.values)].map(
        (part) => new WeakRef(part),
      ),
    }
  }
  const loads = [await reload(), await reload(), await reload()]
  expect(loads.map(({ hits }) => hits)).toEqual([1, 2, 3])
  for (const part of loads[1]?.parts ?? [])
    expect(await isFreed(part), part.deref()?.name).toBe(true)
})

test('behind a proxy that names each call, the error of a listener reaches the logger', async () => {
  const logger = { ...spyLogger(), error: vi.fn() }
  await using cluster = await one.testing.simCluster({ nodes: 1, options: { logger } })
  const err = new Error('sold out')
  reportError(namingProxy(cluster.node('n1')), 'orders', err)
  expect(logger.error).toHaveBeenCalledWith(expect.objectContaining({ err }), expect.anything())
})

test.each([
  ['names', (call: () => unknown, group: string) => `hearsay.${group}` && call()],
  ['awaits', async (call: () => unknown) => await call()],
])('adapters find the node behind a proxy that %s the calls of its groups', async (_, wrap) => {
  await using cluster = await one.testing.simCluster({ nodes: 1 })
  const node = cluster.node('n1')
  const seen = groupProxy(node, wrap)
  expect(seen.address).toBe(node.address)
  for (const [at, given] of [node, seen].entries())
    expect((await one.limits.expressStore(given, 'api').increment('ann')).totalHits).toBe(at + 1)
})

test('an object that is no node is refused, with the next step', () => {
  expect(() => ofNode({ name: 'n1' }, 'value', () => ({}))).toThrow(
    /pass the result of await createNode/,
  )
})
