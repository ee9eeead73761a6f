// The records of scheduled jobs expire, and their copies merge in any order.

import { expect, test } from 'vitest'
import {
  historyOf,
  type JobRecord,
  merged,
  RECORD_MS,
  type Run,
  readRecord,
  recordOf,
  writeRecord,
} from '../../../src/host/schedules/job-record.ts'
import { JobRecords } from '../../../src/host/schedules/job-records.ts'

const NOW_MS = 100_000
const VIEW = { nowMs: NOW_MS, wallOffsetMs: 0, hasFailed: () => false }

function recordWith(startMs: number, result: Run['result'], more: Partial<Run> = {}): JobRecord {
  const run = { member: 'ann', plannedMs: startMs, attempt: 0, startMs, forMs: 0, result }
  return recordOf('report', NOW_MS, { ...run, ...more })
}

function ordersOf<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]]
  return items.flatMap((item, at) =>
    ordersOf(items.toSpliced(at, 1)).map((rest) => [item, ...rest]),
  )
}

test('late and repeated copies give the same history in each order', () => {
  const copies = [
    recordWith(10_000, 'started'),
    recordWith(10_000, 'failed', { forMs: 50, errorType: 'E_LOGIN' }),
    recordWith(20_000, 'started'),
    recordWith(20_000, 'lost', { forMs: undefined }),
    recordWith(20_000, 'succeeded', { forMs: 70 }),
    recordWith(30_000, 'started'),
  ]
  for (const order of ordersOf(copies)) {
    const record = order.reduce((known, copy) => merged(known, copy, NOW_MS))
    expect(historyOf(record, VIEW)).toMatchObject({
      sinceMs: 10_000,
      last: { startMs: 30_000, result: 'started' },
      lastSuccess: { startMs: 20_000, durationMs: 70 },
      lastFailure: { startMs: 10_000, errorType: 'E_LOGIN' },
    })
  }
})

test('a record expires 35 days after its last change', () => {
  const records = new JobRecords()
  records.merge(recordOf('report', 0), 0)
  records.merge(recordOf('report', 1000), 1000)
  expect(records.get('report', RECORD_MS + 999)?.sinceMs).toBe(0)
  expect(records.list(RECORD_MS + 1000)).toEqual([])
})

test('a record from another member brings no free text in as the type of an error', () => {
  const written = writeRecord(recordWith(0, 'failed', { errorType: '<b>tulip</b>' }), NOW_MS)
  expect(readRecord(written, NOW_MS).runs[0]?.errorType).toBeUndefined()
})
