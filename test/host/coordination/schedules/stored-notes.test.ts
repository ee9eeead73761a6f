// The stored data of release 0.11 has each open run as a note beside the history. A full stop turns it into an open run.

import { expect, test } from 'vitest'
import type { Clock } from '../../../../src/host/base/clock.ts'
import { openOf } from '../../../../src/host/coordination/schedules/job-record.ts'
import { JobRecords } from '../../../../src/host/coordination/schedules/job-records.ts'
import { storeRecords } from '../../../../src/host/coordination/schedules/stored-schedules.ts'
import { StoredRows } from '../../../../src/host/state/storage/stored-rows.ts'
import { loggerTo } from '../rig.ts'

const NOW_MS = 3_600_000
const RUN = { member: 'ann', plannedMs: 1000, attempt: 1, ageMs: 0, forMs: 0 }
const NOTE = { job: 'report', plannedMs: 1000, ttlMs: 240_000, starts: 1, runner: 'ann' }

/** Restores rows that were written an hour ago, so that the note has expired. */
function restored(runs: readonly object[], note: object) {
  const clock = { now: () => NOW_MS, wallOffset: () => 0 } as Clock
  const rows = new StoredRows(clock)
  const records = new JobRecords({ clock, logger: { ...loggerTo([]), trace() {} } }, () => 0)
  storeRecords({ clock, rows, records, onRestored() {} })
  const rowOf = (table: string, value: unknown) =>
    ({ record: 'row', table, key: '', atMs: 0, endsMs: 0, text: JSON.stringify(value) }) as const
  const history = { job: 'report', ageMs: 0, ttlMs: 86_400_000, runs }
  rows.restore([rowOf('note', [note]), rowOf('history', history)])
  return { rows, open: () => openOf(records.get('report')?.runs ?? [], NOW_MS) }
}

test('the note of a run that was cut off opens it with its counts, and only after a full stop', () => {
  const { open, rows } = restored([{ ...RUN, result: 'started' }], { ...NOTE, leaves: 1 })
  expect(open()).toEqual([])
  rows.resumeAfterFullStop()
  expect(open()).toMatchObject([{ member: 'ann', plannedMs: 1000, attempt: 1, leaves: 1 }])
})

test.each([
  ['the note is closed', 'started', 1000, true],
  ['the history has its end', 'succeeded', 1000, false],
  ['the history has only a later run', 'succeeded', 2000, false],
])('a note opens no run if %s', (_, result, plannedMs, isOver) => {
  const { open, rows } = restored([{ ...RUN, result, plannedMs }], { ...NOTE, isOver })
  rows.resumeAfterFullStop()
  expect(open()).toEqual([])
})
