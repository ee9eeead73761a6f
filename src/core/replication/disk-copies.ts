// Keeps the copies of all shared feeds on disk equal to those in memory. After a restart of the whole
// cluster, only these copies have the values of former members, and say which writes are deleted.

import type { KeptCopy } from '../disk/contents.ts'
import type { KeptEntry, KeptRecord } from '../disk/records.ts'
import type { Entry } from '../state/entry.ts'
import { feedKeyOf } from '../state/feed-id.ts'
import type { Feed } from '../state/feed-index.ts'
import type { Store } from '../state/store.ts'

export class DiskCopies {
  /** Copies that are on disk and not in memory, by the key of their feed. */
  readonly unrestored: Map<string, KeptCopy>
  readonly #keysByFeed = new Map<Feed, Set<string>>()

  constructor(copies: readonly KeptCopy[]) {
    this.unrestored = new Map(copies.map((copy) => [feedKeyOf(copy), copy]))
  }

  /** Notes that a feed has changed or is gone, and which of its keys. */
  note(feed: Feed, changes: readonly { readonly key: string }[] = []): void {
    const keys = this.#keysByFeed.get(feed) ?? new Set()
    this.#keysByFeed.set(feed, keys)
    for (const { key } of changes) keys.add(key)
  }

  /** Whether a feed has changes without records yet. */
  has(feed: Feed): boolean {
    return this.#keysByFeed.has(feed)
  }

  /** Notes that a feed in memory was just read from disk. */
  noteRestored(feed: Feed): void {
    this.#keysByFeed.delete(feed)
    this.unrestored.delete(feed.key)
  }

  /** The records of all changes since the last call. Writes to the feed `ours` have other records. */
  takeRecords(store: Store, ours: Feed | undefined): KeptRecord[] {
    const records: KeptRecord[] = []
    for (const [feed, keys] of this.#keysByFeed) {
      this.#keysByFeed.delete(feed)
      const { name, generation, replica, emptyDay } = feed
      const copy = { name, generation }
      const isGone = store.find(feed.key) !== feed
      if (this.unrestored.delete(feed.key) || isGone) records.push({ record: 'dropped', copy })
      if (isGone) continue
      for (const key of keys) {
        const entry = replica.find(key)
        if (entry === undefined) records.push({ record: 'forgotten', copy, key })
        if (entry === undefined || feed === ours) continue
        records.push({ record: 'slot', copy, entry: keptEntry(entry, 0) })
      }
      const { base, gcVersion: gcFloor } = replica
      if (feed !== ours) records.push({ record: 'seen', copy, base, gcFloor, emptyDay })
    }
    return records
  }
}

/** An entry for the disk; `offsetMs` is the wall clock minus machine time. */
export function keptEntry(entry: Entry, offsetMs: number): KeptEntry {
  const { key, version, kind, value, expiresMs } = entry
  const endsMs = Number.isFinite(expiresMs) ? Math.ceil(expiresMs + offsetMs) : undefined
  return { key, version, kind, value, endsMs }
}
