// A Bloom filter of names, as text for a member's meta. A digit gives the length as a power of two, and
// each further character holds six bits. Missing characters count as full, so a filter may be cut
// to fit. Members of all releases must compute the same bits.

import { mix } from '../../../core/base/hash.ts'
import { hashOf } from '../../base/rendezvous.ts'

const BITS_PER_CHARACTER = 6
const BITS_PER_NAME = 8
const CHARACTERS_PER_NAME = 6
const EXPONENT_MAX = 8
/** The code of the character without bits. */
const ZERO = 63

/** Empty without names. */
export function filterOf(names: readonly string[]): string {
  if (names.length === 0) return ''
  const exponent = Math.min(EXPONENT_MAX, Math.ceil(Math.log2(names.length * CHARACTERS_PER_NAME)))
  const cells = new Uint8Array(2 ** exponent)
  for (const name of names) {
    for (const [at, bit] of bitsOf(name, exponent)) cells[at] = (cells[at] ?? 0) | bit
  }
  return exponent + String.fromCharCode(...cells.map((cell) => ZERO + cell))
}

/** False only if the name is certainly not in the filter. */
export function mayContain(filter: string, name: string): boolean {
  if (filter === '') return false
  return bitsOf(name, Number(filter[0])).every(([at, bit]) => {
    const code = filter[1 + at]?.charCodeAt(0)
    return code === undefined || ((code - ZERO) & bit) !== 0
  })
}

function bitsOf(name: string, exponent: number): readonly (readonly [at: number, bit: number])[] {
  const { low, high } = hashOf(name)
  return Array.from({ length: BITS_PER_NAME }, (_, i) => {
    const index = (mix(low + Math.imul(i, high | 1)) >>> 0) % (BITS_PER_CHARACTER * 2 ** exponent)
    return [Math.floor(index / BITS_PER_CHARACTER), 1 << (index % BITS_PER_CHARACTER)]
  })
}
