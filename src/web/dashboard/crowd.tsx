// Shows a large cluster as squares, grouped by a tag; it names only members with a problem.

import { useSignal } from '@preact/signals'
import type { MemberJson } from './api.ts'
import { present } from './cluster.ts'
import { MemberNames } from './member-names.tsx'
import { MemberSquares } from './member-squares.tsx'

const GROUPS_MAX = 50

export function Crowd() {
  const tag = useSignal('')
  const tags = [...new Set(present.value.flatMap((member) => Object.keys(member.tags)))].sort()
  const groups = groupsBy(tag.value, present.value)
  return (
    <>
      <p>
        <label>
          Grouped by{' '}
          <select
            value={tag.value}
            onChange={({ currentTarget }) => {
              tag.value = currentTarget.value
            }}
          >
            <option value="">nothing</option>
            {tags.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
      </p>
      {groups.slice(0, GROUPS_MAX).map(([value, members]) => (
        <div key={value}>
          {tag.value !== '' && (
            <h2>
              {value === '' ? `without ${tag.value}` : value}{' '}
              <span class="faint">{members.length}</span>
            </h2>
          )}
          <MemberSquares members={members} />
        </div>
      ))}
      {groups.length > GROUPS_MAX && <p>and {groups.length - GROUPS_MAX} more groups</p>}
      <MemberNames
        members={present.value.filter(({ status }) => status === 'suspect' || status === 'failed')}
      />
    </>
  )
}

type Group = readonly [value: string, members: readonly MemberJson[]]

/** Sorts groups by name, numbers by size; members without the tag come last. */
function groupsBy(tag: string, members: readonly MemberJson[]): readonly Group[] {
  if (tag === '') return [['', members]]
  const groups = new Map<string, MemberJson[]>()
  for (const member of members) {
    const value = member.tags[tag] ?? ''
    const group = groups.get(value)
    if (group === undefined) groups.set(value, [member])
    else group.push(member)
  }
  return [...groups].sort(([one], [other]) => {
    if (one === '' || other === '') return Number(one === '') - Number(other === '')
    return one.localeCompare(other, 'en', { numeric: true })
  })
}
