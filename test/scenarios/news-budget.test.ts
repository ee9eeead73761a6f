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
