// The planned time of a run, as real schedulers tell it: the same for a process that starts it on time and
// for one that is late.

import { afterAll, describe, expect, test } from 'vitest'
import { plannedMs } from '../../src/adapters/once/planned-time.ts'
import { scheduleOf } from '../../src/adapters/once/schedules.ts'
import { load } from './support/project.ts'

interface Job {
  stop(): void
}
type MakeJob = new (pattern: string, run: () => void) => Job

const { Cron } = load('croner') as { Cron: MakeJob }
const { CronJob } = load('cron') as { CronJob: MakeJob }
const jobs: Job[] = []
const THREE = Date.parse('2026-12-22T03:00:00Z')

const timesOf = (candidates: readonly unknown[]) =>
  scheduleOf(candidates, { nowMs: THREE, sinceMs: THREE })

afterAll(() => {
  for (const job of jobs) job.stop()
})

function jobOf(kind: MakeJob, pattern: string): Job {
  const job = new kind(pattern, () => {})
  jobs.push(job)
  return job
}

describe.each([
  ['croner', Cron],
  ['cron', CronJob],
])('%s', (_, kind) => {
  test.each([-20, 0, 3, 999, 1000, 5000, 59_000, 240_000])(
    'a run that starts %i ms late',
    (lateMs) => {
      expect(plannedMs(timesOf([jobOf(kind, '0 * * * *')]), THREE + lateMs)).toBe(THREE)
    },
  )

  test('a job each second has a time for each second', () => {
    const job = jobOf(kind, '* * * * * *')
    expect(plannedMs(timesOf([undefined, job]), THREE + 400)).toBe(THREE)
    expect(plannedMs(timesOf([undefined, job]), THREE + 1100)).toBe(THREE + 1000)
  })

  test('a run far from any planned time has the time of its second', () => {
    expect(plannedMs(timesOf([jobOf(kind, '0 * * * *')]), THREE + 1_800_400)).toBe(
      THREE + 1_800_000,
    )
  })
})

test.each([[[]], [[null]], [[{ nextRun: 7 }]], [['text', { cronTime: null }]]])(
  'without a plan it is the present second: %j',
  (candidates) => {
    expect(plannedMs(timesOf(candidates), THREE + 1400)).toBe(THREE + 1000)
    expect(plannedMs(timesOf(candidates), THREE + 990)).toBe(THREE + 1000)
  },
)
