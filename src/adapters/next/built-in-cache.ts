// The cache in which Next.js keeps pages and results of `fetch`, in memory and in the folder of the
// build. This is the only file that uses internals of Next.js.

import { readFileSync } from 'node:fs'
import { isAtLeast } from '../versions.ts'
import { warn } from '../warn.ts'
import type { Durations } from './tag-table.ts'

/** Next.js creates a cache with such a context for each request. */
export interface CacheContext {
  readonly _requestHeaders?: Readonly<Record<string, unknown>>
}

export interface PageEntry {
  /** Unix time. With -1, Next.js renders the page again; some versions serve the old one meanwhile. */
  readonly lastModified?: number
  readonly value: unknown
}

/** The interface of `cacheHandler`. */
export interface PageCache {
  get(key: string, context: unknown): Promise<PageEntry | null>
  set(key: string, value: unknown, context: { readonly fetchCache?: boolean }): Promise<void>
  revalidateTag(tags: string | readonly string[], durations?: Durations): Promise<void>
  resetRequestCache(): void
}

export type EndPages = (tags: readonly string[], durations?: Durations) => Promise<void>

type Preview = { readonly previewModeId?: string }
const DEFAULTS = Symbol.for('@next/cache-handlers')
const HANDLERS = Symbol.for('@next/cache-handlers-set')
const next = globalThis as {
  [HANDLERS]?: Set<{ expireTags?: (tag: string) => Promise<void> }>
  [DEFAULTS]?: object
  __incrementalCache?: {
    previewProps?: Preview
    prerenderManifest?: { preview?: Preview; notFoundRoutes?: readonly string[] }
  }
}

export class BuiltInCache {
  #loaded: ReturnType<typeof load> | undefined
  /** Early versions keep their tags in a file, and take its path from the context. */
  #context: CacheContext = {}

  /** Returns a function that opens the cache for a request. */
  forRequest(context: CacheContext): () => Promise<PageCache> {
    this.#context = context
    return () => this.#open(context)
  }

  /** Does what Next.js does without a handler when a tag is revalidated. */
  readonly endPages: EndPages = async (tags, durations) => {
    try {
      await (await this.#open(this.#context)).revalidateTag(tags, durations)
      // The cache of Next.js 15 ignores a tag that it already has, and leaves that to these handlers.
      for (const handler of next[HANDLERS] ?? []) {
        await Promise.all(tags.map((tag) => handler.expireTags?.(tag)))
      }
    } catch (error) {
      warn('Next.js did not revalidate its pages, so they last until their time is over', error)
    }
  }

  async #open(context: CacheContext): Promise<PageCache> {
    this.#loaded ??= load()
    return new (await this.#loaded)(context) as PageCache
  }
}

async function load() {
  const module = await import('next/dist/server/lib/incremental-cache/file-system-cache.js')
  return module.default.default
}

/** Whether `res.revalidate` made a request. Any client can send its header, but not the secret in it. */
export function demandOf({
  _requestHeaders: headers,
}: CacheContext): 'none' | 'always' | 'if-generated' {
  const sent = headers?.['x-prerender-revalidate']
  if (sent === undefined) return 'none'
  const cache = next.__incrementalCache
  const secret = (cache?.previewProps ?? cache?.prerenderManifest?.preview)?.previewModeId
  if (secret === undefined) {
    warn('res.revalidate reaches only this server', 'this version of Next.js needs a newer hearsay')
  }
  if (sent !== secret) return 'none'
  return headers?.['x-prerender-revalidate-if-generated'] ? 'if-generated' : 'always'
}

/**
 * The answer that makes Next.js render a page again. A miss is best, but it means 404 for a page that
 * the build did not find, and in early versions for all pages with `fallback: false`.
 */
export function asOutdated(key: string, entry: PageEntry | null): PageEntry | null {
  const canMiss = !isBuiltAsNotFound(key) && (entry === null || isAtLeast('next', '15.5.0'))
  return canMiss ? null : { value: null, ...entry, lastModified: -1 }
}

function isBuiltAsNotFound(key: string): boolean {
  // Recent versions put the route and `/$` before the path.
  const path = key.replace(/^.*?\/\$(?=\/)/, '').replace(/^\/index$/, '/')
  return next.__incrementalCache?.prerenderManifest?.notFoundRoutes?.includes(path) ?? false
}

/** Next.js uses this class if `cacheHandler` names none. A default of the hosting platform stays. */
export function offerAsDefault(handler: new (context: CacheContext) => PageCache): void {
  next[DEFAULTS] ??= { FetchCache: handler }
}

/** Undefined if the build is in another folder. */
export function readBuildId(): string | undefined {
  try {
    return readFileSync(/* turbopackIgnore: true */ '.next/BUILD_ID', 'utf8')
  } catch {
    return undefined
  }
}
