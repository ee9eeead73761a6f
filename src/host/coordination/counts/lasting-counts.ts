// The counts that outlast a partition and a stop of all members: those beyond half of their limit. Their owner makes an
// entry for each, which goes to many members (placement.ts) and into their storage. A later owner goes on from it.
// An entry has only hashes of its key, since keys name clients. The last member that leaves also makes entries for
// lower counts. Such an entry stays as it is while its count grows, so hits far from their limit cause no writes.
//
// Of two entries for a key, the later one holds. Invariant: a count that falls back, as by a reset, leaves a lower
// entry for as long as the earlier one would have lasted. So neither an old folder nor a cut-off member brings that back.

import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import { fieldsOf, numberOf, textOf } from '../../base/fields.ts'
import type { StoredRow, StoredRows } from '../../state/storage/stored-rows.ts'
import { type Placed, WIDE, wideKeyOf } from '../hand-over/placement.ts'
import { type CountRow, mergeRow, readRow, updateShare, writeRow } from './count-row.ts'
import { type CountTable, isSpent } from './count-table.ts'
import { isNear } from './recalls.ts'

export const ENTRIES_MAX = 20_000
/** Counts within half of their limit get entries only up to this number, so that they take little room from the others. */
const LOW_ENTRIES_MAX = ENTRIES_MAX / 8
/** A shorter rest of a window is over before a restart is. */
const WINDOW_MS_MIN = 2000
/** The end of a window must move this far to make a new entry by itself. */
const MOVED_MS = 1000
/** The entry of a reset lasts as long as an old folder is read, at most. */
const VOID_MS_MAX = 30 * 86_400_000
/** A record needs an end, also that of a permanent block. */
const ENTRY_MS_MAX = 100 * 365 * 86_400_000

export interface Entry extends StoredRow, Placed {
  /** Tells keys apart that have the same `key`, which is a weak hash. */
  readonly digest: string
  /** Orders the entries of a key. It follows the wall clock, and never goes back. */
  readonly stamp: number
  /** A copy that never changes. */
  readonly count: CountRow
  /** The key of the count, once this member has merged the entry into it. */
  mergedInto?: string
  /** Set until the storage has an entry that refuses its client. */
  storing?: Promise<unknown> | undefined
}

export interface LastingParts {
  readonly clock: Clock
  readonly rows: StoredRows
  readonly table: CountTable
  readonly newId: () => string
  /** Entries from the storage have arrived, which other members may lack. */
  readonly onRestored: () => void
  /** The count of a refused client has found no room. */
  readonly onFull: () => void
}

export class LastingCounts {
  readonly #parts: LastingParts
  readonly #entries = new ExpiringRows<Entry>(ENTRIES_MAX)
  readonly #store: (entry: Entry) => void

