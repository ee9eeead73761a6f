// One feed as this node holds it. Up to version `base` it is complete: each key has its latest entry
// at or below that. Above `base` there may be ranges after a gap. Deltas may arrive in any order, and
// repeatedly: the result is the same. The store decides which deltas are applied.
//
// Invariant: the base and the GC version only rise, and the GC version never passes the base. An
// arriving entry at or below the base is ignored. So a late packet cannot restore a key whose
// tombstone is forgotten.

import { EMPTY } from '../base/bytes.ts'
import { fnv } from '../base/hash.ts'
import { ENTRY_OVERHEAD_BYTES } from '../base/limits.ts'
import { utf8Length } from '../base/text.ts'
import { GAPS_MAX } from '../wire/state-limits.ts'
import type { Delta, StateEntry, VersionRange } from '../wire/state-parts.ts'
import type { Resume } from '../wire/state-pull.ts'
import { type Entry, type KeyChange, type ReceivedEntry, wireEntry } from './entry.ts'
import type { FeedId } from './feed-id.ts'
import { NO_RANGES, withRange } from './ranges-above-gaps.ts'
import { type Amount, isPage, minus, NO_AMOUNT, plus } from './room.ts'
import { VersionOrder } from './version-order.ts'

/** Replicas without entries share these two, which always stay empty. */
const NO_ENTRIES = new Map<string, Entry>()
const NO_ORDER = new VersionOrder()

/** The result of applying a delta. */
export interface Taken {
  /** The delta contained something that this node did not hold. */
  readonly isNews: boolean
  /** That was a write, and not only what another member has forgotten. */
  readonly hasGrown: boolean
  readonly changes: readonly KeyChange[]
}

/** The limits of a delta that is made from a replica. */
export interface DeltaOptions {
  readonly nowMs: number
  readonly bytesMax: number
  readonly entriesMax: number
}

/** A delta without the identity of its feed. */
export type DeltaBody = Omit<Delta, keyof FeedId>

export class Replica {
  #entryByKey = NO_ENTRIES
  #order = NO_ORDER
  #aboveGaps = NO_RANGES
  #base = 0
  #gcVersion = 0
  #bytes = 0
  #tombstones = 0
  #pages = NO_AMOUNT
  #gapChecksum: number | undefined = 0

  get base(): number {
    return this.#base
  }

  /** Tombstones up to this version are forgotten. */
  get gcVersion(): number {
    return this.#gcVersion
  }

  /** The complete ranges above the base. */
  get aboveGaps(): readonly VersionRange[] {
    return this.#aboveGaps
  }

  /** Keys, including tombstones. */
  get size(): number {
    return this.#entryByKey.size
  }

  /** Deleted and expired keys that are kept. */
  get tombstones(): number {
    return this.#tombstones
  }

  /** Bytes of all keys and values. */
  get bytes(): number {
    return this.#bytes
  }

  /** The part of `size` and `bytes` that is presence. */
  get pages(): Amount {
    return this.#pages
  }

  get entries(): IterableIterator<Entry> {
    return this.#entryByKey.values()
  }

  find(key: string): Entry | undefined {
    return this.#entryByKey.get(key)
  }

  /** A checksum of the keys and versions above the base; 0 if there are none. */
  get gapChecksum(): number {
    this.#gapChecksum ??= checksumOf(this.#order.above(this.#base))
    return this.#gapChecksum
  }

  /** The entries above a version, ascending. */
  above(version: number): Iterable<Entry> {
    return this.#order.above(version)
  }

  // ---- applying deltas ----------------------------------------------------------------

