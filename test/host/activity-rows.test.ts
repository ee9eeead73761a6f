// Short-lived and numbered names do not crowd lasting ones out of the metrics.

import { expect, test } from 'vitest'
import type { Clock } from '../../src/host/base/clock.ts'
import { NAMES_MAX, patternOf, Rows } from '../../src/host/reports/activity/rows.ts'

function table() {
  const time = { ms: 0 }
  return { time, rows: new Rows({ now: () => time.ms } as Clock, (name) => ({ name, count: 0 })) }
}

test.each(['42', '0F8FAD5B-D9CB-469F-A165-70867728950E', '2026-03-01T10:00:00.000Z'])(
  '%s is no part of a pattern',
  (id) => {
    expect(patternOf(`s3_${id}`)).toBe('s3_*')
  },
)

test('numbered names leave room for others', () => {
  const { rows } = table()
  for (let at = 0; at < 500; at++) rows.of(`reply:${at}`)
  expect([rows.of('reply:500').name, rows.of('orders').name]).toEqual(['reply:*', 'orders'])
})

test('lasting names get and keep their rows among single-use ones, and totals stay exact', () => {
  const { rows, time } = table()
  const early = rows.of('early')
  for (let second = 0; second < 7200; second++) {
    time.ms += 1000
    rows.of(`x${second}x`).count++
    if (second % 60 === 0) rows.of('early')
    if (second > 300) expect(rows.of('late').name === 'late' || second < 370).toBe(true)
  }
  expect(rows.of('early')).toBe(early)
  expect(rows.list()).toHaveLength(NAMES_MAX + 1)
  expect(rows.sum(({ count }) => count)).toBe(7200)
})
