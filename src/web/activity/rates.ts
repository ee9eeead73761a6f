// Computes the rates of the cluster from two successive surveys.

import type { Survey } from '../../agent/http/activity-shapes.ts'

type Report = Survey['members'][number]

const sum = <Row>(rows: readonly Row[], read: (row: Row) => number) =>
  rows.reduce((total, row) => total + read(row), 0)

const TOTALS = {
  requests: (report: Report) => sum(report.requests, (row) => row.count),
  published: ({ topics }: Report) => sum(topics, (row) => row.published),
  jobs: ({ jobs }: Report) => sum(jobs, (row) => row.count),
  errors: ({ requests, topics, jobs }: Report) =>
    sum([...requests, ...topics, ...jobs], (row) => row.errors) +
    sum(topics, ({ invalid = 0, listenerErrors = 0 }) => invalid + listenerErrors),
}
export const SERIES = Object.keys(TOTALS)

/** One rate a second for each of `SERIES`. Uses the clocks of the members, because a silent member delays a survey. */
export function ratesOf(earlier: Survey, later: Survey): number[] {
  const reportByMember = new Map(earlier.members.map((report) => [report.member, report]))
  return Object.values(TOTALS).map((totalOf) =>
    sum(later.members, (now) => {
      const before = reportByMember.get(now.member) ?? now
      const spanMs = now.uptimeMs - before.uptimeMs
      // A member that is new or has restarted has no rate yet.
      return spanMs > 0 ? (Math.max(0, totalOf(now) - totalOf(before)) * 1000) / spanMs : 0
    }),
  )
}