  /** The most keys and bytes that this replica can have after a delta is applied. */
  forecast({ whole, upTo, entries }: DeltaBody): { readonly size: number; readonly bytes: number } {
    const isSwap = whole && upTo > this.#base
    const kept = isSwap ? [...this.above(upTo)] : undefined
    let size = kept?.length ?? this.size
    let bytes = kept?.reduce((sum, entry) => sum + entry.sizeBytes, 0) ?? this.#bytes
    for (const entry of entries) {
      if (!isSwap && entry.version <= this.#base) continue
      const held = isSwap ? undefined : this.#entryByKey.get(entry.key)
      if (held === undefined) size++
      bytes += sizeOf(entry) - (held?.sizeBytes ?? 0)
    }
    return { size, bytes }
  }

  /** Applies a delta of this feed. It records at most `gapsMax` ranges above gaps. */
  take(delta: DeltaBody, nowMs: number, gapsMax = GAPS_MAX): Taken {
    const changes: KeyChange[] = []
    if (delta.whole && delta.upTo > this.#base) this.#dropMissing(delta, changes)
    let hasGrown = false
    for (const entry of delta.entries) {
      // The replica is complete up to its base: an older entry may be of a key deleted since.
      if (entry.version > this.#base) hasGrown = this.#put(entry, nowMs, changes) || hasGrown
    }
    hasGrown = this.#cover([delta, ...delta.aboveGaps], Math.min(GAPS_MAX, gapsMax)) || hasGrown
    return { isNews: this.#raiseGcVersion(delta.gcVersion) || hasGrown, hasGrown, changes }
  }

  /** Drops the keys that a snapshot lacks: they are deleted, and their tombstones forgotten. */
  #dropMissing({ entries, upTo }: DeltaBody, changes: KeyChange[]): void {
    const named = new Set(entries.map(({ key }) => key))
    for (const entry of [...this.entries]) {
      const { key, kind, version } = entry
      if (version > upTo || named.has(key)) continue
      this.#forget(entry)
      if (kind === 'set') changes.push({ kind: 'delete', key, version: upTo, value: EMPTY })
    }
  }

  /** Records complete ranges. Returns whether one of them is new. */
  #cover(ranges: readonly VersionRange[], gapsMax = GAPS_MAX): boolean {
    const base = this.#base
    const aboveGaps = this.#aboveGaps
    for (const { above, upTo } of ranges) {
      if (upTo <= above || upTo <= this.#base) continue
      if (above <= this.#base) this.#raiseBase(upTo)
      else this.#aboveGaps = withRange(this.#aboveGaps, { above, upTo }, gapsMax)
    }
    const isNews = this.#base !== base || this.#aboveGaps !== aboveGaps
    if (isNews) this.#gapChecksum = undefined
    return isNews
  }

  /** Raises the base to `version`, and on to the end of the ranges that connect to it. */
  #raiseBase(version: number): void {
    const last = this.#aboveGaps.findLastIndex(({ above }) => above <= version)
    this.#base = version
    if (last < 0) return
    this.#base = Math.max(version, this.#aboveGaps[last]?.upTo ?? 0)
    this.#aboveGaps = this.#aboveGaps.slice(last + 1)
  }

  #put(entry: ReceivedEntry, nowMs: number, changes: KeyChange[]): boolean {
    const { version, ttlMs } = entry
    const held = this.#entryByKey.get(entry.key)
    if (held !== undefined && held.version >= version && entry.isMerged !== true) return false
    if (held !== undefined) this.#retire(held)
    // Indexes keep the first string of a key. Another one would take memory, and be hashed again.
    const key = held?.key ?? entry.key
    const expiresMs = ttlMs === undefined ? Number.POSITIVE_INFINITY : nowMs + ttlMs
    const { kind, value } = entry
    const sizeBytes = sizeOf(entry)
    const put = {
      key,
      version,
      kind,
      value,
      expiresMs,
      arrivedMs: nowMs,
      sizeBytes,
      isCurrent: true,
    }
    if (this.#entryByKey === NO_ENTRIES) {
      this.#entryByKey = new Map()
      this.#order = new VersionOrder()
    }
    this.#entryByKey.set(key, put)
    this.#order.add(put)
    this.#bytes += sizeBytes
    if (isPageEntry(put)) this.#pages = plus(this.#pages, { size: 1, bytes: sizeBytes })
    if (kind !== 'set') this.#tombstones++
    this.#gapChecksum = undefined
    if (kind === 'set') changes.push({ kind, key, version, value })
    else if (held?.kind === 'set') {
      changes.push({ kind: kind === 'deleted' ? 'delete' : 'expire', key, version, value })
    }
    return true
  }

  #forget(entry: Entry): void {
    this.#entryByKey.delete(entry.key)
    this.#retire(entry)
  }

  #retire(entry: Entry): void {
    this.#order.retire(entry)
    this.#bytes -= entry.sizeBytes
    if (isPageEntry(entry)) this.#pages = minus(this.#pages, { size: 1, bytes: entry.sizeBytes })
    if (entry.kind !== 'set') this.#tombstones--
    this.#gapChecksum = undefined
  }

  /** Raises the GC version, and forgets the tombstones up to it. */
  #raiseGcVersion(gcVersion: number): boolean {
    if (gcVersion <= this.#gcVersion || gcVersion > this.#base) return false
    // All tombstones are above the last GC version.
    for (const entry of this.#tombstones === 0 ? [] : [...this.above(this.#gcVersion)]) {
      if (entry.version <= gcVersion && entry.kind !== 'set') this.#forget(entry)
    }
    this.#gcVersion = gcVersion
    return true
  }

