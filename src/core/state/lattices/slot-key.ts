// The key of a slot in a feed: a letter for the kind, the name of the map, a zero character, and
// the key in the map. So maps of different kinds never share a key, even if they have the same
// name.

import { utf8Length } from '../../base/text.ts'
import { LATTICE_KINDS, type LatticeKind, LETTER_BY_KIND } from './lattice.ts'

/** The kind, map and key of a shared value. */
export interface SlotPlace {
  readonly lattice: LatticeKind
  /** At least one character, and no zero character. */
  readonly map: string
  /** Empty for kinds with one value, such as counters. */
  readonly key: string
}

const ZERO = '\u0000'
const KIND_BY_LETTER = new Map(LATTICE_KINDS.map((kind) => [LETTER_BY_KIND[kind] as string, kind]))

/** Makes the key of a slot. The caller checks that it has at most 256 bytes. */
export function slotKey({ lattice, map, key }: SlotPlace): string {
  return LETTER_BY_KIND[lattice] + map + ZERO + key
}

/** The bytes that the key of a slot has besides the key in this map. */
export function slotPrefixBytes(map: string): number {
  return utf8Length(map) + 2
}

/** Reads what `slotKey` made; undefined for other keys. */
export function slotPlace(slot: string): SlotPlace | undefined {
  const zero = slot.indexOf(ZERO)
  const lattice = KIND_BY_LETTER.get(slot.charAt(0))
  if (lattice === undefined || zero < 2) return undefined
  return { lattice, map: slot.slice(1, zero), key: slot.slice(zero + 1) }
}
