// The handler for `cacheHandler`: pages of both routers, and results of `fetch`. Next.js's own cache
// stores them, and this class shares their revalidations.

import {
  asOutdated,
  type BuiltInCache,
  type CacheContext,
  demandOf,
  type PageCache,
  type PageEntry,
} from './built-in-cache.ts'
import type { Revalidations } from './revalidations.ts'
import type { Durations } from './tag-table.ts'

/** Pages of the Pages Router have no tags, so each page gets one. */
const tagOf = (key: string) => `hearsay:page ${key}`

export function pageHandler(
  revalidations: Revalidations,
  builtIn: BuiltInCache,
): new (
  context: CacheContext,
) => PageCache {
  const { table } = revalidations
  return class HearsayCacheHandler {
    readonly #context: CacheContext
    readonly #cache: () => Promise<PageCache>

    constructor(context: CacheContext) {
      this.#context = context
      this.#cache = builtIn.forRequest(context)
    }

    async get(key: string, context: unknown): Promise<PageEntry | null> {
      // Without a node there was a warning, and the pages are still served.
      await revalidations.ready.catch(() => {})
      const entry = await (await this.#cache()).get(key, context)
      if (entry === null && demandOf(this.#context) === 'if-generated') {
        // Next.js stops here, but other servers may have generated the page.
        await revalidations.announce([tagOf(key)])
        return null
      }
      return table.needsRendering(tagOf(key), entry?.lastModified) ? asOutdated(key, entry) : entry
    }

    async set(key: string, value: unknown, context: { fetchCache?: boolean }): Promise<void> {
      const cache = await this.#cache()
      const isDemanded = !context.fetchCache && demandOf(this.#context) !== 'none'
      const announced = isDemanded && revalidations.announce([tagOf(key)])
      table.noteRendered(tagOf(key))
      await Promise.all([announced, cache.set(key, value, context)])
    }

    async revalidateTag(tags: string | readonly string[], durations?: Durations): Promise<void> {
      await revalidations.announce([tags].flat(), durations)
    }

    resetRequestCache(): void {}
  }
}
