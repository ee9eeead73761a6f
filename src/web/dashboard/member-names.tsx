// A list of members by name, each with its state and a link to its case.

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
