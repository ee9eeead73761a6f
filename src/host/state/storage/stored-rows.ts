// The tables of coordination that outlast a full stop: finished job keys, runs of scheduled jobs, and the highest token.
// The tables keep their rows. This file notes which have changed, and converts them from and to records.

import type { Millis, RowRecord } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'

export interface StoredRow {
  readonly key: string
  readonly untilMs: Millis
}

export interface RowTable<Row extends StoredRow> {
  readonly name: string
  readonly all: (nowMs: Millis) => Iterable<Row>
  /** The row as JSON, with durations in place of times. */
  write(row: Row, nowMs: Millis): unknown
  /** Merges what `write` made at that time. Repeating that must change nothing. Throws if the value is no row. */
  readonly merge: (written: unknown, atMs: Millis) => void
  /** The row that must travel with the end of this job key. */
  readonly ofJobKey?: (key: string, nowMs: Millis) => Row | undefined
  /** Called after the rows of a file have been merged. */
  readonly restored?: () => void
  /** Called if this node starts alone, and when it helps to found the first council. */
  readonly resumeAfterFullStop?: () => void
}

/** A row on its way to the member that writes the store: the name of its table, and what `write` made. */
export type SentRow = readonly [table: string, written: unknown]

export type Change = readonly [table: RowTable<StoredRow>, row: StoredRow]

/** storage.ts describes both. */
interface StorageRules {
  readonly refusal?: Error | undefined
  settled(): Promise<void> | undefined
}

/** While the store is down, expired rows are dropped whenever so many more have changed. */
const PURGE_EVERY = 100_000

const keyOf = ({ name }: { name: string }, { key }: StoredRow) => `${name} ${key}`

export class StoredRows {
  /** Set while changes are wanted. Called for the first one after each `take`. */
  onChange: (() => void) | undefined
  onFlush: (() => Promise<unknown> | undefined) | undefined
  /** Set if members share their storage. */
  onPost: ((changes: readonly Change[]) => void) | undefined
  /** The rules of writes, which hold for the ends of jobs too. */
  storage: StorageRules | undefined
  readonly #clock: Clock
  readonly #tableByName = new Map<string, RowTable<StoredRow>>()
  readonly #changeByKey = new Map<string, Change>()
  /** Rows that must be stored again, although they have not changed. */
  readonly #repeatByKey = new Map<string, Change>()
  /** Whether the rows that are being merged come from a file, and not from another member. */
  isRestoring = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get isStored(): boolean {
    return this.onChange !== undefined
  }

  get hasChanges(): boolean {
    return this.#changeByKey.size > 0
  }

  get changeCount(): number {
    return this.#changeByKey.size
  }

  /** Returns the function that notes a changed row. */
  add<Row extends StoredRow>(table: RowTable<Row>): (row: Row) => void {
    this.#tableByName.set(table.name, table)
    return (row) => {
      if (this.onChange === undefined || this.isRestoring) return
      const key = keyOf(table, row)
      this.#repeatByKey.delete(key)
      const { size } = this.#changeByKey.set(key, [table, row])
      if (size === 1) this.onChange()
      if (size % PURGE_EVERY === 0) this.#purge()
    }
  }

  /**
   * Stores the changes of this member at once. Resolves when they are stored, after a failure, or after a second.
   * Undefined without storage, and while it fails or is behind.
   */
  flush(): Promise<unknown> | undefined {
    return this.onFlush?.()
  }

  /** Shows the end of a job to the members behind a partition, if all share a database (store-posts.ts). */
  post(tableName: string, end: StoredRow): void {
    this.onPost?.(
      [...this.#tableByName.values()].flatMap((table): Change[] => {
        const row = table.name === tableName ? end : table.ofJobKey?.(end.key, this.#clock.now())
        return row ? [[table, row]] : []
      }),
    )
  }

  /** Removes up to so many changes, the oldest first. */
  take(count = Number.POSITIVE_INFINITY): readonly Change[] {
    const taken: Change[] = []
    for (const [key, change] of this.#changeByKey) {
      if (taken.length === count) break
      this.#changeByKey.delete(key)
      taken.push(change)
    }
    return taken
  }

  /** For changes that could not be stored. A later change of the same row stays. */
  putBack(changes: readonly Change[]): void {
    for (const change of changes) {
      const key = keyOf(...change)
      if (!this.#changeByKey.has(key)) this.#changeByKey.set(key, change)
    }
  }

  /** Plans to store all rows again. `fillUp` passes them on in batches, so that no caller waits behind all of them. */
  repeatAll(): void {
    for (const table of this.#tableByName.values())
      for (const row of table.all(this.#clock.now()))
        this.#repeatByKey.set(keyOf(table, row), [table, row])
  }

  /** Makes changes of repeated rows, until there are so many changes. */
  fillUp(count: number): void {
    for (const [key, change] of this.#repeatByKey) {
      if (this.#changeByKey.size >= count) break
      this.#repeatByKey.delete(key)
      this.putBack([change])
    }
  }

  readonly recordOf = ([table, row]: Change): RowRecord => {
    const [nowMs, offsetMs] = [this.#clock.now(), this.#clock.wallOffset()]
    const unixMs = (ms: Millis) => Math.max(0, Math.floor(ms + offsetMs))
    return {
      record: 'row',
      table: table.name,
      key: row.key,
      atMs: unixMs(nowMs),
      endsMs: unixMs(row.untilMs),
      text: JSON.stringify(table.write(row, nowMs)),
    }
  }

  readonly sentRowOf = ([table, row]: Change): SentRow => [
    table.name,
    table.write(row, this.#clock.now()),
  ];

  /** The records of a snapshot. */
  *all(): Generator<RowRecord> {
    for (const table of this.#tableByName.values())
      for (const row of table.all(this.#clock.now())) yield this.recordOf([table, row])
  }

  /** Takes the rows of a file. They count as no changes, since the next snapshot has them. */
  restore(records: readonly RowRecord[]): void {
    if (records.length === 0) return
    const [nowMs, offsetMs] = [this.#clock.now(), this.#clock.wallOffset()]
    this.isRestoring = true
    try {
      for (const { table, atMs, text } of records)
        this.#tableByName.get(table)?.merge(JSON.parse(text), Math.min(nowMs, atMs - offsetMs))
      for (const table of this.#tableByName.values()) table.restored?.()
    } finally {
      this.isRestoring = false
    }
  }

  receive([table, written]: SentRow): void {
    this.#tableByName.get(table)?.merge(written, this.#clock.now())
  }

  resumeAfterFullStop(): void {
    for (const table of this.#tableByName.values()) table.resumeAfterFullStop?.()
  }

  #purge(): void {
    const nowMs = this.#clock.now()
    for (const [key, [, row]] of this.#changeByKey)
      if (row.untilMs <= nowMs) this.#changeByKey.delete(key)
  }
}
