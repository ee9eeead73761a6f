// Random decisions that do not depend on their order: the same question always gets the same
// answer. The answer is a hash of the seed and up to three numbers (the last step of MurmurHash 3).

import { mix } from '../../../core/base/hash.ts'

const WORDS = 4_294_967_296

export class Chances {
  readonly #seed: number

  constructor(seed: number) {
    this.#seed = seed | 0
  }

  /** An integer from 0 to 2³²−1 for this question. */
  bits(a: number, b = 0, c = 0): number {
    const first = mix(this.#seed ^ Math.imul(a + 1, 0x9e3779b1))
    const second = mix(first ^ Math.imul(b + 1, 0x85ebca77))
    return mix(second ^ Math.imul(c + 1, 0xc2b2ae3d)) >>> 0
  }

  /** An integer from 0 to bound−1. */
  below(bound: number, a: number, b = 0, c = 0): number {
    return Math.floor(this.bits(a, b, c) * (bound / WORDS))
  }
}
