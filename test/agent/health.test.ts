// Tests the handlers with which an application answers health probes and Prometheus about its node.

import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, test } from 'vitest'
import { healthOf, liveness, metrics, metricsText, readiness } from '../../src/agent/health.ts'
import type { Node } from '../../src/host/api/node-api.ts'
import { simCluster } from '../../src/testing/index.ts'

/** Serves the three pages as an application would; answers status and text of each. */
async function serve(node: Node) {
  const pages = new Map([
    ['/livez', liveness(node)],
    ['/readyz', readiness(node)],
    ['/metrics', metrics(node)],
  ])
  const server = createServer((request, response) => {
    pages.get(request.url ?? '')?.(request, response)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  const ask = async (path: string) => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`)
    return { status: response.status, text: await response.text() }
  }
  return { ask, [Symbol.asyncDispose]: async () => void server.close() }
}

test('a node is ready from joining until it leaves', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const [, node] = cluster.nodes
  if (node === undefined) throw new Error('no second node')
  await using pages = await serve(node)
  await cluster.run(1)
  expect(await pages.ask('/readyz')).toEqual({ status: 200, text: 'ok\n' })
  const leaving = node.leave()
  expect(await pages.ask('/readyz')).toEqual({ status: 503, text: 'leaving\n' })
  expect(await pages.ask('/livez')).toEqual({ status: 200, text: 'ok\n' })
  await cluster.run(10_000)
  await leaving
  expect(await pages.ask('/livez')).toEqual({ status: 503, text: 'the node has stopped\n' })
})

test('a leaving node is not ready while it finishes its handlers', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const node = cluster.node('n2')
  node.onRequest('slow', () => new Promise<void>((resolve) => cluster.after(1000, resolve)))
  const answer = cluster.node('n1').request('n2', 'slow')
  await healthOf(node)
  await cluster.run(100)
  expect((await healthOf(node)).ready).toBe(true)
  const leaving = node.leave()
  await cluster.run(100)
  expect(node.self().status).toBe('alive')
  expect(await healthOf(node)).toEqual({ live: true, ready: false, reason: 'leaving' })
  await cluster.complete(Promise.all([answer, leaving]))
})

test.each([
  { keyring: [], value: 1 },
  { keyring: [new Uint8Array(32).fill(1)], value: 0 },
])(
  'a scrape reports $value for open gossip with $keyring.length keys',
  async ({ keyring, value }) => {
    await using cluster = await simCluster({ nodes: 1, options: { keyring } })
    expect(await metricsText(cluster.node('n1'))).toContain(
      `hearsay_exposed{how="unencrypted"} ${value}\n`,
    )
  },
)

test('a scrape has every counter, also those at zero', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const [node] = cluster.nodes
  if (node === undefined) throw new Error('no node')
  await using pages = await serve(node)
  await cluster.run(1)
  const { status, text } = await pages.ask('/metrics')
  expect(status).toBe(200)
  expect(text).toContain('hearsay_failures_total 0\n')
  expect(text).toContain('hearsay_members{state="alive"} 1\n')
  expect(await healthOf(node)).toEqual({ live: true, ready: true, reason: 'ok' })
})

test('a wrapper with its own ready() has its own readiness', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const node = cluster.node('n1')
  await cluster.run(1)
  expect((await healthOf(node)).ready).toBe(true)
  const warming = { ...node, ready: () => new Promise<never>(() => {}) }
  expect((await healthOf(warming)).ready).toBe(false)
})

test('two fakes that share the promise closed each have their own health', async () => {
  const never = new Promise<never>(() => {})
  const base = { closed: never, self: () => ({ status: 'alive' }), members: () => [] }
  const fakeOf = (ready: () => Promise<void>) => ({ ...base, ready }) as unknown as Node
  expect((await healthOf(fakeOf(async () => {}))).ready).toBe(true)
  expect((await healthOf(fakeOf(() => never))).ready).toBe(false)
})

test('the first probe of a virtual cluster finds its members ready, without any virtual time', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  for (const node of cluster.nodes) expect((await healthOf(node)).reason).toBe('ok')
})
