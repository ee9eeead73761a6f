// The counts that outlast a stop of all members: each one whose window is over a minute. A member stores the rows that it
// changes or receives. This table has the last stored state of each, for snapshots. The writer of a database has those of all members.
//
// Of two rows with nothing in common, the later one holds. So an old folder or log brings back no block that was lifted.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import { fieldsOf, textOf } from '../../base/fields.ts'
import { invariant } from '../../base/invariant.ts'
import type { StoredRow, StoredRows } from '../../state/storage/stored-rows.ts'
import { areRelated, type CountRow, copyOf, mergeRow, readRow, writeRow } from './count-row.ts'
import { EVICTED_FIRST } from './count-table.ts'

export const STORED_MAX = 20_000
/** The row of a window that is about to end may meet that of the next window. */
const OVERLAP_MS = 5000
/** A record needs an end, also that of a permanent block. */
const RECORD_MS_MAX = 100 * 365 * 86_400_000

interface Entry extends StoredRow {
  /** A copy that never changes. */
  readonly count: CountRow
}

const ENTRIES_EVICTED_FIRST = EVICTED_FIRST.map((test) => (entry: Entry) => test(entry.count))

export interface StoredParts {
  readonly clock: Clock
  readonly rows: StoredRows
  /** Called for a count from the storage that its owner may lack. */
  readonly onRestored: (key: string, row: CountRow) => void
  /** Called for counts that have found no room. */
  readonly onFull: (counts: number) => void
}

export class StoredCounts {
  readonly #parts: StoredParts
  readonly #entries = new ExpiringRows<Entry>(STORED_MAX)
  readonly #store: (entry: Entry) => void

  constructor(parts: StoredParts) {
    const { clock, onRestored, rows } = parts
    const restored = new Set<string>()
    const passOn = () => {
      for (const key of restored) {
        const entry = this.#entries.get(key, clock.now())
        if (entry !== undefined) onRestored(key, copyOf(entry.count))
      }
      restored.clear()
    }
    this.#parts = parts
    this.#store = rows.add<Entry>({
      name: 'count',
      all: (nowMs) => this.#entries.filter(() => true, nowMs),
      write: ({ key, count }, nowMs) => ({ digest: key, ...writeRow(key, count, nowMs) }),
      merge: (written, atMs) => {
        const [key, row] = readRow(written, atMs)
        const digest = textOf(fieldsOf(written).digest)
        // A row of 0.11 has a second hash as its key. If a member of that release sends it, no owner has it yet.
        if (!this.#keep(digest, row) || (!rows.isRestoring && key === digest)) return
        restored.add(digest)
        if (!rows.isRestoring) passOn()
      },
      restored: passOn,
    })
  }

  /** Stores a row if its window calls for that. */
  save(key: string, row: CountRow): void {
    invariant(!row.isChanged, 'a stored count has all its hits in its tallies')
    // A row that a full table has evicted returns with its next change, and not with each move.
    if (row.stamp === 0 || row.stamp === row.savedStamp || !this.#parts.rows.isStored) return
    row.savedStamp = row.stamp
    if (this.#entries.get(key, this.#parts.clock.now())?.count.stamp !== row.stamp)
      this.#keep(key, copyOf(row))
  }

  /** Returns whether the row is news. */
  #keep(key: string, row: CountRow): boolean {
    const { clock, onFull } = this.#parts
    const nowMs = clock.now()
    const known = this.#entries.get(key, nowMs)?.count
    const count = known === undefined ? row : laterOf(known, row, nowMs)
    if (count === undefined || count.untilMs <= nowMs) return false
    const entry = { key, untilMs: Math.min(count.untilMs, nowMs + RECORD_MS_MAX), count }
    if (!this.#entries.set(key, entry, nowMs)) {
      // A flood of clients with one hit each causes no further writes.
      const isFlood = count.hits === 1
      onFull(isFlood ? 1 : this.#entries.setEvicting(key, entry, nowMs, ENTRIES_EVICTED_FIRST))
      if (isFlood) return false
    }
    this.#store(entry)
    return true
  }
}

/** Undefined if the known row has all of the other one. Both sides of a partition may have counted in one window. */
function laterOf(known: CountRow, row: CountRow, nowMs: Millis): CountRow | undefined {
  const isCounting = ({ endMs, state }: CountRow) =>
    state === 'counting' && endMs > nowMs + OVERLAP_MS
  if (!areRelated(known, row) && !(isCounting(known) && isCounting(row)))
    return row.stamp > known.stamp ? row : undefined
  const merged = copyOf(known)
  mergeRow(merged, row)
  return merged.tallies === known.tallies ? undefined : merged
}
