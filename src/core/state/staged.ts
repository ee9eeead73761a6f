// What has arrived of a whole exchange: how far the other member holds each feed of shared keys,
// and which keys it still has there. It is used only when the exchange is complete.

import type { Delta, FeedRecord } from '../wire/state-parts.ts'
import { feedKeyOf } from './feed-id.ts'
import { placeOf } from './place.ts'
import { checksumOf } from './replica.ts'

/** A feed as the other member holds it. */
export interface StagedFeed extends Omit<Delta, 'entries'> {
  readonly key: string
  /** The checksum of the entries above `upTo`. */
  readonly gapChecksum: number
  readonly versionByKey: Map<string, number>
  /** How often it has arrived from its first version. */
  readonly wholes: number
}

/** A full feed may forget writes faster than the others arrive. After so many times it is not asked for again. */
const WHOLES_MAX = 3

export class Staged {
  readonly #feedByKey = new Map<string, StagedFeed>()

  get feeds(): Iterable<StagedFeed> {
    return this.#feedByKey.values()
  }

  /** How far each feed has arrived. The next request continues there. */
  get records(): readonly FeedRecord[] {
    return [...this.feeds].map(({ key, generation, upTo, gcVersion, gapChecksum, wholes }) => {
      const isFull = wholes >= WHOLES_MAX
      return { place: placeOf(key), generation, base: upTo, gcVersion, gapChecksum, isFull }
    })
  }

  /** Adds a complete delta, which may continue an earlier one of the same feed. */
  note({ entries, ...delta }: Delta): void {
    const key = feedKeyOf(delta)
    const wholes = (this.#feedByKey.get(key)?.wholes ?? 0) + Number(delta.whole)
    // A whole delta replaces the earlier ones: they may have keys that were deleted and forgotten since.
    const before = delta.whole ? undefined : this.#feedByKey.get(key)
    const versionByKey = before?.versionByKey ?? new Map()
    for (const entry of entries) versionByKey.set(entry.key, entry.version)
    const gapChecksum = checksumOf(entries.filter(({ version }) => version > delta.upTo))
    const upTo = Math.max(before?.upTo ?? 0, delta.upTo)
    const gcVersion = Math.max(before?.gcVersion ?? 0, delta.gcVersion)
    this.#feedByKey.set(key, { ...delta, upTo, gcVersion, key, gapChecksum, versionByKey, wholes })
  }
}
