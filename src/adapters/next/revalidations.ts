// Applies the revalidations of all servers to this one. Each travels as an event; `catch-up.ts`
// fetches those that this server has missed. The node stores them.

import type { Node } from '../../host/api/node-api.ts'
import type { Clock } from '../../host/index.ts'
import { ALL_TAGS, type StoredTags, storedTagsOf } from '../../host/state/storage/stored-tags.ts'
import { warn } from '../warn.ts'
import type { EndPages } from './built-in-cache.ts'
import { CatchUp } from './catch-up.ts'
import { type Durations, type Revalidation, TagTable } from './tag-table.ts'

const EVENT = 'next:tags'
/** All pages of the App Router have the tag of its root layout. */
const ALL_PAGES = '_N_T_/layout'
/** The first requests wait so long for the revalidations of other servers. */
const READY_WITHIN_MS = 1000

export interface RevalidationsParts {
  /** Undefined in a build. */
  readonly node: Promise<Node> | undefined
  /** Next.js uses the same time for its entries. */
  readonly clock: Pick<Clock, 'now' | 'alarm'>
  /** The id of the build, if it is known. */
  readonly build: string | undefined
  readonly endPages: EndPages
}

export class Revalidations {
  readonly table: TagTable
  /** Rejects if the node does not start, so that Next.js reports it with each request. */
  readonly ready: Promise<void>
  readonly #parts: RevalidationsParts
  #stored: StoredTags | undefined
  #last: { readonly call: string; readonly done: Promise<void> } | undefined

  constructor(parts: RevalidationsParts) {
    this.#parts = parts
    this.table = new TagTable(parts.clock.now)
    this.ready = parts.node?.then((node) => this.#listen(node)) ?? Promise.resolve()
    this.ready.catch((error) => warn('the node for Next.js did not start', error))
  }

  /** Next.js calls all its handlers in a row with the same tags. They share one event. */
  async announce(tags: readonly string[], durations?: Durations): Promise<void> {
    if (tags.length === 0) return
    const call = JSON.stringify([tags, durations])
    if (this.#last?.call !== call) {
      this.#last = { call, done: this.#send(tags, durations) }
      queueMicrotask(() => {
        this.#last = undefined
      })
    }
    await this.#last.done
  }

  async #send(tags: readonly string[], given: Durations | undefined): Promise<void> {
    // JSON would turn Infinity into null.
    const durations = given?.expire === Number.POSITIVE_INFINITY ? {} : given
    const revalidation = { tags, durations, version: this.#nextVersion(tags) }
    await this.#apply([revalidation])
    const node = await this.#parts.node
    await Promise.all([node?.broadcast(EVENT, JSON.stringify(revalidation)), this.#stored?.flush()])
  }

  #listen(node: Node): Promise<void> {
    const { build, clock } = this.#parts
    const stored = storedTagsOf(node)
    this.#stored = stored
    this.#store(this.table.list())
    node.on('user', async ({ name, text, author }) => {
      if (name !== EVENT || author === node.name) return
      const { tags, durations, version } = JSON.parse(text)
      await this.#apply([{ tags, durations, version }])
    })
    const apply = (missed: readonly Revalidation[]) => this.#apply(missed)
    const catchUp = new CatchUp({ node, build, now: clock.now, table: this.table, stored, apply })
    return new Promise((resolve) => {
      clock.alarm(resolve).set(clock.now() + READY_WITHIN_MS)
      // `ready` rejects only if the node ends first.
      void node.ready().then(
        () => catchUp.atStart().then(resolve),
        () => resolve(),
      )
    })
  }

  async #apply(revalidations: readonly Revalidation[]): Promise<void> {
    for (const one of revalidations) this.table.apply(one)
    if (this.table.isFull) {
      warn('the table of revalidated tags is full', 'Next.js renews all values and pages once')
      const newest = this.table.list().reduce((most, one) => Math.max(most, one.version), 0)
      return await this.#apply([{ tags: [ALL_TAGS], version: newest }])
    }
    this.#store(revalidations)
    // Few calls, since early versions of Next.js write a file with all tags for each.
    const tagsByDurations = new Map<string, string[]>()
    for (const { tags, durations } of revalidations) {
      const key = JSON.stringify({ durations })
      const all = tagsByDurations.get(key) ?? []
      for (const tag of tags) all.push(tag === ALL_TAGS ? ALL_PAGES : tag)
      tagsByDurations.set(key, all)
    }
    for (const [key, tags] of tagsByDurations) {
      await this.#parts.endPages(tags, JSON.parse(key).durations)
    }
  }

  #store(revalidations: readonly Revalidation[]): void {
    for (const { tags } of revalidations)
      for (const tag of tags) this.#stored?.keep(this.table.lastOf(tag), this.#parts.build ?? '')
  }

  #nextVersion(tags: readonly string[]): number {
    const nowMs = Math.floor(this.#parts.clock.now())
    return tags.reduce((most, tag) => Math.max(most, this.table.versionOf(tag) + 1), nowMs)
  }
}
