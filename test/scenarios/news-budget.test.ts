// Above 20 members, news about members has a budget, and a slow suspect gets few packets.
// `npm run verify gossip-load` bounds the packets of larger clusters.

import { expect, test } from 'vitest'
import { started } from './mass-start.ts'
import { seconds } from './scenario.ts'

function formed(count: number) {
  const stage = started(count, { compression: false })
  stage.joinEvery(0)
  stage.cluster.run(seconds(10))
  /** Runs the cluster, and returns the packets of a member in each second. */
  const rateOver = (spanSeconds: number) => {
    const before = stage.total('packets_sent_total')
    stage.cluster.run(seconds(spanSeconds))
    return (
      (stage.total('packets_sent_total') - before) / stage.cluster.living().length / spanSeconds
    )
  }
  return { ...stage, rateOver }
}

test('the suspicion and the failure of one lost host reach all members at once', () => {
  const { cluster, total } = formed(30)
  cluster.crash('m7', 'silent')
  for (const counter of ['suspicions_total', 'failures_total']) {
    cluster.runUntil(() => total(counter) > 0, seconds(20))
    cluster.run(20)
    expect(total(counter)).toBe(29)
  }
})

test('the news of many lost hosts shares the packets of the usual rounds', () => {
  const { cluster, joiners, rateOver, total } = formed(70)
  for (const id of joiners.slice(0, 20)) cluster.crash(id, 'silent')
  expect(rateOver(15)).toBeLessThan(25)
  cluster.run(seconds(15))
  expect(total('failures_total')).toBe(50 * 20)
})

test('false suspicions among members that slow down with their traffic end, and fail nobody', () => {
  const { cluster, joiners, rateOver, total } = formed(100)
  for (const id of cluster.living()) cluster.slow(id, 25)
  expect(rateOver(5)).toBeLessThan(3)
  for (const [at, id] of joiners.slice(0, 12).entries()) {
    cluster.agenda.at(cluster.nowMs + at * 500, () => cluster.pause(id))
    cluster.agenda.at(cluster.nowMs + at * 500 + seconds(4), () => cluster.resume(id))
  }
  cluster.run(seconds(40))
  expect(total('refutations_total')).toBeGreaterThan(6)
  expect(rateOver(5)).toBeLessThan(3)
  expect(total('failures_total')).toBe(0)
})

test('the tables of others cause few checks of suspects whose verdicts are about to fall', () => {
  const { cluster, joiners, total } = formed(100)
  for (const id of joiners.slice(0, 33)) cluster.crash(id, 'silent')
  cluster.run(seconds(30))
  expect(total('failures_total')).toBe(67 * 33)
  expect(total('crash_checks_total')).toBeLessThan(67)
})

test('a flood of joins shares the packets of the usual rounds', () => {
  const { cluster, formsWithin, joinEvery, joiners, total } = started(100, { compression: false })
  joinEvery(0, joiners.slice(0, 9))
  cluster.run(seconds(10))
  joinEvery(20, joiners.slice(9))
  expect(formsWithin(seconds(4))).toBe(true)
  expect(total('packets_sent_total') / 100).toBeLessThan(120)
})

test('the periodic push/pull of a large table sends only checksums', () => {
  const { cluster, total } = formed(130)
  const [bytes, exchanges] = [total('stream_bytes_sent_total'), total('push_pulls_dialled_total')]
  cluster.run(seconds(50))
  const bytesEach =
    (total('stream_bytes_sent_total') - bytes) / (total('push_pulls_dialled_total') - exchanges)
  expect(bytesEach).toBeLessThan(130 * 10)
})
