// Decides which members exchange replicated state, and how long failed ones count.

import type { Millis } from '../contract/io.ts'
import type { Member } from '../kernel/swim/member.ts'
import type { StateFacts } from './state-parts.ts'

/** Whether this node takes part: only members that announce hearsay do, until they leave. */
export function isSharing(parts: StateFacts): boolean {
  return parts.started && !parts.membership.leaving && parts.members.self.hearsay
}

/** Tests whether a member can receive replicated state now. */
export function partnerTest(parts: StateFacts): (member: Member) => boolean {
  return (member) => member.hearsay && !member.isGone && member !== parts.members.self
}

/** The member with this name, if it can receive replicated state now. */
export function findPartner(parts: StateFacts, name: string): Member | undefined {
  const member = parts.members.find(name)
  return member !== undefined && partnerTest(parts)(member) ? member : undefined
}

/** The partners that this node can send packets to. */
export function reachablePartners(parts: StateFacts): Member[] {
  const isPartner = partnerTest(parts)
  return [...parts.members.rows].filter((row) => isPartner(row) && parts.members.canReach(row))
}

export function reachableCount(parts: StateFacts): number {
  return parts.members.self.isLeaf ? reachablePartners(parts).length : partnerCount(parts)
}

/** The two partners beside this node on the ring. */
export function neighbours(parts: StateFacts): readonly Member[] {
  return parts.members.neighbours(partnerTest(parts))
}

/** The members that this node repairs. Workers that only dial out hang beside the ring, and pass nothing on. */
export function ringNeighbours(parts: StateFacts): readonly Member[] {
  const isPartner = partnerTest(parts)
  return [
    ...parts.members.neighbours((one) => isPartner(one) && !one.isLeaf),
    ...parts.members.ownLeaves(),
  ]
}

/** The median round trip of the last pings to living members; 0 if there was none. */
export function usualRttMs({ members }: StateFacts): Millis {
  const rtts = [...members.rows].flatMap(({ isGone, rttMs }) => (isGone ? [] : (rttMs ?? [])))
  return rtts.sort((one, other) => one - other)[rtts.length >> 1] ?? 0
}

/** The names of the members that can receive replicated state now. */
export function partnerNames(parts: StateFacts, countMax = Number.POSITIVE_INFINITY): string[] {
  const isPartner = partnerTest(parts)
  const names: string[] = []
  for (const row of parts.members.rows)
    if (isPartner(row) && names.push(row.name) >= countMax) break
  return names
}

export function partnerCount({ members }: StateFacts): number {
  const { livingCount, plainCount, self } = members
  return livingCount - plainCount - Number(self.hearsay && !self.isGone)
}

/** How long a failed member counts. */
export function keepMs({ config }: StateFacts): Millis {
  return config.stateEvictAfterMs || Number.POSITIVE_INFINITY
}
