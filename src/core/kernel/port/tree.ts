// The tree that carries streams of events, and the joins of a large cluster, so that each member receives
// one copy. A sender cuts its part of the ring into pieces, and the first member of each piece serves the
// rest of it (El-Ansary et al. 2003). Members need not agree on the tree, and anti-entropy repairs what it misses.
//
// Invariant: each hop gets a smaller span than its sender had. So members with different tables cannot
// send a packet in a circle.

import type { Member } from '../swim/member.ts'
import type { Members } from '../swim/members.ts'

/** The most copies that a member sends. Up to 11 members need one hop, and 1,111 need three. */
const FANOUT = 10
/** The span of the root. */
export const WHOLE_RING = 2 ** 32 - 1

export interface Child {
  readonly member: Member
  readonly span: number
}

/** Divides the members within `span` among our children. Suspects rely on anti-entropy. */
export function childrenOf(members: Members, span: number): readonly Child[] {
  if (span === 0) return []
  const served: Member[] = []
  for (const member of members.fromSelf()) {
    if (distance(members.self, member) > span) break
    if (member.status === 'alive' && member.hearsay) served.push(member)
  }
  const { isLeaf } = members.self
  const heads = served.length <= FANOUT ? served : headsOf(served)
  return heads.map((member, piece) => {
    const next = heads[piece + 1]
    // A leaf cannot reach other leaves, so its pieces cover the whole ring.
    if (isLeaf && span === WHOLE_RING)
      return { member, span: (distance(member, next ?? (heads[0] as Member)) - 1) >>> 0 }
    const last = served.at(next === undefined ? -1 : served.indexOf(next) - 1) as Member
    return { member, span: distance(member, last) }
  })
}

/** The first members of the pieces. A leaf serves nobody, so one before the first piece gets its own copy. */
function headsOf(served: readonly Member[]): readonly Member[] {
  const inner = served.filter(({ isLeaf }) => !isLeaf)
  const leaves = inner[0] === undefined ? served : served.slice(0, served.indexOf(inner[0]))
  const length = Math.min(inner.length, Math.max(2, FANOUT - leaves.length))
  const headOf = (_: unknown, piece: number) =>
    inner[Math.floor((piece * inner.length) / length)] as Member
  return [...leaves, ...Array.from({ length }, headOf)]
}

function distance(from: Member, to: Member): number {
  return (to.ringPosition - from.ringPosition) >>> 0
}