  /** Makes an expired key a tombstone. Each member does this by itself, without a message. */
  expire(key: string, version: number): KeyChange | undefined {
    const entry = this.#entryByKey.get(key)
    if (entry === undefined || entry.version !== version || entry.kind !== 'set') return undefined
    if (version <= this.#gcVersion) this.#forget(entry)
    else {
      this.#bytes -= entry.value.length
      entry.sizeBytes -= entry.value.length
      entry.kind = 'expired'
      entry.value = EMPTY
      this.#tombstones++
    }
    return { kind: 'expire', key, version, value: EMPTY }
  }

  // ---- writing, on the node that owns the feed ----------------------------------------

  /** Writes an entry as the next version. Without one, the version has no entry. */
  write(entry: Omit<StateEntry, 'version'> | undefined, nowMs: number): readonly KeyChange[] {
    const changes: KeyChange[] = []
    const version = this.#base + 1
    if (entry !== undefined) {
      const { key, kind, value, ttlMs } = entry
      this.#put({ key, version, kind, value, ttlMs }, nowMs, changes)
    }
    this.#base = version
    this.#gapChecksum = undefined
    return changes
  }

  /** Forgets the tombstones up to `gcVersion`. Returns whether the GC version rose. */
  collect(gcVersion: number): boolean {
    return this.#raiseGcVersion(Math.min(gcVersion, this.#base))
  }

  // ---- forgetting slots of shared keys, on any member ---------------------------------

  /**
   * Forgets a slot that no member needs any more. This raises the GC version: members that hold
   * less of the feed then need a full sync. Does nothing if there is no such key, or if
   * it is above a gap.
   */
  forget(key: string): readonly KeyChange[] {
    const entry = this.#entryByKey.get(key)
    if (entry === undefined || entry.version > this.#base) return []
    this.#forget(entry)
    this.#raiseGcVersion(entry.version)
    return [{ kind: 'expire', key, version: entry.version, value: EMPTY }]
  }

  /** Records, after a full sync, that this node has seen everything the other member has. */
  catchUp({ upTo, gcVersion, aboveGaps }: Pick<Delta, 'upTo' | 'gcVersion' | 'aboveGaps'>): void {
    this.#cover([{ above: 0, upTo }, ...aboveGaps])
    this.#raiseGcVersion(gcVersion)
  }

  /** Stops waiting for missing versions, which no member has any more. */
  closeGaps(): void {
    this.#cover([{ above: 0, upTo: this.#aboveGaps.at(-1)?.upTo ?? 0 }])
  }

  /** Frees the indexes of a replica without entries. They are a third of its memory. */
  shrink(): void {
    if (this.size > 0) return
    this.#entryByKey = NO_ENTRIES
    this.#order = NO_ORDER
  }

  // ---- making deltas ------------------------------------------------------------------

  /** The delta for a member that holds everything up to `base`; undefined if it is too large. */
  deltaAbove(base: number, options: DeltaOptions): DeltaBody | undefined {
    const whole = base < this.#gcVersion
    const above = whole ? 0 : base
    const { entries, isLast } = this.#fitting(above, options, 0)
    if (!isLast) return undefined
    const upTo = Math.max(above, this.#base)
    const aboveGaps = this.#aboveGaps.filter((range) => range.upTo > upTo)
    return { above, upTo, gcVersion: this.#gcVersion, whole, aboveGaps, entries }
  }

  /**
   * A slice of a large delta: as many of the next entries above `after` as fit. Entries above the
   * base are included, since they may have replaced some below it. All slices together are complete
   * up to the base that the first one names: later writes are above it.
   */
  sliceAbove({ above, after }: Pick<Resume, 'above' | 'after'>, options: DeltaOptions) {
    const { entries, isLast } = this.#fitting(after, options, 1)
    const [upTo, gcVersion] = [this.#base, this.#gcVersion]
    const slice: DeltaBody = { above, upTo, gcVersion, whole: above === 0, aboveGaps: [], entries }
    return { slice, isLast }
  }

  /** The entries above a version that fit, but at least `least` of them. */
  #fitting(after: number, { nowMs, bytesMax, entriesMax }: DeltaOptions, least: number) {
    const entries: StateEntry[] = []
    let room = bytesMax
    for (const entry of this.#order.above(after)) {
      room -= entry.sizeBytes + ENTRY_OVERHEAD_BYTES
      const isFull = room < 0 || entries.length === entriesMax
      if (isFull && entries.length >= least) return { entries, isLast: false }
      entries.push(wireEntry(entry, nowMs))
    }
    return { entries, isLast: true }
  }

  /** The highest version of an entry at or below `version`; 0 if there is none. */
  newestAt(version: number): number {
    return this.#order.newestAt(version)
  }
}

/** An entry that expires changes its size, and is never a slot. */
function isPageEntry({ key, expiresMs }: Entry): boolean {
  return isPage(key) && expiresMs === Number.POSITIVE_INFINITY
}

/** The bytes of a key and its value. */
export function sizeOf({ key, value }: Pick<StateEntry, 'key' | 'value'>): number {
  return utf8Length(key) + value.length
}

/** The order of entries does not matter: members may have received them in different orders. */
export function checksumOf(entries: Iterable<Pick<Entry, 'key' | 'version'>>): number {
  let sum = 0
  for (const { key, version } of entries) {
    const hash = fnv(key, version ^ Math.floor(version / 4_294_967_296))
    sum = (sum + Math.imul(hash ^ (hash >>> 15), 0x85ebca6b)) | 0
  }
  return sum >>> 0
}
