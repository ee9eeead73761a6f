// Names the members that grant locks and jobs.

import { votersOf } from '../../agent/activity/summary.ts'
import type { Survey } from '../../agent/http/activity-shapes.ts'
import { listText } from '../case/case-summary.ts'
import { list, seenBy } from '../dashboard/cluster.ts'

export function Voters({ survey }: { readonly survey: Survey }) {
  // The list of members is newer than the reports.
  const left = new Set(list.value.flatMap(({ name, status }) => (status === 'left' ? name : [])))
  const voters = votersOf(survey, seenBy.value).filter((name) => !left.has(name))
  if (voters.length === 0) return null
  return (
    <p class="roles">
      Voters: {listText(voters)}. <span class="faint">They grant the locks and jobs.</span>
    </p>
  )
}
