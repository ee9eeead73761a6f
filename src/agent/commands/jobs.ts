// `hearsay jobs [PREFIX]`: lists the jobs of each member, with their present and past runs.

import { list } from '../activity/listing.ts'
import { jobsOf } from '../activity/summary.ts'
import type { RunCommand } from '../command.ts'
import { listed } from '../terminal/text.ts'
import { ageText } from '../terminal/time.ts'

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
  })

/** In UTC, to the second. A time that is missing or out of range has no text. */
function timeText(unixMs = Number.NaN): string {
  return new Date(unixMs).toJSON()?.replace(/\.\d+/, '') ?? '-'
}
