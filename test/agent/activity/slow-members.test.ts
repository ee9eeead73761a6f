// Healthy members name one whose event loop blocks again and again, and no other.

import { expect, onTestFinished, test } from 'vitest'
import { surveyOf } from '../../../src/agent/activity/survey.ts'
import { checkLinks } from '../../../src/agent/doctor/link-check.ts'
import { metricsText } from '../../../src/agent/health.ts'
import { hostOf } from '../../../src/host/coordination/base/host.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const ignore = () => {}

/** n1 sends n3 a request 130 ms after each answer. */
async function rig(delayMs = 1) {
  const lines: object[] = []
  const warn = (fields: object) => void ('blockMs' in fields && lines.push(fields))
  const logger = { trace: ignore, debug: ignore, info: ignore, warn, error: ignore }
  const cluster = await simCluster({ nodes: 3, delayMs, options: { logger } })
  onTestFinished(() => cluster[Symbol.asyncDispose]())
  await cluster.run(1000)
  const node = cluster.node('n1')
  cluster.node('n3').onRequest('price', () => 1)
  const ask = () => void node.request('n3', 'price').then(() => cluster.after(130, ask), ignore)
  ask()
  return { cluster, node, lines }
}

function repeat(cluster: SimCluster, blockMs: number, everyMs: number, forMs = 60_000): void {
  for (let ms = 0; ms < forMs; ms += everyMs) cluster.after(ms, () => cluster.freeze('n3', blockMs))
}

test('the log, why, doctor and the metrics name a member with long turns until it recovers', async () => {
  const { cluster, node, lines } = await rig()
  const findings = async () =>
    checkLinks(await cluster.complete(surveyOf(cluster.node('n2'), '', {})), 'n2')
  cluster.busy('n3', 200)
  await cluster.run(100_000)
  expect(lines).toMatchObject([{ member: 'n3', blockMs: 200 }])
  expect(node.why('n3')?.advice).toMatch(/n3 is slow.*200 ms.*requests/)
  expect((await findings()).at(-1)?.message).toMatch(/n3 \(about 200ms\).*requests/)
  expect(await metricsText(node)).toContain('hearsay_slow_member_block_seconds{name="n3"} 0.2\n')
  expect(node.metrics().slow_members).toBe(1)
  expect(hostOf(node).paths.lateAfterMs('n3')).toBeLessThan(20)
  cluster.busy('n3', 0)
  await cluster.run(35_000)
  expect(await findings()).toMatchObject([{ severity: 'ok' }])
  expect(node.metrics().slow_members).toBe(0)
})

test.each([
  [300, 1000],
  [3000, 10_000],
])('a member that blocks for %i ms in %i is named once', async (blockMs, everyMs) => {
  const { cluster, lines } = await rig()
  repeat(cluster, blockMs, everyMs)
  await cluster.run(60_000)
  expect(lines).toMatchObject([{ member: 'n3', blockMs: expect.closeTo(blockMs, -2) }])
})

test.each<[string, number, (cluster: SimCluster) => void]>([
  ['a slow start', 1, (cluster) => repeat(cluster, 800, 1000, 12_000)],
  ['one pause', 1, (cluster) => cluster.after(20_000, () => cluster.freeze('n3', 3000))],
  ['distance', 200, ignore],
  ['a slow caller', 1, (cluster) => cluster.busy('n1', 300)],
])('%s does not make a member slow', async (_, delayMs, begin) => {
  const { cluster, lines } = await rig(delayMs)
  begin(cluster)
  await cluster.run(60_000)
  expect(lines).not.toContainEqual(expect.objectContaining({ member: 'n3' }))
})

test('members that are all slow dial one another at most twice each', async () => {
  await using cluster = await simCluster({ nodes: 8, options: { logger: false } })
  const { nodes } = cluster
  const askAll = () => cluster.complete(Promise.all(nodes.map((node) => node.query('price'))))
  const dials = () =>
    nodes.reduce((sum, node) => sum + (node.metrics().streams_dialled_total ?? Number.NaN), 0)
  for (const node of nodes) node.onRequest('price', () => 1)
  await askAll()
  for (const { name } of nodes) {
    cluster.busy(name, 140)
    await cluster.run(17)
  }
  const before = dials()
  for (let round = 0; round < 80; round++) await askAll()
  expect(cluster.node('n1').metrics().slow_members).toBeGreaterThan(2)
  expect(dials() - before).toBeLessThanOrEqual(2 * nodes.length)
})
