// The answers of other members to questions about their views, and about an event.

import type { Status } from './member-view.ts'

/** The answer of a member about its own view. */
export interface ViewAnswer {
  readonly name: string
  /** The 32-bit sum of one CRC-32 for each living member. Suspects count as alive. */
  readonly checksum: number
  readonly alive: number
  readonly suspect: number
  readonly failed: number
  readonly left: number
  /** Rows that differ from ours; empty if the checksums are equal. At most 64. */
  readonly differs: readonly ViewDifference[]
}

/** A member whose status differs between two nodes. */
export interface ViewDifference {
  readonly name: string
  readonly ours: Status | 'unknown'
  readonly theirs: Status | 'unknown'
}

/** A member's record of when it first received an event. */
export interface Receipt {
  readonly name: string
  /** The member that sent it; empty at the author. */
  readonly from: string
  /** Milliseconds of the wall clock (Unix time) at the member. */
  readonly wallMs: number
}
