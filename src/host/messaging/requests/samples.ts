// The latest few values of a measurement.

export class Samples {
  readonly #sizeMax: number
  readonly #values: number[] = []
  #added = 0

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax
  }

  get isFull(): boolean {
    return this.#added >= this.#sizeMax
  }

  get mean(): number {
    return this.#values.reduce((sum, value) => sum + value, 0) / this.#values.length
  }

  countAbove(bound: number): number {
    return this.#values.reduce((sum, value) => sum + Number(value > bound), 0)
  }

  /** False if there is none. */
  areBelow(bound: number): boolean {
    return this.#added > 0 && this.#values.every((value) => value < bound)
  }

  add(value: number): void {
    this.#values[this.#added++ % this.#sizeMax] = value
  }

  /** The value below which this share of them lies. Infinity if there is none. */
  quantile(share: number): number {
    const sorted = this.#values.toSorted((one, other) => one - other)
    return sorted[Math.floor(share * sorted.length)] ?? Number.POSITIVE_INFINITY
  }
}
