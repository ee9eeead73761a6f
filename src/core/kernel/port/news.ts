// The values that pass between the kernel and its services.

import type { CommandId, Millis } from '../../contract/io.ts'
import type { Change } from '../../contract/member-view.ts'
import type { WriteMark } from '../../wire/write-marks.ts'
import type { Member } from '../swim/member.ts'
import type { Merge } from '../tables/open-streams.ts'
import type { BacklogLimits } from '../tables/own-broadcasts.ts'
/** What the kernel tells every service. */
export type News =
  /** Before and after this node enters its own table. */
  | { readonly kind: 'starting' | 'started' }
  /** Before and after the host gets the event. */
  | ({ readonly kind: 'member-changing' | 'member-changed' } & MemberChange)
  /** After a join, once all services have seen the change. */
  | ({ readonly kind: 'member-met' } & MemberChange)
  | { readonly kind: 'member-forgotten'; readonly name: string }
  | { readonly kind: 'table-merged'; readonly merge: Merge }
  /** A seed has answered; the first seed has not answered in time; many members join at once. */
  | { readonly kind: 'joined' | 'seed-slow' | 'join-flood' }
  /** This node has answered the join of another one. */
  | { readonly kind: 'join-served' }
  /** A member answers by TCP, but not by UDP. */
  | { readonly kind: 'packets-lost' }
  | { readonly kind: 'wall'; readonly offsetMs: Millis }
  | { readonly kind: 'tick'; readonly lagMs: Millis }
  /** Long work may continue; the outbox is about to be flushed. */
  | { readonly kind: 'work' | 'step-ended' }

export interface MemberChange {
  readonly change: Exclude<Change, 'forget'>
  readonly member: Member
  /** For a member that returns: since when it was dead or had left. */
  readonly goneSinceMs?: Millis | undefined
  /** The join is one row of a push/pull. */
  readonly isFromTable?: boolean | undefined
}

/** What the kernel asks its services. It also works without the answers. */
export interface Facts {
  /** The user state of our push/pulls. */
  readonly userState: Uint8Array
  /** The Lamport time that our view replies carry. */
  readonly lamportTime: bigint
  /** How fast our own user messages enter gossip. */
  readonly backlogLimits: BacklogLimits
  /** Whether most members are on our side of a partition. */
  readonly isMajority: boolean
  /** The writes that the receivers of our events must see. */
  readonly writeMarks: readonly WriteMark[]
}

export interface LeaveStep {
  /** In `drain`, a service sends what waits. In `hand-over`, it prepares the members for the leave message. */
  readonly phase: 'drain' | 'hand-over'
  readonly id: CommandId
  readonly timeoutMs: Millis
  /** Goes on with the time that is left. */
  readonly next: (leftMs: Millis) => void
}
