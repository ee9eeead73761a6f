// A queue that holds only the latest value of each key, at a constant cost for each operation. The
// order of a Map would do the same, but V8 walks over its deleted entries, as many as it has keys.

interface Link<T> {
  readonly key: string
  readonly value: T
  older: Link<T> | undefined
  newer: Link<T> | undefined
}

export class LatestQueue<T> {
  readonly #linkByKey = new Map<string, Link<T>>()
  #oldest: Link<T> | undefined
  #newest: Link<T> | undefined

  get size(): number {
    return this.#linkByKey.size
  }

  has(key: string): boolean {
    return this.#linkByKey.has(key)
  }

  get(key: string): T | undefined {
    return this.#linkByKey.get(key)?.value
  }

  get oldest(): T | undefined {
    return this.#oldest?.value
  }

  /** The values, oldest first. */
  *values(): Generator<T> {
    for (let link = this.#oldest; link !== undefined; link = link.newer) yield link.value
  }

  /** Adds a value at the end, and removes an earlier one of its key. */
  push(key: string, value: T): void {
    const earlier = this.#linkByKey.get(key)
    if (earlier !== undefined) this.#connect(earlier.older, earlier.newer)
    const link = { key, value, older: undefined, newer: undefined }
    this.#connect(this.#newest, link)
    this.#newest = link
    this.#linkByKey.set(key, link)
  }

  /** Removes and returns the oldest value. */
  shift(): T | undefined {
    const link = this.#oldest
    if (link === undefined) return undefined
    this.#connect(undefined, link.newer)
    this.#linkByKey.delete(link.key)
    return link.value
  }

  clear(): void {
    this.#linkByKey.clear()
    this.#connect(undefined, undefined)
  }

  /** Makes two links neighbours; undefined stands for an end of the queue. */
  #connect(older: Link<T> | undefined, newer: Link<T> | undefined): void {
    if (older === undefined) this.#oldest = newer
    else older.newer = newer
    if (newer === undefined) this.#newest = older
    else newer.older = older
  }
}
