// A fast 32-bit hash of data. The order of an object's keys and its undefined fields do not count.

const float = new Float64Array(1)
const halves = new Int32Array(float.buffer)

/** Each type starts from another value, so that `[]`, `''` and `{}` differ. */
const START = { number: 1, text: 2, bytes: 3, list: 4, object: 5, other: 6 }

/** Reversible in each argument, so a single difference never cancels out. */
export function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x2c1b3c6d)
  return ((product ^ (product >>> 15)) + 0x297a2d39) | 0
}

export function hashOf(value: unknown): number {
  if (typeof value === 'string') return hashText(START.text, value)
  if (typeof value === 'number') {
    float[0] = value
    return mix(mix(START.number, halves[0] ?? 0), halves[1] ?? 0)
  }
  if (typeof value === 'function') return START.other
  if (typeof value !== 'object' || value === null) return hashText(START.other, String(value))
  if (value instanceof Uint8Array) return hashBytes(value)
  if (Array.isArray(value)) return hashList(value)
  if (value instanceof Map || value instanceof Set) return hashList([...value])
  return value instanceof Error
    ? hashOf(value.message)
    : hashFields(value as Record<string, unknown>)
}

function hashText(start: number, text: string): number {
  let hash = mix(start, 0)
  for (let at = 0; at < text.length; at++) hash = mix(hash, text.charCodeAt(at))
  return hash
}

function hashBytes(bytes: Uint8Array): number {
  let hash = mix(START.bytes, 0)
  for (let at = 0; at < bytes.length; at++) hash = mix(hash, bytes[at] ?? 0)
  return hash
}

function hashList(items: readonly unknown[]): number {
  let hash = mix(START.list, 0)
  for (const item of items) hash = mix(hash, hashOf(item))
  return hash
}

function hashFields(fields: Record<string, unknown>): number {
  let sum = START.object
  for (const key in fields) {
    const value = fields[key]
    if (value !== undefined) sum = (sum + hashText(hashOf(value), key)) | 0
  }
  return sum
}
