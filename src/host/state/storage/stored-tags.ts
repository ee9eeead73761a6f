// The revalidations of Next.js, as a table that outlasts a full stop. Without it, a page of the build would return.
// Each node has this table, since the member that writes the store, or takes over a folder, may run another service.
//
// A row names the builds that have applied it. It stays as long as one of them is current, however old it is.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis } from '../../../core/index.ts'
import type { NodeMessages } from '../../api/messages-api.ts'
import type { Clock } from '../../base/clock.ts'
import { requiredPart } from '../../base/copies.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import type { StoredRow, StoredRows } from './stored-rows.ts'

export const STORED_TAGS: unique symbol = Symbol.for('hearsay.stored-tags')
/** Stands for all tags, and replaces them when the table of a server is full. */
export const ALL_TAGS = 'hearsay:all'
const REQUEST = 'hearsay:stored-tags'
/** More than the table of a server holds. */
const ROWS_MAX = 200_000
const BUILDS_MAX = 8
/** Next.js gives no page of a build a longer tag. */
const TAG_LENGTH_MAX = 1100
/** The rows of a replaced build stay so long, for a rollback. */
const REPLACED_MS = 7 * 86_400_000
/** A record needs an end. */
const ROW_MS = 100 * 365 * 86_400_000

/** The last revalidation of a tag. */
export interface StoredTag {
  readonly tag: string
  /** The Unix time at its author, raised above earlier versions of this tag. */
  readonly version: Millis
  /** The seconds for which older values may still be used. Undefined if there is no limit. */
  readonly expire: number | undefined
}

/** The revalidations that a server needs: all of its build, and the recent ones of other builds. */
export interface Wanted {
  /** Empty if it is unknown, which matches each build. */
  readonly build: string
  readonly afterVersion: Millis
}

interface TagRow extends StoredRow {
  readonly version: Millis
  readonly expiredMs: Millis | undefined
  readonly builds: readonly string[]
}

export interface StoredTagsParts extends Pick<NodeMessages, 'request' | 'onRequest'> {
  readonly clock: Clock
  readonly rows: StoredRows
}

export class StoredTags {
  /** Called when rows from the storage have arrived. */
  onRestored: (() => void) | undefined
  readonly #parts: StoredTagsParts
  readonly #rowByTag = new BoundedMap<string, TagRow>(ROWS_MAX)
  readonly #store: (row: TagRow) => void

  constructor(parts: StoredTagsParts) {
    this.#parts = parts
    this.#store = parts.rows.add<TagRow>({
      name: 'tag',
      all: () => this.#current(),
      write: (row, nowMs) => ({ ...tagOf(row, nowMs), builds: row.builds }),
      merge: (written, atMs) => {
        const { builds } = fieldsOf(written)
        const ids = listOf(builds, BUILDS_MAX).map((one) => textOf(one))
        this.#merge(readTag(written), ids, atMs)
      },
      restored: () => this.onRestored?.(),
    })
    parts.onRequest(REQUEST, ({ text }) => {
      const { build, afterVersion } = fieldsOf(JSON.parse(text))
      return this.list({ build: textOf(build), afterVersion: numberOf(afterVersion) })
    })
  }

  /** Stores that a server of this build has applied a revalidation. Throws if that is invalid. */
  keep({ tag, version, expire }: StoredTag, build: string): void {
    const { clock, rows } = this.#parts
    if (!rows.isStored || tag.length > TAG_LENGTH_MAX) return
    const finite = Number.isFinite(expire) ? expire : undefined
    // The tag may come from the event of another server. A wrong one would fail each later write of the storage.
    this.#merge(readTag({ tag, version, expire: finite }), [build], clock.now())
  }

  /** Resolves when these are stored, after a failure, or after a second. */
  flush(): Promise<unknown> | undefined {
    return this.#parts.rows.flush()
  }

  list({ build, afterVersion }: Wanted): StoredTag[] {
    const nowMs = this.#parts.clock.now()
    return this.#current()
      .filter((row) => row.version > afterVersion || isOf(row, build))
      .map((row) => tagOf(row, nowMs))
  }

  /** The same list from another member. */
  async fetch(member: string, wanted: Wanted): Promise<StoredTag[]> {
    const { text } = await this.#parts.request(member, REQUEST, JSON.stringify(wanted))
    return listOf(JSON.parse(text), ROWS_MAX).map(readTag)
  }

  #merge({ tag, version, expire }: StoredTag, builds: readonly string[], atMs: Millis): void {
    if (tag !== ALL_TAGS && version <= (this.#rowByTag.get(ALL_TAGS)?.version ?? 0)) return
    const known = this.#rowByTag.get(tag)
    const isKnown = known !== undefined && version <= known.version
    if (isKnown && builds.every((build) => known.builds.includes(build))) return
    const expiredMs = expire === undefined ? undefined : atMs + expire * 1000
    const row = {
      ...(isKnown ? known : { key: tag, version, expiredMs, untilMs: atMs + ROW_MS }),
      builds: [...new Set([...builds, ...(known?.builds ?? [])])].slice(0, BUILDS_MAX),
    }
    if (tag === ALL_TAGS) this.#drop((one) => one.version <= row.version)
    this.#rowByTag.setNewest(tag, row)
    this.#store(row)
  }

  /** Drops the rows of replaced builds, and returns the others. The current builds have applied the newest row. */
  #current(): TagRow[] {
    let newest: TagRow | undefined
    for (const row of this.#rowByTag.values())
      if (row.version > (newest?.version ?? 0)) newest = row
    const { version = 0, builds = [] } = newest ?? {}
    this.#drop((row) => row.version < version - REPLACED_MS && !builds.some((id) => isOf(row, id)))
    return [...this.#rowByTag.values()]
  }

  #drop(matches: (row: TagRow) => boolean): void {
    for (const [tag, row] of [...this.#rowByTag]) if (matches(row)) this.#rowByTag.delete(tag)
  }
}

const isOf = ({ builds }: TagRow, build: string) =>
  build === '' || builds.includes(build) || builds.includes('')

function tagOf({ key, version, expiredMs }: TagRow, nowMs: Millis): StoredTag {
  const expire = expiredMs === undefined ? undefined : Math.ceil((expiredMs - nowMs) / 1000)
  return { tag: key, version, expire: expire && Math.max(0, expire) }
}

/** Throws if the value is no revalidation. */
function readTag(written: unknown): StoredTag {
  const { tag, version, expire } = fieldsOf(written)
  return {
    tag: textOf(tag, TAG_LENGTH_MAX),
    version: Math.floor(numberOf(version)),
    expire: expire === undefined ? undefined : numberOf(expire),
  }
}

export function storedTagsOf(node: object): StoredTags {
  return requiredPart(node, STORED_TAGS)
}
