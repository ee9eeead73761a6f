// The metrics of requests, topics, jobs and links, and the check of links, in virtual time.

import { expect, test } from 'vitest'
import { surveyOf } from '../../../src/agent/activity/survey.ts'
import { checkLinks } from '../../../src/agent/doctor/link-check.ts'
import { metricsText } from '../../../src/agent/health.ts'
import { simCluster } from '../../../src/testing/index.ts'

const fail = () => {
  throw new Error('no database')
}

test('both sides count requests with their errors and durations', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const [n1, n2] = [cluster.node('n1'), cluster.node('n2')]
  n2.onRequest('slow', () => new Promise<string>((done) => cluster.after(500, () => done(''))))
  n2.onRequest('broken', fail)
  await cluster.complete(
    Promise.allSettled(['slow', 'broken', 'unknown'].map((name) => n1.request('n2', name))),
  )
  expect(n1.metrics()).toMatchObject({ requests_total: 3, request_errors_total: 2 })
  expect(n2.metrics()).toMatchObject({ handler_calls_total: 2, handler_errors_total: 1 })
  const page = await metricsText(n1)
  expect(page).toContain('hearsay_request_duration_seconds_bucket{name="slow",le="0.25"} 0\n')
  expect(page).toContain('hearsay_request_duration_seconds_bucket{name="slow",le="2.5"} 1\n')
  expect(page).toContain('hearsay_request_errors_by_name_total{name="broken"} 1\n')
  expect(await metricsText(n2)).not.toContain('name="unknown"')
})

test('a member without the handler is no error of a query', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const node = cluster.node('n1')
  node.onRequest('load', fail)
  await cluster.complete(Promise.resolve(node.query('load')))
  expect(node.metrics()).toMatchObject({ requests_total: 2, request_errors_total: 1 })
})

test('runs of one job share a name, and the requests of the library do not count', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const node = cluster.node('n1')
  await cluster.complete(node.once('s3 2026-03-01T10:00:00.000Z', () => {}, { ttlMs: 3_600_000 }))
  await cluster.complete(node.once('s3 17', fail, { ttlMs: 3_600_000 }).catch(() => {}))
  const stop = node.singleton('mailer', () => {})
  await cluster.run(1000)
  expect(node.metrics()).toMatchObject({
    jobs_total: 2,
    job_errors_total: 1,
    jobs_running: 1,
    requests_total: 0,
  })
  expect(await metricsText(node)).toContain('hearsay_job_duration_seconds_count{name="s3 *"} 2\n')
  expect(await metricsText(node)).toMatch(/job_last_success_timestamp_seconds{name="s3 \*"} \d+/)
  await cluster.complete(stop())
  node.singleton('broken', fail)
  await cluster.run(500)
  expect(node.metrics()).toMatchObject({ jobs_total: 4, job_errors_total: 2, jobs_running: 0 })
})

test('labels are escaped and limited in number, and totals stay exact', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const node = cluster.node('n1')
  const names = ['a"\n', 'a"\\u{a}', ...Array.from({ length: 148 }, (_, at) => `room${at}`)]
  await cluster.complete(Promise.all(names.map((name) => node.topic(name).publish(''))))
  const lines = (await metricsText(node)).match(/(?<=^hearsay_topic_published_by_name_total).*/gm)
  expect(new Set(lines).size).toBe(101)
  expect(lines).toContain(String.raw`{name="a\"\\u{a}"} 1`)
  expect(lines).toContain('{name="(other)"} 50')
  expect(node.metrics().topic_published_total).toBe(150)
})

test('doctor names a stuck link between two other members until it works again', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  await cluster.run(1000)
  const n2 = cluster.node('n2')
  const check = async () =>
    checkLinks(
      await cluster.complete(surveyOf(cluster.node('n1'), '', { timeoutMs: 500 })),
      'n1',
    )[0]
  await cluster.complete(
    cluster
      .node('n3')
      .topic('orders')
      .subscribe(() => {}),
  )
  cluster.block('tcp', ['n3'])
  const publishing = n2.topic('orders').publish('')
  await cluster.run(4000)
  expect(n2.metrics().link_wait_seconds).toBeCloseTo(4, 0)
  expect((await check())?.message).toMatch(/from n2 to n3 \(no receipt for 4.*1 message queued/)
  await cluster.complete(publishing)
  expect(n2.metrics()).toMatchObject({ topic_errors_total: 1, link_failures_total: 1 })
  expect((await check())?.message).toContain('from n2 to n3 (gave up')
  cluster.heal()
  await cluster.run(40_000)
  expect(await check()).toMatchObject({ severity: 'ok' })
})

test('members that cannot answer are named, and those of other programs are not asked', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const node = cluster.node('n1')
  const members = () =>
    node.members().map((one) => (one.name === 'n2' ? { ...one, hearsay: false } : one))
  cluster.freeze('n3', 1000)
  const survey = await cluster.complete(surveyOf({ ...node, members }, '', { timeoutMs: 500 }))
  expect(survey).toMatchObject({ members: [{ member: 'n1' }], cannotSay: ['n2'], silent: ['n3'] })
})
