// Decodes the JSON values of maps. All watches of a key read the same bytes in a row, and each gets a
// value of its own. From the third on, that is a copy, which takes much less time than parsing.

import { codecs } from '../base/codecs.ts'

/** Longer JSON can be nested too deeply for `copyOf`. */
const COPIED_BYTES_MAX = 2048

/** The bytes must not change after a call. */
export function repeatedJsonDecoder(): (bytes: Uint8Array) => unknown {
  const { decode } = codecs.json()
  let last: Uint8Array | undefined
  /** No reader gets this object, so none can change it. */
  let original: unknown
  return (bytes) => {
    if (bytes === last && bytes.length <= COPIED_BYTES_MAX) {
      original ??= decode(bytes)
      return copyOf(original)
    }
    last = bytes
    original = undefined
    return decode(bytes)
  }
}

/** `structuredClone` is slower than parsing. */
function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(copyOf)
  const copy: Record<string, unknown> = { ...value }
  for (const key of Object.keys(copy))
    if (typeof copy[key] === 'object') copy[key] = copyOf(copy[key])
  return copy
}
