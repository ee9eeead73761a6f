// The handler for `cacheHandlers`: values of 'use cache' stay in this process until any server
// revalidates one of their tags.

import { CachedValues, type CacheEntry } from './cached-values.ts'
import type { Revalidations } from './revalidations.ts'
import type { Durations } from './tag-table.ts'

/** The cache handler that Next.js calls. */
export interface NextCacheHandler {
  get(key: string, softTags?: string[]): Promise<CacheEntry | undefined>
  set(key: string, coming: Promise<CacheEntry>): Promise<void>
  refreshTags(): Promise<void>
  getExpiration(tags: string[]): Promise<number>
  updateTags(tags: string[], durations?: Durations): Promise<void>
}

export function valueHandler(revalidations: Revalidations, bytesMax: number): NextCacheHandler {
  const { table } = revalidations
  const values = new CachedValues(bytesMax)
  return {
    async get(key, softTags = []) {
      const entry = await values.get(key)
      if (entry === undefined) return undefined
      if (table.isExpired([...entry.tags, ...softTags], entry.timestamp)) {
        values.delete(key)
        return undefined
      }
      // A negative number: Next.js serves the value once more, and makes a new one.
      return table.isStale(entry.tags, entry.timestamp) ? { ...entry, revalidate: -1 } : entry
    },
    set: (key, coming) => values.set(key, coming),
    refreshTags: () => revalidations.ready,
    getExpiration: async (tags) => table.expiredMs(tags),
    updateTags: (tags, durations) => revalidations.announce(tags, durations),
  }
}
