// Fetches the revalidations that this server has missed: before it started, or while it was cut off.
// It compares digests with each member, and fetches the table of one member at a time.
// After a full stop they come from the storage, which a member of another service may have read.

import type { Millis } from '../../core/index.ts'
import type { Node } from '../../host/api/node-api.ts'
import { reasonOf } from '../../host/network/links/errors.ts'
import type { StoredTag, StoredTags, Wanted } from '../../host/state/storage/stored-tags.ts'
import { warn } from '../warn.ts'
import { type Revalidation, revalidationOf, type TagTable } from './tag-table.ts'

const DIGEST = 'next:digest'
const TABLE = 'next:table'
/** The member runs another service or is gone, or this node has ended. */
const NO_TABLE = ['no-listener', 'release', 'gone', 'HEARSAY_CLOSED', 'HEARSAY_LEFT']
const TRIES = 3
/** Another build gets only recent revalidations. It was probably made after the older ones. */
const RECENT_MS = 86_400_000

interface CatchUpParts {
  readonly node: Node
  readonly build: string | undefined
  readonly now: () => Millis
  readonly table: TagTable
  readonly stored: StoredTags
  readonly apply: (missed: readonly Revalidation[]) => Promise<void>
}

export class CatchUp {
  readonly #parts: CatchUpParts
  /** At most one comparison runs for each member, and one waits. */
  readonly #lastByMember = new Map<string, Promise<void>>()
  readonly #waiting = new Set<string>()
  #fetching: Promise<unknown> = Promise.resolve()
  #fetchedDigest: string | undefined
  #isStarting = false

  constructor(parts: CatchUpParts) {
    const { node, stored, table } = parts
    this.#parts = parts
    node.onRequest(DIGEST, () => table.digest)
    node.onRequest(TABLE, ({ text }) => this.#listFor(text))
    node.on('member-join', ({ member }) => this.#with(member.name))
    // A gap in topics does not concern events.
    node.on('gap', ({ topics }) => topics === undefined && this.#withAll())
    stored.onRestored = () => void this.#restore(stored.list(this.#wanted()))
    stored.onRestored()
  }

  /** Never rejects. */
  async atStart(): Promise<void> {
    this.#isStarting = true
    await this.#withAll()
    this.#isStarting = false
  }

  async #withAll(): Promise<void> {
    const members = this.#parts.node.members({ status: ['alive', 'suspect'] })
    await Promise.all(members.map(({ name }) => this.#with(name)))
  }

  async #with(member: string): Promise<void> {
    const previous = this.#lastByMember.get(member)
    if (member === this.#parts.node.name || this.#waiting.has(member)) return await previous
    this.#waiting.add(member)
    const last = Promise.resolve(previous).then(() => {
      this.#waiting.delete(member)
      return this.#compare(member, TRIES)
    })
    this.#lastByMember.set(member, last)
    await last
    if (this.#lastByMember.get(member) === last) this.#lastByMember.delete(member)
  }

  async #compare(member: string, tries: number): Promise<void> {
    try {
      const digest = await this.#digestOf(member)
      if (digest === undefined) {
        return await this.#restore(await this.#parts.stored.fetch(member, this.#wanted()))
      }
      const fetched = this.#fetching.then(() => this.#fetch(member, digest))
      this.#fetching = fetched.catch(() => {})
      await fetched
    } catch (error) {
      if (NO_TABLE.includes(reasonOf(error) ?? '')) return
      if (tries > 1) await this.#compare(member, tries - 1)
      else warn('Next.js may have missed revalidations of another server', error)
    }
  }

  /** Undefined for a member of another service, while this server starts. */
  async #digestOf(member: string): Promise<string | undefined> {
    try {
      return (await this.#parts.node.request(member, DIGEST)).text
    } catch (error) {
      if (this.#isStarting && reasonOf(error) === 'no-listener') return undefined
      throw error
    }
  }

  async #fetch(member: string, digest: string): Promise<void> {
    const { build, node, table } = this.#parts
    if (digest === table.digest || digest === this.#fetchedDigest) return
    const all: Revalidation[] = JSON.parse((await node.request(member, TABLE, build)).text)
    this.#fetchedDigest = digest
    await this.#applyMissed(all)
  }

  #wanted(): Wanted {
    return { build: this.#parts.build ?? '', afterVersion: this.#parts.now() - RECENT_MS }
  }

  #restore(tags: readonly StoredTag[]): Promise<void> {
    return this.#applyMissed(tags.map(revalidationOf))
  }

  async #applyMissed(all: readonly Revalidation[]): Promise<void> {
    const { apply, table } = this.#parts
    await apply(
      all.filter(({ tags, version }) => tags.some((tag) => version > table.versionOf(tag))),
    )
  }

  #listFor(theirBuild: string): Revalidation[] {
    const { build, now, table } = this.#parts
    const isOtherBuild = build !== undefined && theirBuild !== '' && theirBuild !== build
    return table.list().filter(({ version }) => !isOtherBuild || version > now() - RECENT_MS)
  }
}
