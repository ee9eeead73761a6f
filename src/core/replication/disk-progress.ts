// Compares this node's feeds with what the host has on disk, and makes the missing records. So code
// that writes to a feed does not handle disks. Also holds the feeds of earlier process runs until they
// are restored.
//
// The own keys of an earlier run are held, then written again into the present feed, and only then
// released. In the other order, a crash in between would lose them.

import {
  type Clocks,
  ceilingAbove,
  isCeilingNear,
  type Kept,
  type KeptCopy,
  type KeptFeed,
} from '../disk/contents.ts'
import type { KeptEntry, KeptRecord } from '../disk/records.ts'
import type { Entry } from '../state/entry.ts'
import { feedKeyOf, OWN_CHANNEL, SHARED_CHANNEL } from '../state/feed-id.ts'
import type { Feed } from '../state/feed-index.ts'
import type { Store } from '../state/store.ts'

/** How far a feed is on disk. */
type OnDisk = Omit<KeptFeed, 'channel' | 'entries'>

export class DiskProgress {
  /** The generation of the present run; already on disk. */
  generation: number
  /** The highest generation that the core has given to the host. */
  asked: number
  /** Whether the state of earlier runs has been restored. */
  isRestored = false
  readonly copies: DiskCopies
  /** Whether the disk is this member's own. Any other keeps only shared feeds, for processes of any name. */
  readonly isOwn: boolean
  #clusterSize: number
  /** The highest stamp that this node may have used, in Unix milliseconds. */
  #ceilingMs: number
  readonly #formerOwn: KeptFeed[]
  readonly #formerShared: KeptFeed[]
  readonly #onDiskByChannel = new Map<number, OnDisk>()

  constructor(kept: Kept | undefined) {
    const { generation = 0, ceilingMs = 0, company = 0, streams = [], copies = [] } = kept ?? {}
    this.isOwn = kept !== undefined
    this.copies = new DiskCopies(copies)
    this.generation = generation
    this.asked = generation
    this.#ceilingMs = ceilingMs
    this.#clusterSize = company
    this.#formerOwn = streams.filter(({ channel }) => channel === OWN_CHANNEL)
    this.#formerShared = streams.filter(({ channel }) => channel === SHARED_CHANNEL)
  }

  /** Whether the host is storing a generation above this one. */
  isAskedAbove(generation: number): boolean {
    return this.asked > generation && this.asked > this.generation
  }

  /** Returns the shared feeds of earlier runs, once. From then on they are copies like all others. */
  takeFormerShared(): readonly KeptFeed[] {
    return this.#formerShared.splice(0)
  }

  /** This node's own keys from earlier runs, without expired ones. */
  formerKeys(wallMs: number): readonly KeptEntry[] {
    const entryByKey = new Map<string, KeptEntry>()
    for (const { entries } of this.#formerOwn) {
      for (const entry of entries) entryByKey.set(entry.key, entry)
    }
    return [...entryByKey.values()].filter(
      ({ kind, endsMs }) => kind === 'set' && (endsMs === undefined || endsMs > wallMs),
    )
  }

  /** Drops the own keys of earlier generations, once the present feed has them. */
  release(): readonly KeptRecord[] {
    const over = this.isRestored ? this.#formerOwn.splice(0) : []
    return over.map(({ channel, generation }) => ({ record: 'done', channel, generation }))
  }

  /** The record of a higher limit for stamps, if the present one is nearly reached. */
  newsOfClock(at: Clocks): readonly KeptRecord[] {
    if (!this.isOwn || !isCeilingNear(this.#ceilingMs, at)) return []
    this.#ceilingMs = ceilingAbove(at)
    return [{ record: 'clock', ceilingMs: this.#ceilingMs }]
  }

  /** The record of the cluster size, if it has changed. */
  newsOfClusterSize(members: number): readonly KeptRecord[] {
    if (!this.isOwn || members === this.#clusterSize) return []
    this.#clusterSize = members
    return [{ record: 'company', members }]
  }

  /** Whether the host has all writes to this feed. */
  hasAllOf(feed: Feed): boolean {
    return this.#baseOnDisk(feed) === feed.replica.base
  }

  /** Whether the host lacks the latest write of a key. */
  lacks(feed: Feed, key: string): boolean {
    return (feed.replica.find(key)?.version ?? 0) > (this.#baseOnDisk(feed) ?? 0)
  }

  #baseOnDisk({ channel, generation }: Feed): number | undefined {
    const onDisk = this.#onDiskByChannel.get(channel)
    return onDisk?.generation === generation ? onDisk.base : undefined
  }

  /** The records of all changes to this feed since the last call. */
  newsOf({ channel, generation, replica }: Feed, wallOffsetMs: number): readonly KeptRecord[] {
    const before = this.#onDiskByChannel.get(channel)
    const isSame = before?.generation === generation
    const onDisk = isSame ? before : { generation, base: 0, gcFloor: 0 }
    const { base, gcVersion: gcFloor } = replica
    if (onDisk.base === base && onDisk.gcFloor === gcFloor) return []
    const id = { channel, generation }
    const records: KeptRecord[] = []
    let last = 0
    for (const entry of replica.above(onDisk.base)) {
      records.push({ record: 'entry', ...id, ...keptEntry(entry, wallOffsetMs) })
      last = entry.version
    }
    if (last < base || gcFloor > onDisk.gcFloor) {
      records.push({ record: 'reach', ...id, base, gcFloor })
    }
    if (before !== undefined && !isSame && channel === OWN_CHANNEL) {
      // Without entries: this process run still has them in memory.
      this.#formerOwn.push({ channel, ...before, entries: [] })
    }
    this.#onDiskByChannel.set(channel, { generation, base, gcFloor })
    return records
  }
}

// ---- copies of shared feeds -------------------------------------------------------------

/** After a restart of all members, only these have the values of former members, and say which are deleted. */
class DiskCopies {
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
