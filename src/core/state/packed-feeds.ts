// Holds the empty feeds of ended process runs in 28 bytes and a name each, a fifteenth of an open feed.
// They only say which writes are deleted, and a cluster with many short-lived members has thousands.

import { firstIndexNotBefore } from '../base/search.ts'
import type { HashRange } from '../wire/state-messages.ts'
import type { FeedHash } from '../wire/state-parts.ts'
import { compareHashes, endOf, sixteenthsOf, WHOLE_SPACE } from './feed-hash.ts'
import { SHARED_CHANNEL } from './feed-id.ts'
import type { Replica } from './replica.ts'

/** What anti-entropy needs to know of a feed, open or packed. */
export interface FeedSummary {
  readonly hash: FeedHash
  readonly channel: number
  readonly generation: number
  readonly replica: Pick<Replica, 'base' | 'gcVersion' | 'gapChecksum' | 'bytes'>
  readonly fullUntilMs: number
  readonly emptyDay: number | undefined
}

type Named = FeedSummary & { readonly name: string }

/** The feeds of one sixteenth of the space, sorted by hash. */
interface Bucket {
  readonly range: HashRange
  /** `WORDS` numbers for each feed, as in `wordsOf`. */
  words: Uint32Array
  /** Each name, and a zero character behind it. */
  names: string
}

/** The index of the first feed in a range, and of the first one behind it. */
type Bounds = readonly [from: number, to: number]

const WORDS = 7
const TWO_32 = 4_294_967_296
const NONE: readonly FeedSummary[] = []
const NO_WORDS = new Uint32Array(0)

export class PackedFeeds {
  #buckets: readonly Bucket[] = []
  #size = 0

  get size(): number {
    return this.#size
  }

  /** The earliest `emptyDay`; Infinity without feeds. */
  get oldestDay(): number {
    let day = Number.POSITIVE_INFINITY
    for (const { words } of this.#buckets) {
      for (let at = WORDS - 1; at < words.length; at += WORDS) day = Math.min(day, words[at] ?? day)
    }
    return day
  }

  /** Whether a feed is empty, and can be packed without losing anything. */
  static fits({ name, emptyDay, replica }: Named & { readonly replica: Replica }): boolean {
    if (emptyDay === undefined || replica.aboveGaps.length > 0) return false
    return replica.base < TWO_32 && !name.includes('\0')
  }

  add(feeds: readonly Named[]): void {
    const empty = (range: HashRange): Bucket => ({ range, words: NO_WORDS, names: '' })
    if (this.#size === 0) this.#buckets = sixteenthsOf(WHOLE_SPACE).map(empty)
    this.#size += feeds.length
    for (const [index, bucket] of this.#buckets.entries()) {
      const added = feeds.filter(({ hash }) => hash.high >>> 28 === index)
      if (added.length === 0) continue
      const all = [...takeFrom(bucket, bucket.range), ...added]
      all.sort((one, other) => compareHashes(one.hash, other.hash))
      bucket.words = Uint32Array.from(all.flatMap(wordsOf))
      bucket.names = [...all.map(({ name }) => name), ''].join('\0')
    }
  }

  /** Removes and returns the feeds of a range. */
  take(range: HashRange): readonly Named[] {
    const taken = this.#bucketsOf(range).flatMap((bucket) => takeFrom(bucket, range))
    this.#size -= taken.length
    return taken
  }

  summariesIn(range: HashRange): readonly FeedSummary[] {
    const lists = this.#bucketsOf(range).map(({ words }) => read(words, boundsOf(words, range)))
    return NONE.concat(...lists)
  }

  countIn(range: HashRange): number {
    const bounds = this.#bucketsOf(range).map(({ words }) => boundsOf(words, range))
    return bounds.reduce((sum, [from, to]) => sum + to - from, 0)
  }

  /** The feed of a member with the highest generation. */
  newestOf(name: string): FeedSummary | undefined {
    if (this.#size === 0) return undefined
    return this.#buckets
      .filter(({ names }) => `\0${names}`.includes(`\0${name}\0`))
      .flatMap(({ words, names }) => read(words, [0, words.length / WORDS], names.split('\0')))
      .filter((feed) => feed.name === name)
      .sort((one, other) => other.generation - one.generation)[0]
  }

  #bucketsOf({ depth, prefix }: HashRange): readonly Bucket[] {
    return depth === 0 ? this.#buckets : this.#buckets.slice(prefix >>> 28, (prefix >>> 28) + 1)
  }
}

function wordsOf({ hash, generation, replica, emptyDay = 0 }: FeedSummary): readonly number[] {
  const [upper, lower] = [Math.floor(generation / TWO_32), generation % TWO_32]
  return [hash.high, hash.low, upper, lower, replica.base, replica.gcVersion, emptyDay]
}

/** Reads the feeds between two indexes. Without `names`, theirs are empty. */
function read(words: Uint32Array, [from, to]: Bounds, names: readonly string[] = []): Named[] {
  const feeds: Named[] = []
  for (let at = from * WORDS; at < to * WORDS; at += WORDS) {
    feeds.push({
      name: names[feeds.length] ?? '',
      hash: { high: words[at] ?? 0, low: words[at + 1] ?? 0 },
      channel: SHARED_CHANNEL,
      generation: (words[at + 2] ?? 0) * TWO_32 + (words[at + 3] ?? 0),
      replica: {
        base: words[at + 4] ?? 0,
        gcVersion: words[at + 5] ?? 0,
        gapChecksum: 0,
        bytes: 0,
      },
      fullUntilMs: Number.NEGATIVE_INFINITY,
      emptyDay: words[at + 6],
    })
  }
  return feeds
}

function boundsOf(words: Uint32Array, range: HashRange): Bounds {
  const firstAt = (high: number) =>
    firstIndexNotBefore(words.length / WORDS, (at) => (words[at * WORDS] ?? 0) < high)
  return [firstAt(range.prefix), firstAt(endOf(range))]
}

function takeFrom(bucket: Bucket, range: HashRange): readonly Named[] {
  const { words } = bucket
  const [from, to] = boundsOf(words, range)
  if (from === to) return []
  const names = bucket.names.split('\0')
  const taken = names.splice(from, to - from)
  bucket.names = names.join('\0')
  bucket.words = words.slice(0, words.length - (to - from) * WORDS)
  bucket.words.set(words.subarray(to * WORDS), from * WORDS)
  return read(words, [from, to], taken)
}
