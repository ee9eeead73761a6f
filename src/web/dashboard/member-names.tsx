// A list of members by name, each with its state and a link to its case.

import { listText } from '../case/case-summary.ts'
import { numberText } from '../state/summary.ts'
import type { MemberJson } from './api.ts'
import { caseLink } from './links.ts'

const NAMES_MAX = 50

export const STATUS = {
  alive: '✓ alive',
  suspect: '? suspect',
  failed: '✕ failed',
  left: '– left',
} as const

const RANK = { alive: 0, suspect: 0, failed: 1, left: 2 } as const

export function livingFirst(members: readonly MemberJson[]): readonly MemberJson[] {
  return members.toSorted((one, other) => RANK[one.status] - RANK[other.status])
}

const NAMES_IN_TEXT_MAX = 20

/** Names for a sentence. */
export function namesText(names: readonly string[]): string {
  const more = names.length - NAMES_IN_TEXT_MAX
  if (more <= 0) return listText(names)
  return listText([...names.slice(0, NAMES_IN_TEXT_MAX), `${numberText(more)} more`])
}

export function MemberNames({ members }: { readonly members: readonly MemberJson[] }) {
  return (
    <ul class="names">
      {members.slice(0, NAMES_MAX).map(({ name, status }) => (
        <li key={name}>
          {STATUS[status]} <a href={caseLink(name)}>{name}</a>
        </li>
      ))}
      {members.length > NAMES_MAX && <li>and {members.length - NAMES_MAX} more</li>}
    </ul>
  )
}
