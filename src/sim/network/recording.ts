// Records datagrams for replays: a uniform random sample of all datagrams sent so far (Vitter's
// algorithm R), so that old datagrams come back as often as recent ones.

import type { Address, Random } from '../../core/index.ts'

/** A datagram that was sent in a virtual cluster. */
export interface Recorded {
  readonly from: Address
  readonly to: Address
  readonly bytes: Uint8Array
}

const KEPT_MAX = 20_000

export class Recording {
  readonly #random: Random
  readonly #kept: Recorded[] = []
  #seen = 0

  constructor(random: Random) {
    this.#random = random
  }

  add(packet: Recorded): void {
    this.#seen++
    if (this.#kept.length < KEPT_MAX) {
      this.#kept.push(packet)
      return
    }
    const index = this.#random.below(this.#seen)
    if (index < KEPT_MAX) this.#kept[index] = packet
  }

  /** A random recorded datagram; undefined if there is none. */
  pick(): Recorded | undefined {
    return this.#kept[this.#random.below(this.#kept.length)]
  }
}
