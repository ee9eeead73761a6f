// A doubly linked list whose items carry the links. A `Set` would do the same, but hashing each
// published message costs its publisher a tenth of its time.

/** An item is in one chain at most. */
export interface Linked<T> {
  earlier: T | undefined
  later: T | undefined
}

export class Chain<T extends Linked<T>> {
  #first: T | undefined
  #last: T | undefined

  get first(): T | undefined {
    return this.#first
  }

  append(item: T): void {
    item.earlier = this.#last
    if (this.#last === undefined) this.#first = item
    else this.#last.later = item
    this.#last = item
  }

  /** Returns false if the item was not in the chain. */
  remove(item: T): boolean {
    const { earlier, later } = item
    if (earlier === undefined && item !== this.#first) return false
    if (earlier === undefined) this.#first = later
    else earlier.later = later
    if (later === undefined) this.#last = earlier
    else later.earlier = earlier
    item.earlier = item.later = undefined
    return true
  }

  takeAll(): T[] {
    const items: T[] = []
    for (let item = this.#first; item !== undefined; item = this.#first) {
      this.remove(item)
      items.push(item)
    }
    return items
  }
}
