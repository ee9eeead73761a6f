// A set of whole numbers, stored as ranges. It stays small while few numbers are missing between
// others.

export interface NumberRange {
  readonly from: number
  /** Included. */
  readonly to: number
}

/** Beyond this number of ranges the two lowest become one, including the numbers between them. */
const RANGES_MAX = 8192

export class NumberSet {
  /** In ascending order, never touching each other. */
  readonly #ranges: NumberRange[] = []

  get ranges(): readonly NumberRange[] {
    return this.#ranges
  }

  has(number: number): boolean {
    const range = this.#ranges[this.#indexOf(number)]
    return range !== undefined && range.from <= number
  }

  /** Adds a number; false if it is in the set already. */
  add(number: number): boolean {
    const at = this.#indexOf(number)
    const after = this.#ranges[at]
    if (after !== undefined && after.from <= number) return false
    const before = this.#ranges[at - 1]
    const joinsBefore = before?.to === number - 1
    const joinsAfter = after?.from === number + 1
    const from = joinsBefore ? before.from : number
    const to = joinsAfter ? after.to : number
    this.#ranges.splice(joinsBefore ? at - 1 : at, Number(joinsBefore) + Number(joinsAfter), {
      from,
      to,
    })
    if (this.#ranges.length > RANGES_MAX) this.#joinLowest()
    return true
  }

  /** The numbers from `from` to `to` that are not in the set, as ranges, `countMax` at most. */
  missing({ from, to }: NumberRange, countMax: number): readonly NumberRange[] {
    const gaps: NumberRange[] = []
    let next = from
    for (let at = this.#indexOf(from); next <= to && gaps.length < countMax; at++) {
      const range = this.#ranges[at]
      const end = Math.min(to, (range?.from ?? Number.POSITIVE_INFINITY) - 1)
      if (end >= next) gaps.push({ from: next, to: end })
      next = (range?.to ?? to) + 1
    }
    return gaps
  }

  /** Index of the first range that ends at `number` or behind it. */
  #indexOf(number: number): number {
    const ranges = this.#ranges
    const last = ranges.length - 1
    // Numbers mostly come in order.
    if (last < 0 || (ranges[last] as NumberRange).to < number) return last + 1
    let low = 0
    let high = last
    while (low < high) {
      const middle = (low + high) >> 1
      if ((ranges[middle] as NumberRange).to < number) low = middle + 1
      else high = middle
    }
    return low
  }

  #joinLowest(): void {
    const [first, second] = this.#ranges
    if (first !== undefined && second !== undefined) {
      this.#ranges.splice(0, 2, { from: first.from, to: second.to })
    }
  }
}
