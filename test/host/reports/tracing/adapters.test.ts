// The spans of scheduled jobs and of rate limits.

import { SpanKind } from '@opentelemetry/api'
import { expect, test } from 'vitest'
import { expressStore } from '../../../../src/adapters/limits.ts'
import { runOnce } from '../../../../src/adapters/once.ts'
import { inSpan } from './recorder.ts'
import { nothing, soldOut, traced } from './rig.ts'

/** What node-cron gives to a task on this day. */
function tickOf(day: number) {
  const date = new Date(Date.UTC(2030, 0, day, 3))
  return { date, triggeredAt: date }
}

const resultsOf = ({ sdk }: Awaited<ReturnType<typeof traced>>) =>
  sdk.spans
    .filter(({ ends }) => ends > 0)
    .map(({ attributes: all }) => [all['hearsay.job.result'], all['error.type']])

test('a scheduled run is one span that begins a trace, however many keys it takes', async () => {
  await using rig = await traced()
  const seen: unknown[] = []
  const job = (_tick: object) => seen.push(rig.sdk.active())
  const ticks = rig.cluster.nodes.map((node) => runOnce(node, 'report', job, { noOverlap: true }))
  await rig.checkout(() => Promise.all(ticks.map((tick) => tick(tickOf(1)))))
  await rig.cluster.run(10_000)
  expect([seen, rig.sdk.tree()]).toEqual([['job report *'], ['root > job report *']])
  expect(rig.sdk.spans[0]?.attributes).toMatchObject({
    'hearsay.key': 'report 2030-01-01T03:00:00.000Z',
    'hearsay.job.result': 'succeeded',
  })
})

test('a run that throws, and one that finds no quorum, fail with their errors', async () => {
  await using rig = await traced()
  const failing = runOnce(rig.web, 'report', (_tick: object) => soldOut())
  await expect(rig.cluster.complete(failing(tickOf(1)))).rejects.toThrow('sold out')
  const skipped = runOnce(rig.web, 'bill', (_tick: object) => {}, { quorum: 5, onSkip: nothing })
  await rig.cluster.complete(skipped(tickOf(1)))
  expect(resultsOf(rig)).toEqual([
    ['failed', 'E_STOCK'],
    ['skipped', 'HEARSAY_NO_QUORUM'],
  ])
})

test.each([
  ['crash', [['lost', 'lost']]],
  [
    'leave',
    [
      ['interrupted', 'interrupted'],
      ['lost', 'lost'],
    ],
  ],
])('after a %s of its runner, another member reports the run as lost', async (how, results) => {
  await using rig = await traced()
  const job = ({ signal }: { signal: AbortSignal }) =>
    new Promise((stop) => how === 'leave' && signal.addEventListener('abort', stop))
  for (const node of rig.cluster.nodes) {
    void runOnce(node, 'report', job, { withSignal: true, takeOver: false })(tickOf(1))
    await rig.cluster.run(500)
  }
  if (how === 'crash') rig.cluster.crash('n1')
  else void rig.web.leave()
  await rig.cluster.run(60_000)
  expect(resultsOf(rig)).toEqual(results)
})

test('a run that is lost and repeated shows as lost', async () => {
  await using rig = await traced()
  for (const node of rig.cluster.nodes) {
    const job = (_tick: object) => node.name === 'n1' && new Promise(nothing)
    void runOnce(node, 'report', job)(tickOf(1))
    await rig.cluster.run(500)
  }
  rig.cluster.crash('n1')
  await rig.cluster.run(60_000)
  expect(resultsOf(rig)).toEqual([
    ['lost', 'lost'],
    ['succeeded', undefined],
  ])
})

test('each hit of a rate limit within a trace is one span, which names no client', async () => {
  await using rig = await traced()
  const stores = rig.cluster.nodes.map((node) => expressStore(node, 'api'))
  for (const store of stores) store.init({ windowMs: 60_000 })
  await rig.cluster.run(3000)
  const clients = ['192.0.2.1', '192.0.2.2', '192.0.2.3', '192.0.2.4']
  const hit = () => Promise.all(clients.map((client) => stores[0]?.increment(client)))
  await rig.cluster.complete(hit())
  const counts = await rig.cluster.complete(inSpan('login', hit))
  expect(counts).toMatchObject(clients.map(() => ({ totalHits: 2 })))
  expect(rig.sdk.tree()).toEqual(clients.map(() => 'login > rate limit'))
  for (const { kind, ends, attributes } of rig.sdk.spans)
    expect([kind, ends, attributes]).toEqual([SpanKind.CLIENT, 1, { 'hearsay.member': 'n1' }])
})
