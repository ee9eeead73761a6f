// `hearsay jobs [PREFIX]`: lists the history of each scheduled job, the jobs of each member with their present
// and past runs, and the locks that are held or awaited.

import { list } from '../activity/listing.ts'
import { waitersText } from '../activity/lock-text.ts'
import { SCHEDULE_COLUMNS, scheduleTexts, unrecordedText } from '../activity/schedule-text.ts'
import { jobsOf, type LockRow, locksOf } from '../activity/summary.ts'
import type { RunCommand } from '../command.ts'
import type { Survey } from '../http/activity-shapes.ts'
import type { Table } from '../terminal/table.ts'
import { listed } from '../terminal/text.ts'
import { ageText } from '../terminal/time.ts'

const LEGEND = 'a * stands for the numbers, times and ids that differ between the keys of a job'

export const jobs: RunCommand = (context) =>
  list(context, {
    kind: 'Job',
    field: 'jobs',
    more: 'moreRunning',
    rowsOf: jobsOf,
    columns: ['JOB', 'MEMBER', 'ENDED', 'ERRORS', 'RUNNING', 'LAST SUCCESS'],
    cellsOf: ({ name, member, count, errors, lastSuccessMs, running }) => {
      const runs = running.map(({ key, forMs }) => `${key} for ${ageText(forMs)}`)
      return [name, member, count, errors, listed(runs, 3), timeText(lastSuccessMs)]
    },
    extraOf: (survey, rows) => {
      const locks = locksOf(survey)
      const moreLocks = survey.members.some((one) => one.moreLocks)
      const { atMs, schedules = [], moreSchedules = false, unrecorded = [] } = survey
      // Scripts count the rows and columns in a pipe, so the history is not among them.
      const above = context.io.out.isTerminal ? schedulesTable(survey) : undefined
      const gap = above && unrecordedText(survey)
      const notes = [
        ...(gap ? [gap] : []),
        ...(above && moreSchedules
          ? ['not all scheduled jobs are listed; give a prefix to see others']
          : []),
        ...(rows.some(({ name }) => name.includes('*')) ? [LEGEND] : []),
        ...(moreLocks ? ['only the oldest locks are listed; give a prefix to see others'] : []),
      ]
      const body = { locks, moreLocks, atMs, schedules, moreSchedules, unrecorded }
      return { above, body, rows: locks.flatMap(lockCells), notes }
    },
  })

function schedulesTable(survey: Survey): Table | undefined {
  const { cells } = scheduleTexts(survey, ageText)
  const rows = (survey.schedules ?? []).map((job) => {
    const [name, text, ...rest] = cells(job)
    const last = job.isFailing ? { text, shade: 'red' as const } : text
    return [name, last, ...rest.map((cell) => cell ?? '-')]
  })
  const columns = SCHEDULE_COLUMNS.map((column) => column.toUpperCase())
  return rows.length === 0 ? undefined : { columns, rows }
}

function lockCells(lock: LockRow): readonly string[][] {
  const holds = lock.holders.map(({ member, forMs }) => [member, `held for ${ageText(forMs)}`])
  return (holds.length > 0 ? holds : [['-', 'no holder known']]).map(([member = '', held]) => {
    const state = [held, ...waitersText(lock)].join(', ')
    return [`lock ${lock.name}`, member, '-', '-', state, '-']
  })
}

/** In UTC, to the second. A time that is missing or out of range has no text. */
function timeText(unixMs = Number.NaN): string {
  return new Date(unixMs).toJSON()?.replace(/\.\d+/, '') ?? '-'
}
