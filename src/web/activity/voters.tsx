// Names the members that grant locks and jobs.

import { votersOf } from '../../agent/activity/summary.ts'
import type { Survey } from '../../agent/http/activity-shapes.ts'
import { listText } from '../case/case-summary.ts'
import { seenBy } from '../dashboard/cluster.ts'

export function Voters({ survey }: { readonly survey: Survey }) {
  const voters = votersOf(survey, seenBy.value)
  if (voters.length === 0) return null
  return (
    <p class="roles">
      Voters: {listText(voters)}. <span class="faint">They grant the locks and jobs.</span>
    </p>
  )
}
