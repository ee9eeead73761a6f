// A value that the application merges. A slot is a list of values. A member with the application's
// merge rules merges them into one; a member without the rules only joins the lists, so it can
// still store and pass on such values.

import { type ByteReader, copyBytes, equalBytes } from '../../base/bytes.ts'
import { readBytes, writeBytes } from '../../base/sized.ts'
import { SLOT_BYTES_MAX } from '../../wire/state-limits.ts'
import { compareBytes, decodeList, distinct, encodeList, isList, mergeBytes } from './form.ts'
import { type Lattice, PERMANENT } from './lattice.ts'

/** Most values in one slot. */
export const CUSTOM_PARTS_MAX = 16

/** The merge rules of an application. Both functions must be pure, and the same on all members. */
export interface CustomRules {
  /** Joins two values. It must be commutative, associative and idempotent. */
  readonly merge: (one: Uint8Array, other: Uint8Array) => Uint8Array
  /** Returns false for invalid bytes. They are passed on, but neither merged nor read. */
  readonly validate?: ((value: Uint8Array) => boolean) | undefined
}

/** The values of a slot, sorted by their bytes, each once. */
type Parts = readonly Uint8Array[]

const readPart = (reader: ByteReader) => readBytes(reader, SLOT_BYTES_MAX)

/** The lattice of custom values. Without `rules` it keeps all of them. */
export function custom(rules?: CustomRules): Lattice {
  const fold = (parts: Parts): Parts => (rules === undefined ? parts : folded(parts, rules))
  const form = {
    encode: (parts: Parts) => encodeList(parts, writeBytes),
    decode: (bytes: Uint8Array) => decodeList(bytes, readPart, compareBytes),
    merge: (one: Parts, other: Parts) => fold(distinct([...one, ...other])),
  }
  const partsOf = (bytes: Uint8Array): Parts => fold(form.decode(bytes) ?? [])
  return {
    kind: 'custom',
    isSlot: (bytes) => isList(form, bytes, CUSTOM_PARTS_MAX),
    merge: (one, other) => mergeBytes(form, one, other),
    covers: (one, other) => equalBytes(mergeBytes(form, one, other), form.encode(partsOf(one))),
    read(bytes) {
      const [value, ...rest] = partsOf(bytes)
      return value === undefined || rest.length > 0 ? undefined : { kind: 'custom', value }
    },
    ...PERMANENT,
  }
}

/** Merges all valid parts into one. If the application's code throws, they stay as they are. */
function folded(parts: Parts, { merge, validate }: CustomRules): Parts {
  try {
    // Copies, because the application may change its arguments.
    const valid = parts.filter((part) => validate?.(copyBytes(part)) ?? true)
    const [first, ...rest] = valid
    if (first === undefined || rest.length === 0) return valid
    return [rest.reduce((sum, part) => copyBytes(merge(copyBytes(sum), copyBytes(part))), first)]
  } catch {
    return parts
  }
}

/** Encodes a slot with one value. */
export function encodeCustom(value: Uint8Array): Uint8Array {
  return encodeList([value], writeBytes)
}
