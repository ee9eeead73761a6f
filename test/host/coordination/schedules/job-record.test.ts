// The records of scheduled jobs expire, and their copies merge in any order.

import { expect, test } from 'vitest'
import type { Clock } from '../../../../src/host/base/clock.ts'
import { historyOf } from '../../../../src/host/coordination/schedules/history-reports.ts'
import {
  dueRow,
  emptyRecord,
  type JobRecord,
  merged,
  openOf,
  RECORD_MS,
  type RunRow,
} from '../../../../src/host/coordination/schedules/job-record.ts'
import { JobRecords } from '../../../../src/host/coordination/schedules/job-records.ts'
import {
  readRecord,
  writeRecord,
} from '../../../../src/host/coordination/schedules/record-format.ts'
import { loggerTo } from '../rig.ts'

const NOW_MS = 100_000
const VIEW = { nowMs: NOW_MS, wallOffsetMs: 0, hasFailed: () => false }

function recordWith(
  startMs: number,
  result: RunRow['result'],
  more: Partial<RunRow> = {},
): JobRecord {
  const row = dueRow({ plannedMs: startMs, dueMs: startMs, noOverlap: false }, 0, startMs)
  const run = { ...row, member: 'ann', forMs: 0, result, ...more }
  return { ...emptyRecord('report', startMs), runs: [run] }
}

function ordersOf<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]]
  return items.flatMap((item, at) =>
    ordersOf(items.toSpliced(at, 1)).map((rest) => [item, ...rest]),
  )
}

test('two starts of one member with the same count stay apart, and the later token is the last', () => {
  const first = { plannedMs: 0, attempt: 1, token: 7 }
  const copies = [
    // An outage has delayed this record.
    recordWith(60_000, 'interrupted', first),
    recordWith(50_000, 'started', { ...first, token: 8 }),
    recordWith(50_000, 'succeeded', { ...first, token: 8 }),
  ].map((record) => readRecord(writeRecord(record, NOW_MS), NOW_MS))
  for (const order of ordersOf(copies)) {
    const record = order.reduce((known, news) => merged(known, news, NOW_MS))
    expect(historyOf(record, VIEW)).toMatchObject({
      last: { result: 'succeeded' },
      lastFailure: { result: 'interrupted' },
    })
  }
})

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

test('the end of a run corrects a loss that was reported without the count of its starts', () => {
  const copies = [
    recordWith(20_000, 'started', { attempt: 1, token: 7 }),
    recordWith(20_000, 'lost', { attempt: 0, forMs: undefined }),
    recordWith(20_000, 'succeeded', { attempt: 1, token: 7, forMs: 70 }),
  ]
  for (const order of ordersOf(copies)) {
    const { runs } = order.reduce((known, copy) => merged(known, copy, NOW_MS))
    expect(runs).toMatchObject([{ attempt: 1, result: 'succeeded' }])
  }
})

/** Merges copies as they arrive from other members. */
function historyAfter(copies: readonly JobRecord[]) {
  const sent = (record: JobRecord) => readRecord(writeRecord(record, NOW_MS), NOW_MS)
  return historyOf(
    copies.reduce((known, copy) => sent(merged(known, copy, NOW_MS))),
    VIEW,
  )
}

test('the end of a run refutes a late report of its loss, also after nine later runs', () => {
  const later = Array.from({ length: 9 }, (_, at) => recordWith(20_000 + 5000 * at, 'succeeded'))
  const loss = recordWith(10_000, 'lost', { forMs: undefined })
  const history = historyAfter([recordWith(10_000, 'succeeded'), ...later, loss])
  expect(history.lastFailure).toBeUndefined()
})

test('a false loss does not make the record forget a true one', () => {
  const losses = [recordWith(10_000, 'lost'), recordWith(20_000, 'lost')]
  const history = historyAfter([...losses, recordWith(20_000, 'succeeded')])
  expect(history.lastFailure).toMatchObject({ plannedMs: 10_000, result: 'lost' })
})

test('a delayed copy of an older run does not become the last run', () => {
  const runs = [recordWith(10_000, 'succeeded'), recordWith(20_000, 'succeeded')]
  const delayed = recordWith(60_000, 'succeeded', { plannedMs: 10_000 })
  for (const order of ordersOf([...runs, delayed]))
    expect(historyAfter(order).last?.plannedMs).toBe(20_000)
})

test('of two repeats on both sides of a partition, the one that began later is the last run', () => {
  const early = recordWith(10_000, 'failed', { plannedMs: 0, attempt: 3 })
  const late = recordWith(60_000, 'succeeded', { plannedMs: 0, attempt: 2, member: 'bob' })
  for (const order of ordersOf([early, late])) expect(historyAfter(order).last?.member).toBe('bob')
})

test('a record stays small, and has at most the four runs that a history shows in `runs`', () => {
  const results = [
    'lost',
    'failed',
    ...Array(50).fill('succeeded'),
    'started',
  ] as RunRow['result'][]
  const copies = results.map((result, at) => recordWith(1000 * at, result))
  const record = copies.reduce((known, copy) => merged(known, copy, NOW_MS))
  expect(writeRecord(record, NOW_MS)).toMatchObject({ runs: { length: 4 }, earlier: { length: 8 } })
})

test('a record expires 35 days after its last change', () => {
  let nowMs = 0
  const clock = { now: () => nowMs } as Clock
  const records = new JobRecords({ clock, logger: { ...loggerTo([]), trace() {} } }, () => 0)
  records.write('report')
  nowMs = 86_400_000
  records.write('report')
  nowMs += RECORD_MS - 1
  expect(records.get('report')?.sinceMs).toBe(0)
  nowMs++
  expect(records.list()).toEqual([])
})

test('whole copies from any moment leave open only the run that was cut off, in each order', () => {
  const copies = [recordWith(0, 'started', { serial: 1 })]
  const add = (news: JobRecord) => copies.push(merged(copies.at(-1) as JobRecord, news, NOW_MS))
  for (let serial = 2; serial <= 30; serial++)
    for (const result of ['counted', 'succeeded'] as const)
      add(recordWith(1000 * serial, result, { serial }))
  const some = [0, 1, 21, 57, 58].map((at) => copies[at] as JobRecord)
  for (const order of ordersOf(some)) {
    const { runs } = order.reduce((known, copy) => merged(known, copy, NOW_MS))
    expect(openOf(runs, NOW_MS)).toMatchObject([{ plannedMs: 0 }])
  }
})

test('a record from another member brings no free text in as the type of an error', () => {
  const written = writeRecord(recordWith(0, 'failed', { errorType: '<b>tulip</b>' }), NOW_MS)
  expect(readRecord(written, NOW_MS).runs[0]?.errorType).toBeUndefined()
})

test('three runs that began close to each other give the same last run in each order', () => {
  const copies = [
    recordWith(27_800, 'failed', { plannedMs: 27_000, member: 'cid' }),
    recordWith(29_400, 'failed', { plannedMs: 27_000, member: 'bob' }),
    recordWith(30_000, 'succeeded', { plannedMs: 15_000, member: 'bob' }),
  ]
  for (const order of ordersOf(copies)) {
    const record = order.reduce((known, copy) => merged(known, copy, NOW_MS))
    expect(historyOf(record, VIEW).last).toMatchObject({ startMs: 29_400 })
  }
})
