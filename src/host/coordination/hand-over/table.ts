// What the hand-over needs from a table.

import type { Placed } from './placement.ts'

/** A table whose rows live at the owners of their keys. */
export interface Table<Row extends Placed> {
  /** The name of its requests. */
  readonly name: string
  /** How many members keep each row. */
  readonly replicas: number
  /** If so, this node is a standby until `use()`. */
  readonly hasStandbys?: boolean
  /** If so, this node leaves it to a leaver to give their common rows to the next owner. */
  readonly trustsLeavers?: boolean
  readonly keys: () => readonly string[]
  /** Undefined if the key has nothing to hand over. */
  readonly get: (key: string) => Row | undefined
  /** The row as JSON, for a member. */
  write(key: string, row: Row, to: string): unknown
  /** Merges what `write` made; repeating that must change nothing. Returns the key if the row may have to move on. */
  readonly merge: (written: unknown, from: string) => string | undefined
  /** Removes a row that its owners have confirmed. */
  readonly drop: (key: string) => void
  /** Called when the owners change. */
  readonly onOwners?: () => void
  /** Called when `leave()` begins. Rows that it writes are handed over too. */
  readonly onLeave?: () => void
  /** Whether a leave that loses this row has still finished its work. */
  readonly isOptional?: (key: string) => boolean
  /** Whether to send rows without first collecting the changes of this iteration of the event loop. */
  readonly sendsAtOnce?: () => boolean
  /** Called at the end of a leave, if rows are lost because no member that stays can keep them. */
  readonly onUntaken?: (rows: number, members: number) => void
}
