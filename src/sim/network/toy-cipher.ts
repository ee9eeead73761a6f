// A cipher for virtual clusters: it detects wrong keys and damaged bytes, but keeps nothing secret.
// Hosts provide a real cipher; the simulator has no platform that could.

import type { Cipher } from '../../core/index.ts'

const TAG_BYTES = 16

/** A fast cipher for simulations. It protects nothing. */
export const toyCipher: Cipher = {
  seal(key, nonce, plain, aad) {
    const sealed = new Uint8Array(plain.length + TAG_BYTES)
    sealed.set(masked(key, nonce, plain))
    sealed.set(tagOf(key, nonce, plain, aad), plain.length)
    return sealed
  },
  open(key, nonce, sealed, aad) {
    if (sealed.length < TAG_BYTES) return undefined
    const plain = masked(key, nonce, sealed.subarray(0, sealed.length - TAG_BYTES))
    const tag = tagOf(key, nonce, plain, aad)
    const isGenuine = tag.every((byte, i) => byte === sealed[plain.length + i])
    return isGenuine ? plain : undefined
  },
}

function masked(key: Uint8Array, nonce: Uint8Array, bytes: Uint8Array): Uint8Array {
  let state = hash(hash(0x811c9dc5, key), nonce)
  const result = new Uint8Array(bytes.length)
  for (let at = 0; at < bytes.length; at++) {
    state = Math.imul(state ^ (state >>> 13), 0x5bd1e995) + 1
    result[at] = (bytes[at] ?? 0) ^ state
  }
  return result
}

function tagOf(key: Uint8Array, nonce: Uint8Array, plain: Uint8Array, aad: Uint8Array): Uint8Array {
  const whole = hash(hash(hash(hash(0x811c9dc5, key), nonce), plain), aad)
  const tag = new Uint8Array(TAG_BYTES)
  for (let at = 0; at < TAG_BYTES; at++) tag[at] = whole >>> ((at % 4) * 8)
  return tag
}

function hash(seed: number, bytes: Uint8Array): number {
  let state = seed | 0
  for (let at = 0; at < bytes.length; at++) state = Math.imul(state ^ (bytes[at] ?? 0), 0x01000193)
  return state
}
