// The life cycle that the parts of a node share. A part implements the steps that concern it, and
// `runtime.ts` calls each step on all parts, in the order of the list in `assembly.ts`.

import type { HearsayError, Notice } from '../../core/index.ts'
import type { Unfinished } from '../api/waiting-api.ts'

export type MemberChange = Extract<Notice, { kind: 'member' }>

export interface Part {
  memberChanged?(notice: MemberChange): void
  counters?(): Readonly<Record<string, number>>
  /** Moves the work of a leaving node on, and counts what is left. `leave()` calls it repeatedly. */
  drain?(): Partial<Unfinished>
  /** Begins no further work. All parts stop before the first one closes. */
  stop?(): void
  /** Rejects open and later calls with this error. */
  close?(why: HearsayError): void
}
