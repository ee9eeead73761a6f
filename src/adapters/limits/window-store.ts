// The store of express-rate-limit, whose interface hono-rate-limiter shares.

import type { Node } from '../../host/api/node-api.ts'
import { realClock } from '../../host/base/clock.ts'
import type { Change } from '../../host/coordination/counts/changes.ts'
import { warn } from '../warn.ts'
import { type Limit, limitOf, type WhenLateOptions, wantsEstimates } from './limit.ts'
import { SharedCounts } from './shared-counts.ts'

/** How often a client has called, and when its window ends. */
export interface WindowHits {
  totalHits: number
  resetTime: Date
}

/** The options of the Redis stores that do not concern Redis, and `whenLate`. */
export interface WindowStoreOptions extends WhenLateOptions {
  /** True: each hit begins the window again. Default false. */
  readonly resetExpiryOnChange?: boolean | undefined
}

const DEFAULT_WINDOW_MS = 60_000
/** The packages compare `resetTime` with the real date, also if the cluster runs in virtual time. */
const clock = realClock()

/** What `express-rate-limit` and `hono-rate-limiter` call for each request. */
export class WindowStore {
  /** Tells express-rate-limit that other processes count the same keys. */
  readonly localKeys = false
  readonly prefix: string
  readonly #counts: SharedCounts
  readonly #isRenewed: boolean
  readonly #reportsLater: boolean
  #limit: Limit | undefined
  #windowMs = DEFAULT_WINDOW_MS

  constructor(
    node: Node,
    name: string,
    { resetExpiryOnChange = false, whenLate }: WindowStoreOptions = {},
  ) {
    this.#isRenewed = resetExpiryOnChange
    this.#reportsLater = wantsEstimates(whenLate)
    this.prefix = `${name}:`
    this.#counts = SharedCounts.of(node)
  }

  init(options: {
    readonly windowMs: number
    readonly limit?: unknown
    readonly max?: unknown
  }): void {
    // A window of 0 ends at once in Redis, but never for the counts.
    this.#windowMs = Math.max(options.windowMs, 1)
    this.#limit = limitOf(options.limit ?? options.max, this.#reportsLater)
    if (this.#reportsLater && this.#limit === undefined)
      warn(
        'whenLate has no effect',
        `the limit of ${this.prefix.slice(0, -1)} is no number; use one limiter for each limit`,
        this.prefix,
      )
  }

  async get(key: string): Promise<WindowHits> {
    return await this.#change(key, 'get', 0)
  }

  async increment(key: string): Promise<WindowHits> {
    return await this.#change(key, 'add', 1)
  }

  async decrement(key: string): Promise<void> {
    await this.#change(key, 'add', -1)
  }

  async resetKey(key: string): Promise<void> {
    await this.#change(key, 'delete', 0)
  }

  async #change(key: string, how: Change['how'], hits: number): Promise<WindowHits> {
    const windowMs = this.#windowMs
    const over =
      this.#isRenewed && hits > 0 ? ({ limit: 0, windowMs, at: 'every' } as const) : undefined
    const change = { key: this.prefix + key, how, hits, windowMs, over }
    const { hits: totalHits, leftMs } = await this.#counts.apply(change, this.#limit)
    return { totalHits, resetTime: new Date(clock.now() + clock.wallOffset() + leftMs) }
  }
}
