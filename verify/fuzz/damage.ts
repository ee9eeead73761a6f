// Mutations that keep the outer form of a message valid, so that the damage reaches its content: they
// repair the checksum of hearsay's own messages, and change JSON value by value.

import type { Random } from 'hearsay/core'
import { authorIn, crc32, nameAuthor, OWN_TAG, withoutAuthor } from '../../src/core/wire/index.ts'
import { joined, mutate } from './mutations.ts'

const CRC_BYTES = 4
/** As text, since `JSON.stringify` cannot write all of them. */
const ODD_VALUES = [
  ...['null', 'true', 'false', '0', '-1', '0.5', '1e15', '1e999', '-1e999', '""', '"n1"', '"n2"'],
  ...['"__proto__"', '"\\ud800"', '[]', '[null]', '[[]]', '{}', '{"toString":0}'],
  `"${'x'.repeat(300)}"`,
]
const MARK = 'the damaged value'

export function pick<T>(random: Random, items: readonly T[]): T {
  return items[random.below(items.length)] as T
}

/** Damages a copy. Most often its first `headBytes` stay as they are. */
export function damage(bytes: Uint8Array, random: Random, headBytes = 0): Uint8Array {
  const from = random.chance(0.9) ? headBytes : 0
  const body = bytes.subarray(from)
  const asJson = random.chance(0.8) ? damageJson(body, random) : undefined
  return joined(bytes.subarray(0, from), asJson ?? mutate(body, random, () => bytes))
}

/** Damages a user message of memberlist. Its author and its checksum stay valid. */
export function damageOwn(payload: Uint8Array, random: Random): Uint8Array {
  const author = authorIn(payload)
  const message = withoutAuthor(payload)
  if (message[0] !== OWN_TAG) return damage(payload, random, payload.length - message.length + 1)
  const unsigned = message.subarray(0, -CRC_BYTES)
  const damaged =
    Buffer.compare(withChecksum(unsigned), message) === 0
      ? withChecksum(damage(unsigned, random, 2))
      : damage(message, random, 2)
  return author === undefined ? damaged : nameAuthor(damaged, author)
}

export function withChecksum(bytes: Uint8Array): Uint8Array {
  const sum = crc32(bytes)
  return joined(bytes, Uint8Array.of(sum >>> 24, sum >>> 16, sum >>> 8, sum))
}

/** Replaces or removes one value; undefined if the bytes are no JSON. */
function damageJson(bytes: Uint8Array, random: Random): Uint8Array | undefined {
  let count = 0
  let whole: unknown
  try {
    whole = JSON.parse(Buffer.from(bytes).toString(), (_, value) => {
      count++
      return value
    })
  } catch {
    return undefined
  }
  let before = random.below(count)
  const mark = random.chance(0.9) ? MARK : undefined
  const text = JSON.stringify(whole, (_, value) => (before-- === 0 ? mark : value)) ?? ''
  return Buffer.from(text.replace(`"${MARK}"`, pick(random, ODD_VALUES)))
}
