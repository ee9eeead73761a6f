// A map that drops its oldest entry when it grows beyond a size. As in any map, a key keeps its position
// when its value is replaced.

export class BoundedMap<K, V> extends Map<K, V> {
  readonly #sizeMax: number

  constructor(sizeMax: number) {
    super()
    this.#sizeMax = sizeMax
  }

  override set(key: K, value: V): this {
    this.#put(key, value)
    return this
  }

  /** Makes the entry the newest one. Returns the value that was dropped for it. */
  setNewest(key: K, value: V): V | undefined {
    this.delete(key)
    return this.#put(key, value)
  }

  #put(key: K, value: V): V | undefined {
    if (super.set(key, value).size <= this.#sizeMax) return undefined
    const [oldest] = this
    if (oldest !== undefined) this.delete(oldest[0])
    return oldest?.[1]
  }
}
