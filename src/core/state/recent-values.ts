// The latest value for each member, with its time. Readers say how old it may be. The caller limits
// the number of names.

export class RecentValues<T> {
  readonly #noteByName = new Map<string, { readonly value: T; readonly atMs: number }>()

  get size(): number {
    return this.#noteByName.size
  }

  note(name: string, value: T, nowMs: number): void {
    this.#noteByName.set(name, { value, atMs: nowMs })
  }

  /** The value of a member, if it is not older than `sinceMs`. */
  of(name: string, sinceMs: number): T | undefined {
    const note = this.#noteByName.get(name)
    if (note === undefined || note.atMs >= sinceMs) return note?.value
    this.#noteByName.delete(name)
    return undefined
  }

  forget(name: string): void {
    this.#noteByName.delete(name)
  }
}
