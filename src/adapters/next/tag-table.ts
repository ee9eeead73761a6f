// The last revalidation of each tag. It takes effect when this process learns of it, by its own clock,
// so that the clocks of the servers need not agree.

import type { Millis } from '../../core/index.ts'
import { ALL_TAGS, type StoredTag } from '../../host/state/storage/stored-tags.ts'

/** How long values of a revalidated tag may still be used, in seconds. */
export interface Durations {
  readonly expire?: number | undefined
}

/** As servers exchange it. */
export interface Revalidation {
  readonly tags: readonly string[]
  /** Without them the values expire at once. */
  readonly durations?: Durations | undefined
  /** The time at its author, raised above earlier versions of these tags. */
  readonly version: Millis
}

interface Row {
  readonly version: Millis
  /** Older values may be served once more, while a new one is made. */
  readonly staleMs: Millis
  /** From then on, older values are not served. */
  readonly expiredMs: Millis
  /** For the tag of a page: this server has rendered it since. */
  isRendered: boolean
}

const NEVER: Row = { version: 0, staleMs: 0, expiredMs: 0, isRendered: true }
/** The table must fit into one message. This is about 150 000 tags of 20 bytes. */
const BYTES_MAX = 16 * 1_048_576
const ROW_BYTES = 90
const bytesOf = (tag: string) => ROW_BYTES + Buffer.byteLength(JSON.stringify(tag))

export function revalidationOf({ tag, version, expire }: StoredTag): Revalidation {
  return { tags: [tag], version, durations: expire === undefined ? {} : { expire } }
}

export class TagTable {
  readonly #now: () => Millis
  readonly #rowByTag = new Map<string, Row>()
  #bytes = 0
  #versionSum = 0n

  constructor(now: () => Millis) {
    this.#now = now
  }

  get isFull(): boolean {
    return this.#bytes > BYTES_MAX
  }

  /** Equal on servers that have the same revalidations. */
  get digest(): string {
    return `${this.#versionSum}`
  }

  versionOf(tag: string): Millis {
    return Math.max(this.#of(tag).version, this.#of(ALL_TAGS).version)
  }

  apply({ tags, durations, version }: Revalidation): void {
    const now = this.#now()
    const expire = durations === undefined ? 0 : durations.expire
    for (const tag of tags) {
      if (tag === ALL_TAGS) this.#forgetUpTo(version)
      const old = this.#of(tag)
      const row = {
        version: Math.max(version, old.version),
        staleMs: durations === undefined ? old.staleMs : now,
        expiredMs: expire === undefined ? old.expiredMs : now + expire * 1000,
        isRendered: false,
      }
      if (old === NEVER) this.#bytes += bytesOf(tag)
      this.#versionSum += BigInt(row.version - old.version)
      this.#rowByTag.set(tag, row)
    }
  }

  /** A revalidation for each tag, with the time that its values have left. */
  list(): Revalidation[] {
    return Array.from(this.#rowByTag.keys(), (tag) => revalidationOf(this.lastOf(tag)))
  }

  lastOf(tag: string): StoredTag {
    const { version, expiredMs } = this.#of(tag)
    const expire = Math.max(0, Math.ceil((expiredMs - this.#now()) / 1000))
    return { tag, version, expire: expiredMs === 0 ? undefined : expire }
  }

  /** When values with one of these tags expire; 0 for never. */
  expiredMs(tags: readonly string[]): Millis {
    return Math.max(...[ALL_TAGS, ...tags].map((tag) => this.#of(tag).expiredMs))
  }

  isExpired(tags: readonly string[], madeMs: Millis): boolean {
    return [ALL_TAGS, ...tags].some((tag) => {
      const { expiredMs } = this.#of(tag)
      return expiredMs > madeMs && expiredMs <= this.#now()
    })
  }

  isStale(tags: readonly string[], madeMs: Millis): boolean {
    return tags.some((tag) => this.#of(tag).staleMs > madeMs)
  }

  needsRendering(pageTag: string, madeMs = Number.POSITIVE_INFINITY): boolean {
    return !this.#of(pageTag).isRendered || this.isExpired([], madeMs)
  }

  noteRendered(pageTag: string): void {
    this.#of(pageTag).isRendered = true
  }

  #forgetUpTo(newest: Millis): void {
    for (const [tag, { version }] of this.#rowByTag) {
      if (version > newest) continue
      this.#rowByTag.delete(tag)
      this.#bytes -= bytesOf(tag)
      this.#versionSum -= BigInt(version)
    }
  }

  #of(tag: string): Row {
    return this.#rowByTag.get(tag) ?? NEVER
  }
}