  constructor(parts: LastingParts) {
    let hasNews = false
    this.#parts = parts
    this.#store = parts.rows.add<Entry>({
      name: 'count',
      all: (nowMs) => this.#entries.filter(() => true, nowMs),
      write: writeEntry,
      merge: (written, atMs) => {
        if (this.#keep(readEntry(written, atMs))) hasNews = true
      },
      restored() {
        if (hasNews) parts.onRestored()
        hasNews = false
      },
    })
  }

  keys(): readonly string[] {
    return this.#entries.keys(this.#parts.clock.now())
  }

  get(wideKey: string): Entry | undefined {
    return this.#entries.get(wideKey, this.#parts.clock.now())
  }

  /** Takes the entry of another member. Returns its wide key, unless this member has a later one. */
  merge(written: unknown): string | undefined {
    const entry = readEntry(written, this.#parts.clock.now())
    this.#keep(entry)
    return this.get(WIDE + entry.key)?.stamp === entry.stamp ? WIDE + entry.key : undefined
  }

  /** Whether the count of this key lasts and is near its limit, or that of another one with the same weak hash. */
  mayHave(key: string): boolean {
    const entry = this.#entries.size > 0 ? this.get(wideKeyOf(key)) : undefined
    return entry !== undefined && this.#isLive(entry) && matters(entry.count)
  }

  /** Adds to a count what it lacks of its entry. Returns that entry. */
  revive(key: string): Entry | undefined {
    const entry = this.#entries.size > 0 ? this.get(wideKeyOf(key)) : undefined
    if (entry === undefined) return undefined
    const isMerged = entry.mergedInto === key
    if (!isMerged && entry.digest !== digestOf(key)) return undefined
    const { table } = this.#parts
    const row = table.get(key)
    entry.mergedInto = key
    if (row === undefined) {
      if (this.#isLive(entry)) table.put(key, { ...entry.count })
    } else if (this.#isLive(entry) ? !isMerged : isSameWindow(row, entry.count)) {
      if (mergeRow(row, entry.count) !== 'ahead') row.source = undefined
    }
    return entry
  }

  /** Makes a new entry if a count of this owner needs one. Returns its wide key. */
  follow(key: string, row: CountRow): string | undefined {
    const { clock } = this.#parts
    const known = this.revive(key)
    const before = this.#isLive(known) ? known?.count : undefined
    if (before === undefined ? !this.#admits(row, known) : isAsGood(before, row)) return undefined
    const entry = this.#add(key, row, known, Math.floor(clock.now() + clock.wallOffset()))
    if (refuses(row) !== refuses(before) || !matters(row)) this.#flush(entry)
    return WIDE + entry.key
  }

  /**
   * Stores the counts within half of their limit, the highest first. Their stamps just replace the known entries,
   * since this member may be cut off, and must not overwrite what the others have stored meanwhile. A copy may lag, so it
   * loses against the row of its owner.
   */
  storeLowCounts(): void {
    const { clock, rows, table } = this.#parts
    if (!rows.isStored) return
    const isLow = (row: CountRow) =>
      row.hits > 0 && !matters(row) && row.untilMs >= clock.now() + WINDOW_MS_MIN
    const low = table.keys().flatMap((key) => {
      const row = table.get(key)
      return row && isLow(row) ? [{ key, row, used: row.limit ? row.hits / row.limit : 0 }] : []
    })
    let room = LOW_ENTRIES_MAX - this.keys().length
    for (const { key, row } of low.sort((one, other) => other.used - one.used)) {
      const known = this.revive(key)
      const stamp = (known?.stamp ?? 0) + (row.source === undefined ? 2 : 1)
      if (isLow(row) && (known !== undefined || room-- > 0)) this.#add(key, row, known, stamp)
    }
  }

  #add(key: string, row: CountRow, known: Entry | undefined, stamp: number): Entry {
    const nowMs = this.#parts.clock.now()
    updateShare(row, this.#parts.newId)
    const entry: Entry = {
      key: wideKeyOf(key).slice(WIDE.length),
      digest: known?.digest ?? digestOf(key),
      stamp: Math.max(stamp, (known?.stamp ?? 0) + 1),
      untilMs: Math.max(
        Math.min(known?.untilMs ?? 0, nowMs + VOID_MS_MAX),
        row.hits === 0 ? 0 : Math.min(row.untilMs, nowMs + ENTRY_MS_MAX),
      ),
      count: { ...row, ownId: undefined, source: undefined, currentIn: 0, placed: undefined },
      mergedInto: key,
    }
    this.#keep(entry)
    return entry
  }

  #flush(entry: Entry): void {
    const storing = this.#parts.rows.flush()
    if (refuses(entry.count)) entry.storing = storing?.then(() => (entry.storing = undefined))
  }

  /** No entry displaces another, so a flood of clients causes few writes. Most of the room is for refused clients. */
  #admits(row: CountRow, known: Entry | undefined): boolean {
    if (!matters(row)) return false
    const nowMs = this.#parts.clock.now()
    if (row.untilMs < nowMs + WINDOW_MS_MIN) return false
    const room = ENTRIES_MAX / (row.hits <= 1 ? 4 : refuses(row) ? 1 : 2)
    if (this.#entries.size >= room) this.#entries.purgeSoon(nowMs)
    if (known !== undefined || this.#entries.size < room) return true
    if (refuses(row)) this.#parts.onFull()
    return false
  }

  #isLive(entry: Entry | undefined): boolean {
    return !!entry && entry.count.hits !== 0 && entry.count.untilMs > this.#parts.clock.now()
  }

  /** Returns whether the entry is news. */
  #keep(entry: Entry): boolean {
    const [wideKey, nowMs] = [WIDE + entry.key, this.#parts.clock.now()]
    if (entry.untilMs <= nowMs || entry.stamp <= (this.get(wideKey)?.stamp ?? 0)) return false
    if (!this.#entries.set(wideKey, entry, nowMs)) return false
    this.#store(entry)
    return true
  }
}

/** Without a known limit, each count of several hits may be near it. A negative count is a reward. */
const matters = ({ hits, limit }: CountRow) => hits < 0 || (limit ? isNear(hits, limit) : hits > 1)

const refuses = (row: CountRow | undefined) => !!row && isSpent(row.hits, row.limit)

/** Further hits need no entry if their client is refused, or stays within half of its limit. */
function isAsGood(before: CountRow, row: CountRow): boolean {
  if (!matters(before) && !matters(row))
    return row.hits >= before.hits && row.untilMs >= before.untilMs - MOVED_MS
  const hasMoved =
    before.untilMs !== row.untilMs && Math.abs(before.untilMs - row.untilMs) >= MOVED_MS
  const staysRefused = refuses(before) && refuses(row) && row.hits > before.hits
  return !hasMoved && (row.hits === before.hits || staysRefused)
}

function isSameWindow({ shares = [] }: CountRow, { shares: others = [] }: CountRow): boolean {
  return shares.some(([id]) => others.some((other) => other[0] === id))
}

const digestOf = (key: string) => bytesToHex(sha256(utf8ToBytes(key)).subarray(0, 12))

export function writeEntry({ count, digest, key, stamp, untilMs }: Entry, nowMs: Millis): object {
  return { digest, stamp, keptMs: Math.ceil(untilMs - nowMs), ...writeRow(key, count, nowMs) }
}

/** Throws if the value is not an entry. */
function readEntry(written: unknown, atMs: Millis): Entry {
  const { digest, stamp, keptMs } = fieldsOf(written)
  const [key, count] = readRow(written, atMs)
  const untilMs = atMs + numberOf(keptMs)
  return { key, digest: textOf(digest), stamp: numberOf(stamp), untilMs, count }
}
