// The observations that the simulator makes of its members: the one log that checkers, the journal
// and tests read. Each start of a member is a new observer (`a`, after a restart `a#2`), because a
// restarted process may have lost its memory.

import type {
  Address,
  Command,
  CommandId,
  Config,
  KeptRecord,
  MemberView,
  Millis,
  Notice,
  Status,
} from '../core/index.ts'
import type { DiskFate } from './disk.ts'

/** An event in a virtual cluster, with its time and the process in which it happened. */
export type Observation = Seen & Happening

interface Seen {
  readonly atMs: Millis
  /** The same moment on the observer's own clock, which may drift and jump. */
  readonly ownMs: Millis
  readonly observer: string
}

/** An event in a virtual cluster. */
export type Happening =
  /** `disk`: the data that the process finds on its disk, if it had one before. */
  | { readonly kind: 'started'; readonly config: Config; readonly disk?: DiskFate }
  /** The process crashed, or ended after it left. */
  | { readonly kind: 'stopped' }
  | { readonly kind: 'command'; readonly id: CommandId; readonly command: Command }
  | Transition
  | { readonly kind: 'notice'; readonly notice: Notice }
  /** The core gave records to its disk, if it has one. */
  | { readonly kind: 'kept'; readonly records: readonly KeptRecord[] }
  /** The data written by a command is on disk, and the caller has received the result. */
  | { readonly kind: 'on disk'; readonly id: CommandId }
  | { readonly kind: 'sent'; readonly to: Address; readonly bytes: Uint8Array }
  /** A packet that the process sent, but that did not leave: a stall holds it, or the system failed. */
  | { readonly kind: 'held back'; readonly to: Address }
  | { readonly kind: 'dialled'; readonly to: Address }
  | { readonly kind: 'heard'; readonly from: Address; readonly sizeBytes: number }
  /** A tick came after its deadline, because the process was paused or slow, or its clock leapt. */
  | { readonly kind: 'late'; readonly byMs: Millis }
  /** Taken every few seconds and at the end of a run. */
  | { readonly kind: 'sampled'; readonly sizes: Sizes }
  /** No more faults follow: members that live now must keep their data. */
  | { readonly kind: 'calm' }
  /** The member has had time to agree with all others on replicated state. */
  | { readonly kind: 'agreed' }

/** A change of a row in a member table. The status may stay the same, as in a refutation. */
export interface Transition {
  readonly kind: 'transition'
  readonly subject: string
  readonly from: Status | 'unknown'
  readonly to: Status | 'forgotten'
  readonly incarnation: number
  readonly cause: string
  /** The row after the step; undefined if deleted or changed again, or if no checker needs it. */
  readonly row: MemberView | undefined
}

/** Sizes of a core's tables and queues, which a checker compares with their limits. */
export interface Sizes {
  readonly members: number
  readonly departed: number
  readonly queuedMembership: number
  readonly queuedUser: number
  readonly evidence: number
  readonly streams: number
}

/** A transition as a line of text, for error messages and for the journal's hash. */
export function transitionText(observation: Seen & Transition): string {
  const { atMs, observer, subject, from, to, incarnation, cause } = observation
  return `${atMs.toFixed(3)} ${observer}: ${subject} ${from} -> ${to} @${incarnation} (${cause})`
}
