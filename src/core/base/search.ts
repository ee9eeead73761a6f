// Binary search in sorted lists.

/** The index of the first item for which `isBefore` is false; the length if there is none. */
export function firstNotBefore<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  return firstIndexNotBefore(items.length, (at) => isBefore(items[at] as T))
}

/** The same for any list of this length. */
export function firstIndexNotBefore(length: number, isBefore: (at: number) => boolean): number {
  let low = 0
  let high = length
  while (low < high) {
    const middle = (low + high) >> 1
    if (isBefore(middle)) low = middle + 1
    else high = middle
  }
  return low
}
