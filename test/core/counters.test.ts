// Tests that all counters exist from the start, so that a monitoring system sees their first
// increase.

import { expect, test } from 'vitest'
import { Counters } from '../../src/core/kernel/port/counters.ts'
import { DROP_REASONS } from '../../src/core/wire/limits.ts'

test('every counter starts at 0', () => {
  const all: Readonly<Record<string, number>> = new Counters().all()
  for (const name of ['failures_total', 'suspicions_total', 'rx_drop_overload_total']) {
    expect([name, all[name]]).toEqual([name, 0])
  }
  for (const reason of DROP_REASONS) expect(all[`rx_drop_${reason}_total`]).toBe(0)
})

test('an increment changes only its own counter', () => {
  const counters = new Counters()
  counters.add('probes_total')
  counters.add('packet_bytes_sent_total', 40)
  const risen = Object.entries(counters.all()).filter(([, count]) => count > 0)
  expect(risen).toEqual([
    ['packet_bytes_sent_total', 40],
    ['probes_total', 1],
  ])
})
