// Lists the values that the schema or codec of a member has recently refused, with the reason.

import type { Survey } from '../../agent/http/activity-shapes.ts'
import { Table } from '../activity/table.tsx'
import { stateLink } from './links.ts'

export function Unreadable({ survey }: { readonly survey: Survey }) {
  const all = survey.members.flatMap(({ member, unreadable }) =>
    unreadable.map((value) => ({ member, ...value })),
  )
  if (all.length === 0) return null
  return (
    <div class="activity">
      <Table
        title="The latest values that members could not read"
        columns={['key', 'member', 'reason']}
        rows={all.map(({ member, type, map, key, reason }) => {
          const name = `${map} › ${key}`
          return [
            <a key={name} href={stateLink(type, map, key)}>
              {name}
            </a>,
            member,
            reason,
          ]
        })}
        isStacked
      />
    </div>
  )
}
