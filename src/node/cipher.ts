// AES-GCM by node:crypto, and nonces from a pool. The length of the key selects the cipher: 16, 24
// or 32 bytes. WebCrypto would take ten times as long for a packet, and is asynchronous.

import type { CipherGCMTypes, KeyObject } from 'node:crypto'
import { assert, concat } from '../core/index.ts'
import { type Cipher, NONCE_BYTES } from '../core/wire/index.ts'
import { nodeCrypto } from './builtins.ts'

const TAG_BYTES = 16
/** Nonces drawn at a time: a call of the system's generator costs 4.6 µs, whatever the size. */
const POOL_NONCES = 512

const OPTIONS = { authTagLength: TAG_BYTES }

/** AES-GCM by `node:crypto`. Caches the key schedule of a key for as long as its bytes exist. */
export class NodeCipher implements Cipher {
  readonly #keyByBytes = new WeakMap<Uint8Array, KeyObject>()

  seal(key: Uint8Array, nonce: Uint8Array, plain: Uint8Array, aad: Uint8Array): Uint8Array {
    return concat(...this.sealInParts(key, nonce, plain, aad))
  }

  sealInParts(
    key: Uint8Array,
    nonce: Uint8Array,
    plain: Uint8Array,
    aad: Uint8Array,
  ): readonly Uint8Array[] {
    const cipher = nodeCrypto().createCipheriv(algorithmOf(key), this.#keyOf(key), nonce, OPTIONS)
    if (aad.length > 0) cipher.setAAD(aad)
    const ciphertext = cipher.update(plain)
    cipher.final()
    return [ciphertext, cipher.getAuthTag()]
  }

  open(
    key: Uint8Array,
    nonce: Uint8Array,
    sealed: Uint8Array,
    aad: Uint8Array,
  ): Uint8Array | undefined {
    const size = sealed.length - TAG_BYTES
    if (size < 0) return undefined
    const decipher = nodeCrypto().createDecipheriv(
      algorithmOf(key),
      this.#keyOf(key),
      nonce,
      OPTIONS,
    )
    if (aad.length > 0) decipher.setAAD(aad)
    decipher.setAuthTag(sealed.subarray(size))
    const plain = decipher.update(sealed.subarray(0, size))
    try {
      decipher.final()
    } catch {
      // Another key, or a changed message: the decrypted bytes must not be used.
      return undefined
    }
    return new Uint8Array(plain.buffer, plain.byteOffset, plain.byteLength)
  }

  #keyOf(bytes: Uint8Array): KeyObject {
    const known = this.#keyByBytes.get(bytes)
    if (known !== undefined) return known
    const key = nodeCrypto().createSecretKey(bytes)
    this.#keyByBytes.set(bytes, key)
    return key
  }
}

/** Returns a function that gives a new nonce of 12 random bytes at each call. */
export function nonceSource(): () => Uint8Array {
  let pool = new Uint8Array(0)
  let at = 0
  return () => {
    if (at === pool.length) {
      // Allocate a new pool, so that earlier nonces keep their bytes.
      pool = nodeCrypto().randomFillSync(new Uint8Array(POOL_NONCES * NONCE_BYTES))
      at = 0
    }
    at += NONCE_BYTES
    return pool.subarray(at - NONCE_BYTES, at)
  }
}

function algorithmOf(key: Uint8Array): CipherGCMTypes {
  assert(key.length === 16 || key.length === 24 || key.length === 32, 'keys were checked')
  if (key.length === 16) return 'aes-128-gcm'
  return key.length === 24 ? 'aes-192-gcm' : 'aes-256-gcm'
}
