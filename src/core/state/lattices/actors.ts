// Writers of shared values, and lists with one row for each writer. Slots keep such lists sorted by
// writer, so that equal states have equal bytes.

import type { ByteReader, ByteWriter } from '../../base/bytes.ts'
import { readText, writeText } from '../../base/sized.ts'
import { readVarint, writeVarint } from '../../base/varint.ts'
import { NAME_BYTES_MAX } from '../../wire/limits.ts'
import type { Actor } from './lattice.ts'

/** Orders writers by name (UTF-16 units), then by generation. */
export function compareActors(one: Actor, other: Actor): number {
  if (one.name !== other.name) return one.name < other.name ? -1 : 1
  return one.generation - other.generation
}

/** Orders writers by generation, then by name. */
export function byGeneration(one: Actor, other: Actor): number {
  return one.generation - other.generation || compareActors(one, other)
}

export function writeActor(writer: ByteWriter, { name, generation }: Actor): void {
  writeText(writer, name)
  writeVarint(writer, generation)
}

export function readActor(reader: ByteReader): Actor {
  return { name: readText(reader, NAME_BYTES_MAX), generation: readVarint(reader) }
}

/** Merges two lists; `pick` joins two rows of the same writer. */
export function mergeRows<T extends Actor>(
  one: readonly T[],
  other: readonly T[],
  pick: (one: T, other: T) => T,
): readonly T[] {
  const rows: T[] = []
  let left = 0
  let right = 0
  for (;;) {
    const mine = one[left]
    const theirs = other[right]
    if (mine === undefined || theirs === undefined) break
    const order = compareActors(mine, theirs)
    if (order <= 0) left++
    if (order >= 0) right++
    rows.push(order < 0 ? mine : order > 0 ? theirs : pick(mine, theirs))
  }
  return [...rows, ...one.slice(left), ...other.slice(right)]
}
