// The store of @fastify/rate-limit. Fastify creates one for all routes, and a child for each route
// with limits of its own.

import type { OverLimit } from '../../host/coordination/counts/changes.ts'
import { limitOf } from './limit.ts'
import type { SharedCounts } from './shared-counts.ts'

/** The options of the limit that concern its store. */
export interface FastifyLimitOptions {
  readonly continueExceeding?: boolean
  readonly exponentialBackoff?: boolean
  readonly nameSpace?: string
  readonly max?: unknown
  readonly timeWindow?: unknown
}

interface FastifyRoute extends FastifyLimitOptions {
  readonly routeInfo?: { readonly method?: unknown; readonly url?: unknown }
}

type Done = (error: Error | null, result?: { current: number; ttl: number }) => void

const DEFAULT_NAME = 'fastify-rate-limit-'

/** What `@fastify/rate-limit` calls for each request. */
export class FastifyLimitStore {
  readonly #counts: SharedCounts
  readonly #name: string
  readonly #options: FastifyLimitOptions
  readonly #reportsLater: boolean
  readonly #over: OverLimit['at'] | undefined

  constructor(
    counts: SharedCounts,
    options: FastifyLimitOptions,
    name = options.nameSpace ?? DEFAULT_NAME,
    reportsLater = false,
  ) {
    this.#reportsLater = reportsLater
    this.#counts = counts
    this.#name = name
    this.#options = options
    if (options.continueExceeding) this.#over = 'every'
    else if (options.exponentialBackoff) this.#over = 'doubled'
  }

  /** From version 10 on, the numbers are the window and the limit. Before, they are the limit and `ban`. */
  incr(key: string, done: Done, first: number, second: number): void {
    const { max, timeWindow } = this.#options
    const windowMs = typeof timeWindow === 'number' ? timeWindow : first
    const passedLimit = first === windowMs ? second : first
    // A window of 0 ends at once for Fastify, but never for the counts.
    this.#add(key, 1, Math.max(windowMs, 1), done, typeof max === 'number' ? max : passedLimit)
  }

  read(key: string, done: Done, windowMs: number): void {
    this.#add(key, 0, windowMs, done)
  }

  decr(key: string, done: Done, windowMs: number): void {
    this.#add(key, -1, windowMs, done)
  }

  child(route: object): FastifyLimitStore {
    const options = route as FastifyRoute
    const { method = '', url = '' } = options.routeInfo ?? {}
    return new FastifyLimitStore(
      this.#counts,
      options,
      `${this.#name}${method}${url}-`,
      this.#reportsLater,
    )
  }

  #add(key: string, hits: number, windowMs: number, done: Done, limit?: number): void {
    const at = this.#over
    const over = at === undefined || limit === undefined ? undefined : { limit, windowMs, at }
    const change = {
      key: this.#name + key,
      how: 'add',
      hits,
      windowMs,
      restartsAtZero: true,
      over,
    } as const
    this.#counts
      .apply(change, limitOf(hits < 0 ? this.#options.max : limit, this.#reportsLater))
      .then((count) => done(null, { current: count.hits, ttl: count.leftMs }), done)
  }
}
