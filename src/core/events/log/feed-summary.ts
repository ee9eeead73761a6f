// Condenses any number of event feeds into a fixed number of bytes, so that two members can find
// the few feeds in which they differ. Each feed adds a hash of its last event number to one bucket.
// A bucket hides a difference once in 256 times; the next summary has another salt, and reveals it.

import { mix } from '../../base/hash.ts'
import type { DigestItem, EventSummary } from '../../wire/event-messages.ts'

const BUCKETS = 256

/** The generation is a random number, so it identifies a feed well enough. */
type Item = Pick<DigestItem, 'generation' | 'last'>

export function summarize(items: readonly Item[], salt: number, buckets = BUCKETS): EventSummary {
  const sums = new Uint8Array(buckets)
  for (const { generation, last } of items) {
    const hash = unsignedMix(generation ^ salt)
    sums[hash % buckets] = (sums[hash % buckets] ?? 0) + unsignedMix(hash + last)
  }
  return { kind: 'summary', salt, sums }
}

/** Returns our items in the buckets that differ from a member's; undefined if no bucket differs. */
export function differingItems<T extends Item>(
  items: readonly T[],
  { salt, sums }: EventSummary,
): T[] | undefined {
  const own = summarize(items, salt, sums.length).sums
  const differs = (bucket: number) => own[bucket] !== sums[bucket]
  if (!sums.some((_, bucket) => differs(bucket))) return undefined
  return items.filter(({ generation }) => differs(unsignedMix(generation ^ salt) % sums.length))
}

const unsignedMix = (value: number) => mix(value) >>> 0
