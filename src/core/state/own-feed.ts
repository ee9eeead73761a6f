// A feed that this node writes. It gives each write a version, and puts writes that are close together
// into one delta. It records how far each member has acknowledged it.

import { EMPTY, equalBytes } from '../base/bytes.ts'
import { ENTRY_OVERHEAD_BYTES } from '../base/limits.ts'
import type { Reach } from '../wire/acknowledgement.ts'
import type { Delta, StateEntry } from '../wire/state-parts.ts'
import { type Entry, type KeyChange, wireEntry } from './entry.ts'
import type { Feed } from './feed-index.ts'
import { RecentValues } from './recent-values.ts'
import { type DeltaBody, sizeOf } from './replica.ts'
import { isPage } from './room.ts'
import { WritePace } from './write-pace.ts'

export interface Write {
  readonly key: string
  readonly value: Uint8Array
  readonly ttlMs?: number | undefined
}

export class OwnFeed {
  readonly feed: Feed
  /** By how many milliseconds its writes are too far ahead, by the clocks of other members. */
  readonly aheadBy = new RecentValues<number>()
  readonly pace = new WritePace()
  /** The last write of the application, and the last one that its messages wait for; 0 if there is none. */
  readonly versions = { written: 0, marked: 0 }
  readonly #heldByName = new Map<string, number>()
  /** Writes up to this version are in a delta, or too large for one. */
  #sentVersion = 0
  #unsentBytes = 0

  constructor(feed: Feed) {
    this.feed = feed
  }

  /** Whether there are writes since the last delta. */
  get hasUnsent(): boolean {
    return this.feed.replica.base > this.#sentVersion
  }

  /** Whether any member has acknowledged this feed. */
  get isAcknowledged(): boolean {
    return this.#heldByName.size > 0
  }

  /** Whether this feed has that generation, and reaches that version. */
  hasWritten({ generation, base }: Reach): boolean {
    return generation === this.feed.generation && base <= this.feed.replica.base
  }

  /** The most bytes that the writes since the last delta take in one. */
  get unsentBytes(): number {
    return this.#unsentBytes
  }

  /** Writes a key, unless it has this value already and never expires. */
  set({ key, value, ttlMs }: Write, nowMs: number): readonly KeyChange[] {
    const held = this.feed.replica.find(key)
    const isSame = held?.kind === 'set' && held.expiresMs === Number.POSITIVE_INFINITY
    if (isSame && ttlMs === undefined && equalBytes(held.value, value)) return []
    return this.#write({ key, kind: 'set', value, ttlMs }, held, nowMs)
  }

  /** Deletes a key, if it exists. */
  delete(key: string, nowMs: number): readonly KeyChange[] {
    const held = this.feed.replica.find(key)
    if (held?.kind !== 'set') return []
    return this.#write({ key, kind: 'deleted', value: EMPTY, ttlMs: undefined }, held, nowMs)
  }

  #write(entry: Omit<StateEntry, 'version'>, held: Entry | undefined, nowMs: number) {
    const { replica } = this.feed
    const isUnsent = held !== undefined && held.version > this.#sentVersion
    this.#unsentBytes += sizeOf(entry) + (isUnsent ? -held.sizeBytes : ENTRY_OVERHEAD_BYTES)
    this.pace.noteWrite(replica.base + 1, held?.version ?? 0, nowMs)
    if (!isPage(entry.key)) this.versions.written = replica.base + 1
    return replica.write(entry, nowMs)
  }

  /**
   * Lets later messages wait for all writes so far. A write to a busy key does that only once it is sent or has
   * resolved. Each message would otherwise wait for the pace of that key.
   */
  mark(): void {
    this.versions.marked = this.versions.written
  }

  /**
   * Makes a delta of everything written since the last one. It begins at the newest entry that was
   * not overwritten: a member that holds this entry needs none of the overwritten ones in between.
   */
  nextDelta(nowMs: number): Delta {
    const { replica } = this.feed
    const { base: upTo, gcVersion } = replica
    const above = Math.max(replica.newestAt(this.#sentVersion), gcVersion)
    const entries = [...replica.above(this.#sentVersion)].map((entry) => wireEntry(entry, nowMs))
    this.skipDelta()
    return deltaOf(this.feed, { above, upTo, gcVersion, whole: false, aboveGaps: [], entries })
  }

  /** Skips writes that are too large for a delta. Other members fetch them over a stream. */
  skipDelta(): void {
    this.#sentVersion = this.feed.replica.base
    this.#unsentBytes = 0
    this.mark()
  }

  /** Records the acknowledgement of a member. One of another generation means that it holds nothing. */
  noteHeld(name: string, { generation, base }: Reach): void {
    if (generation !== this.feed.generation) this.#heldByName.delete(name)
    else this.#heldByName.set(name, Math.max(base, this.heldBy(name)))
  }

  /** The highest version that a member has acknowledged; 0 if there is none. */
  heldBy(name: string): number {
    return this.#heldByName.get(name) ?? 0
  }

  holders(): Iterable<string> {
    return this.#heldByName.keys()
  }

  /** Forgets all reports of a member that is gone. */
  forget(name: string): void {
    this.#heldByName.delete(name)
    this.aheadBy.forget(name)
  }

  /** Forgets tombstones that all `members` acknowledged. Returns whether the GC version rose. */
  collect(members: Iterable<string>): boolean {
    const { replica } = this.feed
    if (replica.tombstones === 0) return false
    let gcVersion = replica.base
    for (const name of members) gcVersion = Math.min(gcVersion, this.heldBy(name))
    return replica.collect(gcVersion)
  }
}

/** Adds the identity of its feed to a delta. */
export function deltaOf({ name, generation, channel }: Feed, body: DeltaBody): Delta {
  return { name, generation, channel, ...body }
}
