// A timeout tells its caller when no handler has got the request, and `leaseMs` sets how long a silent owner keeps its keys.

import { expect, expectTypeOf, test } from 'vitest'
import { activityOf } from '../../../../src/host/reports/activity/activity.ts'
import type { HandlerOptions, KeyOwnership } from '../../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

const KEYS = Array.from({ length: 30 }, (_, at) => `document ${at}`)

/** Each member handles `edit`, which takes as many milliseconds as its text says. `begun` has those texts. */
async function serving(options: HandlerOptions = {}, nodes = 3) {
  const cluster = await simCluster({ nodes, options: { logger: false } })
  const begun: string[] = []
  const edit = ({ text }: { readonly text: string }) => {
    begun.push(text)
    return new Promise<string>((done) => cluster.after(Number(text), () => done('saved')))
  }
  for (const node of cluster.nodes) node.onRequest('edit', edit, options)
  await cluster.run(3000)
  return Object.assign(cluster, { begun })
}

const outcomeOf = (asking: Promise<unknown>) =>
  asking.then(
    () => 'saved',
    ({ code, reason }) => reason ?? code,
  )

const editAll = (cluster: SimCluster) =>
  cluster.complete(
    Promise.all(KEYS.map((key) => outcomeOf(cluster.node('n1').request({ key }, 'edit', '0')))),
  )

test('a request that waits for the lease of a lost host is unserved, and never runs', async () => {
  await using cluster = await serving()
  await editAll(cluster)
  cluster.crash('n3')
  await cluster.until(() => cluster.viewsAgree())
  cluster.begun.length = 0
  const outcomes = await editAll(cluster)
  expect(new Set(outcomes)).toEqual(new Set(['saved', 'unserved']))
  await cluster.run(40_000)
  expect(cluster.begun).toHaveLength(outcomes.filter((one) => one === 'saved').length)
})

test.each(['n1', 'n2'])(
  'of two late requests for a key of %s, only the one that waits for its turn is unserved',
  async (owner) => {
    await using cluster = await serving({ inTurn: true })
    const caller = cluster.node('n1')
    const key = KEYS.find((one) => caller.owner(one, { handler: 'edit' }) === owner) ?? ''
    const edits = ['15000', '0'].map((ms) => outcomeOf(caller.request({ key }, 'edit', ms)))
    expect(await cluster.complete(Promise.all(edits))).toEqual(['HEARSAY_TIMEOUT', 'unserved'])
    await cluster.run(20_000)
    expect(cluster.begun).toEqual(['15000'])
  },
)

test('a request that found no connection is unserved, and one that was written may have arrived', async () => {
  await using cluster = await serving({}, 20)
  // The connections of the start close after a minute.
  await cluster.run(70_000)
  const caller = cluster.node('n17')
  const ask = (to: string) => outcomeOf(caller.request(to, 'edit', '0', { timeoutMs: 500 }))
  await cluster.complete(ask('n16'))
  cluster.begun.length = 0
  cluster.partition(['n17'])
  expect(await cluster.complete(Promise.all([ask('n16'), ask('n18')]))).toEqual([
    'HEARSAY_TIMEOUT',
    'unserved',
  ])
  cluster.heal()
  await cluster.run(20_000)
  expect(cluster.begun).toEqual([])
})

test('a request that has found no handler in time, or waits for the join, is unserved', async () => {
  await using cluster = await serving()
  const soon = { timeoutMs: 20 }
  const unrouted = outcomeOf(cluster.node('n1').request({}, 'unknown', '', soon))
  const fresh = cluster.start('n4')
  cluster.partition(['n4'])
  const early = outcomeOf(fresh.request({}, 'edit', '0', soon))
  expect(await cluster.complete(Promise.all([unrouted, early]))).toEqual(['unserved', 'unserved'])
})

test('a member does not name itself as one that gives no answer', async () => {
  await using cluster = await serving({}, 1)
  const node = cluster.node('n1')
  await expect(cluster.complete(node.request({ key: 'a' }, 'edit', '15000'))).rejects.toThrow(
    'no answer from the handler on this member',
  )
  expect(JSON.stringify(activityOf(node)?.report(''))).not.toContain('no answer from n1')
})

test('with a short leaseMs, the keys of a lost host move as soon as it has failed', async () => {
  await using cluster = await serving({ leaseMs: 3000 })
  await editAll(cluster)
  cluster.crash('n3')
  await cluster.until(() => cluster.viewsAgree())
  expect(new Set(await editAll(cluster))).toEqual(new Set(['saved']))
})

test.each([
  [undefined, true],
  [120_000, false],
])('with the leaseMs %s, a block of 40 s ends the ownership: %s', async (leaseMs, isLost) => {
  await using cluster = await simCluster({ nodes: 1, options: { logger: false } })
  const node = cluster.node('n1')
  const signals: AbortSignal[] = []
  node.onRequest('view', () => '', { leaseMs: leaseMs && 2000 })
  node.onRequest('edit', ({ ownership }) => signals.push(ownership.signal), {
    inTurn: true,
    leaseMs,
  })
  await cluster.complete(node.request({ key: 'a' }, 'edit'))
  cluster.freeze('n1', 40_000)
  await cluster.run(45_000)
  expect(signals.map(({ aborted }) => aborted)).toEqual([isLost])
})

test('onRequest refuses a wrong leaseMs, and types ownership as present only with inTurn', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const node = cluster.node('n1')
  expect(() => node.onRequest('a', () => '', { leaseMs: 10 })).toThrow('leaseMs: 1000 to')
  node.onRequest(
    'b',
    ({ ownership }) => void expectTypeOf(ownership).toEqualTypeOf<KeyOwnership | undefined>(),
  )
  node.onRequest('c', ({ ownership }) => void expectTypeOf(ownership).toExtend<KeyOwnership>(), {
    inTurn: true,
  })
})

test('a request that waits for the lease of a member that begins to leave goes to the next owner', async () => {
  const outcomes = new Set<string>()
  for (let afterMs = 0; afterMs < 3; afterMs += 0.25) {
    await using cluster = await serving({}, 2)
    const edits = KEYS.map((key) => outcomeOf(cluster.node('n2').request({ key }, 'edit', '0')))
    cluster.after(afterMs, () => void cluster.node('n1').leave())
    for (const outcome of await cluster.complete(Promise.all(edits))) outcomes.add(outcome)
  }
  expect(outcomes).toEqual(new Set(['saved']))
})
