// A binary heap of things that are due at some time: the timers of the core and the waits of the host.
// Entries with equal times leave in the order of their arrival, so runs repeat exactly.
//
// Each entry stores its own index, so removing one needs no search. Times and orders have arrays of their
// own: entries are of many classes, and reading their fields would slow each comparison.

export interface HeapEntry {
  /** Only the heap writes this. */
  heapIndex: number
}

export class TimerHeap<Entry extends HeapEntry> {
  readonly #entries: Entry[] = []
  readonly #times: number[] = []
  readonly #orders: number[] = []
  #lastOrder = 0

  get size(): number {
    return this.#entries.length
  }

  /** The earliest time; Infinity without entries. */
  get nextMs(): number {
    return this.size === 0 ? Number.POSITIVE_INFINITY : (this.#times[0] as number)
  }

  /** The time of an entry that is in the heap. */
  timeOf(entry: Entry): number {
    return this.#times[entry.heapIndex] as number
  }

  add(entry: Entry, atMs: number): void {
    this.#fill(this.size, entry, atMs, ++this.#lastOrder)
  }

  /** Returns false if the entry is not in the heap. */
  remove(entry: Entry): boolean {
    const index = entry.heapIndex
    if (this.#entries[index] !== entry) return false
    this.#removeAt(index)
    return true
  }

  /** Removes and returns the earliest entry, if it is due. */
  takeDue(nowMs: number): Entry | undefined {
    if (this.size === 0 || this.nextMs > nowMs) return undefined
    const first = this.#entries[0]
    this.#removeAt(0)
    return first
  }

  #removeAt(index: number): void {
    const last = this.#entries.pop() as Entry
    const atMs = this.#times.pop() as number
    const order = this.#orders.pop() as number
    if (index < this.size) this.#fill(index, last, atMs, order)
  }

  /** Moves a hole up or down until the entry fits into it. */
  #fill(from: number, entry: Entry, atMs: number, order: number): void {
    let hole = from
    while (hole > 0 && !this.#isBefore((hole - 1) >> 1, atMs, order))
      hole = this.#move((hole - 1) >> 1, hole)
    while (2 * hole + 1 < this.size) {
      const child = this.#earlierChild(hole)
      if (!this.#isBefore(child, atMs, order)) break
      hole = this.#move(child, hole)
    }
    this.#put(hole, entry, atMs, order)
  }

  #earlierChild(parent: number): number {
    const left = 2 * parent + 1
    if (left + 1 === this.size) return left
    return this.#isBefore(left + 1, this.#times[left] as number, this.#orders[left] as number)
      ? left + 1
      : left
  }

  #isBefore(index: number, atMs: number, order: number): boolean {
    const ownMs = this.#times[index] as number
    return ownMs < atMs || (ownMs === atMs && (this.#orders[index] as number) < order)
  }

  /** Returns the new hole. */
  #move(from: number, to: number): number {
    this.#put(
      to,
      this.#entries[from] as Entry,
      this.#times[from] as number,
      this.#orders[from] as number,
    )
    return from
  }

  #put(index: number, entry: Entry, atMs: number, order: number): void {
    this.#entries[index] = entry
    this.#times[index] = atMs
    this.#orders[index] = order
    entry.heapIndex = index
  }
}
