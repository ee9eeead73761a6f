// Counters by stable name.

import { COUNTER_NAMES, type CounterName } from '../../contract/counter-names.ts'

export class Counters {
  readonly #count = Object.fromEntries(COUNTER_NAMES.map((name) => [name, 0])) as Record<
    CounterName,
    number
  >

  add(name: CounterName, by = 1): void {
    this.#count[name] += by
  }

  get(name: CounterName): number {
    return this.#count[name]
  }

  all(): Readonly<Record<CounterName, number>> {
    return { ...this.#count }
  }
}
