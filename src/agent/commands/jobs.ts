// `hearsay jobs [PREFIX]`: lists the jobs of each member, with their present and past runs, and the
// locks that are held or awaited.

import { list } from '../activity/listing.ts'
import { waitersText } from '../activity/lock-text.ts'
import { jobsOf, type LockRow, locksOf } from '../activity/summary.ts'
import type { RunCommand } from '../command.ts'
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
      const notes = [
        ...(rows.some(({ name }) => name.includes('*')) ? [LEGEND] : []),
        ...(moreLocks ? ['only the oldest locks are listed; give a prefix to see others'] : []),
      ]
      return { body: { locks, moreLocks }, rows: locks.flatMap(lockCells), notes }
    },
  })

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
