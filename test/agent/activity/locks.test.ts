// Held and awaited locks in the metrics and in doctor, in virtual time.

import { expect, test } from 'vitest'
import { locksOf } from '../../../src/agent/activity/summary.ts'
import { surveyOf } from '../../../src/agent/activity/survey.ts'
import { checkJobs } from '../../../src/agent/doctor/job-check.ts'
import { metricsText } from '../../../src/agent/health.ts'
import type { SimCluster } from '../../../src/testing/index.ts'
import { recordedJob, settled } from '../../host/coordination/rig.ts'

async function findingsOf(cluster: SimCluster): Promise<readonly string[]> {
  const survey = await cluster.complete(surveyOf(cluster.node('n1'), '', {}))
  return checkJobs(survey).map(({ message }) => message)
}

async function holding(key: string, forMs: number): Promise<SimCluster> {
  const cluster = await settled({ nodes: 2 })
  void cluster.node('n1').lock(key, recordedJob(cluster, [], 'n1', forMs))
  await cluster.run(100)
  return cluster
}

test('metrics and doctor show a lock that calls have long waited for, until it is free', async () => {
  await using cluster = await holding('order 17', 40_000)
  const [holder, other] = [cluster.node('n1'), cluster.node('n2')]
  const calls = [1, 2].map(() => other.lock('order 17', () => {}))
  await cluster.run(20_000)
  expect(await findingsOf(cluster)).toEqual([])
  expect(holder.metrics()).toMatchObject({ locks_held: 1, lock_calls_waiting: 0 })
  expect(holder.metrics().lock_held_seconds).toBeCloseTo(20, 0)
  expect(other.metrics()).toMatchObject({ locks_held: 0, lock_calls_waiting: 2 })
  expect(other.metrics().lock_wait_seconds).toBeCloseTo(20, 0)
  expect(await metricsText(holder)).toContain('lock_held_by_name_seconds{name="order *"} 20.')
  expect(await metricsText(other)).toContain('lock_calls_waiting_by_name{name="order *"} 2\n')
  await cluster.run(15_000)
  expect(await findingsOf(cluster)).toEqual([
    'long waits for locks: order 17 (held by n1 for 35s, 2 calls wait for up to 35s)',
  ])
  await cluster.complete(Promise.all(calls))
  expect(await findingsOf(cluster)).toEqual([])
  expect(await metricsText(holder)).not.toContain('order')
})

test('doctor names a long-held lock on which calls time out, but not one that has refused one try', async () => {
  await using cluster = await holding('k', 40_000)
  const { lock, metrics } = cluster.node('n2')
  await cluster.run(30_000)
  await cluster.complete(lock('k', () => {}, { timeoutMs: 0 }).catch(String))
  expect(await findingsOf(cluster)).toEqual([])
  await cluster.complete(lock('k', () => {}, { timeoutMs: 1000 }).catch(String))
  expect(await findingsOf(cluster)).toEqual([
    'long waits for locks: k (held by n1 for 31s, 1 timed out)',
  ])
  expect(metrics().lock_timeouts_total).toBe(1)
})

test('of many locks, a report names the oldest hundred', async () => {
  await using cluster = await holding('oldest', 1000)
  const node = cluster.node('n1')
  for (let i = 0; i < 150; i++) void node.lock(`k${i}`, recordedJob(cluster, [], 'n1', 500))
  await cluster.run(100)
  const [own] = (await cluster.complete(surveyOf(node, '', {}))).members
  expect([own?.locks?.length, own?.locks?.[0]?.name, own?.moreLocks]).toEqual([100, 'oldest', true])
  expect((await metricsText(node)).match(/^hearsay_lock_held_by_name/gm)).toHaveLength(100)
})

test('timeouts on countless locks leave a held lock its series', async () => {
  await using cluster = await settled({ nodes: 2 })
  const [holder, node] = [cluster.node('n1'), cluster.node('n2')]
  const series = new Set<string>()
  for (let round = 0; round < 5; round++) {
    const names = Array.from({ length: 100 }, (_, at) => `cart${round}x${at}`)
    await cluster.complete(Promise.all(names.map((name) => holder.acquire(name))))
    const calls = names.map((name) => node.acquire(name, { timeoutMs: 200 }).catch(String))
    await cluster.complete(Promise.all(calls))
    for (const one of (await metricsText(node)).match(/timed_out_by_name\{.*\}/g) ?? [])
      series.add(one)
  }
  expect(series.size).toBe(101)
  await cluster.complete(node.acquire('billing:export'))
  expect(await metricsText(node)).toContain('lock_held_by_name_seconds{name="billing:export"}')
})

test('doctor names a forgotten handle that keeps refusing tries', async () => {
  await using cluster = await settled({ nodes: 2 })
  await cluster.complete(cluster.node('n1').acquire('k'))
  for (const name of ['n1', 'n2', 'n2']) {
    expect(await findingsOf(cluster)).toEqual([])
    await cluster.complete(cluster.node(name).acquire('k', { timeoutMs: 0 }).catch(String))
    await cluster.run(11_000)
  }
  expect(await findingsOf(cluster)).toEqual([
    'long waits for locks: k (held by n1 for 34s, 3 tries refused)',
  ])
})

test.for([
  ['sign-up ann.xID@example.com', 1],
  ['invoice cus_s6XKzkNRiz8i3ID', 1],
  ['profile:annID', 51],
  ['annID', 101],
] as const)('locks named like "%s" make %i series', async ([name, count]) => {
  await using cluster = await settled({ nodes: 1 })
  const node = cluster.node('n1')
  const series = new Set<string>()
  for (let id = 0; id < 200;) {
    const calls = Array.from({ length: 20 }, () => node.acquire(name.replace('ID', `${id++}`)))
    const locks = await cluster.complete(Promise.all(calls))
    for (const [one] of (await metricsText(node)).matchAll(/^hearsay_lock.*name=.*\}/gm))
      series.add(one)
    for (const lock of locks) await lock.release()
  }
  expect(series.size).toBe(count)
})

test('refused tries at many locks do not hide a lock whose calls time out', async () => {
  await using cluster = await settled({ nodes: 2 })
  const [holder, other] = [cluster.node('n1'), cluster.node('n2')]
  await cluster.complete(holder.acquire('k'))
  await cluster.run(31_000)
  await cluster.complete(other.acquire('k', { timeoutMs: 100 }).catch(String))
  const tries = Array.from({ length: 150 }, (_, at) =>
    holder.lock(`order ${at}`, () => other.acquire(`order ${at}`, { timeoutMs: 0 }).catch(String)),
  )
  await cluster.complete(Promise.all(tries))
  expect(await findingsOf(cluster)).toEqual([expect.stringContaining('1 timed out')])
  const survey = await cluster.complete(surveyOf(holder, '', {}))
  expect(locksOf(survey).map(({ name }) => name)).toEqual(['k'])
})

test('a histogram keeps the waits that have ended, with or without the lock', async () => {
  await using cluster = await holding('order 17', 2100)
  const other = cluster.node('n2')
  const calls = [{ timeoutMs: 500 }, {}].map((limit) => other.lock('order 17', () => {}, limit))
  await cluster.complete(Promise.allSettled(calls))
  const text = await metricsText(other)
  const bucket = (le: string) =>
    text.split(`lock_wait_duration_seconds_bucket{le="${le}"} `)[1]?.[0]
  expect(['0.25', '1', '2.5', '+Inf'].map(bucket)).toEqual(['0', '1', '2', '2'])
  expect(text).toMatch(/^hearsay_lock_wait_duration_seconds_sum 2\.5/m)
})
