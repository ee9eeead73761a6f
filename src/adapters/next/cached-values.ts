// The cached values of one process, the least recently used first. Their bytes are bounded.

import { warn } from '../warn.ts'

/** An entry of Next.js: its value, its tags, and its times. */
export interface CacheEntry {
  value: ReadableStream<Uint8Array>
  tags: string[]
  /** How long clients may keep it, in seconds. */
  stale: number
  /** When it was made, in milliseconds of Unix time. */
  timestamp: number
  /** After how many seconds it may not be used any more. */
  expire: number
  /** After how many seconds it is made anew in the background. */
  revalidate: number
}

interface Kept extends Omit<CacheEntry, 'value'> {
  readonly bytes: Uint8Array<ArrayBuffer>
  /** With the key and the tags, which can be long and come from a client. */
  readonly size: number
}

/** A full cache shrinks to this share. To find the first key of a `Map` is slow after many deletions. */
const SHRUNK = 0.9
/** About the heap that an entry and a tag take besides their content. Small values consist mostly of that. */
const ENTRY_BYTES = 512
const TAG_BYTES = 32

export class CachedValues {
  readonly #bytesMax: number
  readonly #keptByKey = new Map<string, Kept>()
  readonly #comingByKey = new Map<string, Promise<void>>()
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Waits for a value that is still being written. Each call returns a stream of its own. */
  async get(key: string): Promise<CacheEntry | undefined> {
    await this.#comingByKey.get(key)
    const kept = this.#keptByKey.get(key)
    if (kept === undefined) return undefined
    this.#keptByKey.delete(key)
    this.#keptByKey.set(key, kept)
    const { bytes, size: _, ...entry } = kept
    return { ...entry, value: new Blob([bytes]).stream() as CacheEntry['value'] }
  }

  /** Resolves once the value is written. One that fails on the way is not kept. */
  async set(key: string, coming: Promise<CacheEntry>): Promise<void> {
    const keeping = this.#keep(key, coming).catch(() => this.delete(key))
    this.#comingByKey.set(key, keeping)
    await keeping
    if (this.#comingByKey.get(key) === keeping) this.#comingByKey.delete(key)
  }

  delete(key: string): void {
    this.#bytes -= this.#keptByKey.get(key)?.size ?? 0
    this.#keptByKey.delete(key)
  }

  async #keep(key: string, coming: Promise<CacheEntry>): Promise<void> {
    const { value, ...entry } = await coming
    const bytes = await readAll(value, this.#bytesMax - key.length)
    this.delete(key)
    if (bytes === undefined) {
      return void warn('Next.js does not cache a large value', `raise bytesMax (${this.#bytesMax})`)
    }
    const tagBytes = entry.tags.reduce((sum, tag) => sum + TAG_BYTES + tag.length, 0)
    const size = ENTRY_BYTES + key.length + tagBytes + bytes.length
    if (this.#bytes + size > this.#bytesMax) this.#shrink(this.#bytesMax * SHRUNK - size)
    this.#keptByKey.set(key, { bytes, size, ...entry })
    this.#bytes += size
  }

  #shrink(bytesMax: number): void {
    for (const oldest of this.#keptByKey.keys()) {
      if (this.#bytes <= bytesMax) return
      this.delete(oldest)
    }
  }
}

/** Undefined if there are more bytes than allowed. */
async function readAll(
  value: ReadableStream<Uint8Array>,
  bytesMax: number,
): Promise<Uint8Array<ArrayBuffer> | undefined> {
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of value) {
    size += chunk.length
    if (size > bytesMax) return undefined
    chunks.push(chunk)
  }
  return new Uint8Array(Buffer.concat(chunks))
}
