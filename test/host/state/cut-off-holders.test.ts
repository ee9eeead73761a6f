// A lock whose section has written, and an update, resolve only if the next holder will see the writes.

import { describe, expect, onTestFinished, test } from 'vitest'
import type { Node } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'

const stock = (node: Node) => node.state.map<number>('stock')
const tea = (node: Node) => stock(node).get('tea') ?? 0
const MAY_STAY = { message: expect.stringContaining('may or may not stay') }

async function started(nodes: number) {
  const cluster = await simCluster({ nodes, seed: 1, options: { logger: false } })
  onTestFinished(() => cluster.close())
  await cluster.run(3000)
  const [n1, n2] = [cluster.node('n1'), cluster.node('n2')]
  const msOf = (call: Promise<unknown>, fromMs = cluster.nowMs) =>
    cluster.complete(call.then(() => cluster.nowMs - fromMs))
  const sleep = (ms: number) => new Promise<void>((resolve) => cluster.after(ms, resolve))
  return { cluster, msOf, n1, n2, sleep }
}

/** Adds 1, and calls `between` after the read. */
type Add = (node: Node, between?: () => void) => Promise<unknown>

const raise: Add = (node, between) => {
  const old = tea(node)
  between?.()
  return stock(node).set('tea', old + 1)
}

const WAYS: Readonly<Record<string, Add>> = {
  lock: (node, between) => node.lock('tea', () => raise(node, between)),
  'lock that does not await its write': (node, between) =>
    node.lock('tea', () => void raise(node, between)),
  async acquire(node, between) {
    await using _ = await node.acquire('tea')
    await raise(node, between)
  },
  update: (node, between) =>
    stock(node).update('tea', (old = 0) => {
      between?.()
      return old + 1
    }),
}

describe.each(Object.entries(WAYS))('%s', (_, add) => {
  test.each([
    ['alone', 3, ['n2']],
    ['with a member that confirms its write', 5, ['n2', 'n3']],
  ])('rejects if its holder is cut off %s', async (_, nodes, side) => {
    const { cluster, n1, n2 } = await started(nodes)
    await cluster.complete(add(n1))
    const adding = add(n2, () => cluster.partition(side, { healMs: 60_000 }))
    await expect(cluster.complete(adding)).rejects.toMatchObject({ ...MAY_STAY, reason: 'lost' })
    await cluster.complete(add(n1))
    expect(tea(n1)).toBe(2)
  })

  test('resolves if the cut ends within the lease', async () => {
    const { cluster, n1, n2 } = await started(3)
    await cluster.complete(add(n2, () => cluster.partition(['n2'], { healMs: 3000 })))
    await cluster.complete(add(n1))
    expect(tea(n1)).toBe(2)
  })
})

test('a lock rejects after 30 s if the voters renew its lease, but cannot get its writes', async () => {
  const { cluster, n2 } = await started(2)
  const holder = cluster.node('n1')
  await cluster.complete(holder.lock('tea', () => {}))
  cluster.skewClock('n2', 600_000)
  await cluster.run(61_000)
  const locking = n2.lock('tea', () => void stock(n2).set('tea', 1, { acks: 1 }))
  await expect(cluster.complete(locking)).rejects.toMatchObject({
    ...MAY_STAY,
    reason: 'unconfirmed',
  })
  const next = holder.lock('tea', () => tea(holder), { timeoutMs: 5000 })
  await expect(cluster.complete(next)).rejects.toThrow('writes of an earlier holder')
})

test('a section that has written nothing gets no further wait, while its process writes', async () => {
  const { cluster, msOf, n2, sleep } = await started(5)
  await cluster.complete(n2.lock('tea', () => {}))
  const locking = n2.lock('tea', () => sleep(100))
  await cluster.run(50)
  cluster.partition(['n2'])
  void n2.state.counter('hits').add()
  expect(await msOf(locking)).toBeLessThan(100)
})

test('among three members, an awaited write costs its lock no further message', async () => {
  const { cluster, n2 } = await started(3)
  async function requestsOf(section: () => unknown) {
    const before = n2.metrics().link_messages_sent_total ?? Number.NaN
    await cluster.complete(n2.lock('tea', section))
    return (n2.metrics().link_messages_sent_total ?? Number.NaN) - before
  }
  await requestsOf(() => {})
  const idle = await requestsOf(() => {})
  // Each of the two links carries the mark of the write.
  expect(await requestsOf(() => raise(n2))).toBeLessThanOrEqual(idle + 2)
})

test.each([2, 3, 5])('a section that writes while all %i members leave resolves', async (nodes) => {
  const { cluster, n2, sleep } = await started(nodes)
  const locking = n2.lock('tea', () => sleep(2000).then(() => raise(n2)))
  await cluster.run(100)
  const leaving = Promise.all(cluster.nodes.map((node) => node.leave()))
  await expect(cluster.complete(Promise.all([locking, leaving]))).resolves.toBeDefined()
})
