// The one rule for majorities, of writes with `acks: 'majority'` and of jobs. This folder decides
// which members count, and sends nothing. `replication/counted-members.ts` acts on its verdicts,
// because they travel with the messages of state.

import type { Port } from '../kernel/port/parts.ts'
import { CountedMembers } from './counted-members.ts'
/** The number of members that are more than half of `size`. */
export function majorityOf(size: number): number {
  return Math.floor(size / 2) + 1
}

/** What a node records to count the members. */
export class Count {
  readonly counted = new CountedMembers()
  /** When `counted` was compared with the member table, unless a member has changed since. */
  countedMs = Number.NEGATIVE_INFINITY
  /** When this node stopped counting the members that a deployment had replaced. */
  deployedMs = Number.NEGATIVE_INFINITY
  startedMs = 0
  /** When this node received its first table, or its mass start ended. Members known by then are not newcomers. */
  joinedMs: number | undefined
}

/** The feeds of each member, oldest first. A generation is the time at which a run began. */
interface Generations {
  find(name: string): { readonly generation: number } | undefined
  feedsOf(name: string): readonly { readonly generation: number }[]
}

/** All that the rules of this folder read. */
export interface CountFacts extends Pick<Port, 'config' | 'now' | 'wallOffsetMs'> {
  readonly members: Pick<Port['members'], 'find' | 'rows' | 'self'>
  readonly state: Count & { readonly store: Generations }
}
