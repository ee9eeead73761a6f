// Names the author of one of hearsay's own messages, in eight bytes behind its type. The source
// address of a packet does not identify its author: a host may have several addresses, and members
// behind a gateway share one. Sent only to members that announce hearsay.

import { ByteReader, borrowWriter, concat, copyBytes } from '../base/bytes.ts'
import { OWN_TAG } from './own-messages.ts'

/** A member as two hashes: of its name, and of its name with its advertised address. */
export interface Author {
  readonly name: number
  readonly home: number
}

/** A flag in the type byte: the author follows. */
export const NAMED = 0x80
/** Bytes that an author adds to one of our own messages, and at most to any other payload. */
export const AUTHOR_BYTES = 8
export const AUTHOR_BYTES_MAX: number = 2 + AUTHOR_BYTES

/** Adds the author to one of our own messages. */
export function nameAuthor(message: Uint8Array, author: Author): Uint8Array {
  return concat(headOf(message[1] ?? 0, author), message.subarray(2))
}

/**
 * Adds the author to a payload of any kind. An empty payload names the author of the other messages
 * in its packet.
 */
export function wrapWithAuthor(payload: Uint8Array, author: Author): Uint8Array {
  return concat(headOf(0, author), payload)
}

function headOf(type: number, { name, home }: Author): Uint8Array {
  const writer = borrowWriter()
  writer.u8(OWN_TAG)
  writer.u8(NAMED | type)
  writer.u32(name)
  writer.u32(home)
  return writer.take()
}

/** The author that a user message names, if any. */
export function authorIn(payload: Uint8Array): Author | undefined {
  const isNamed = payload[0] === OWN_TAG && ((payload[1] ?? 0) & NAMED) !== 0
  if (!isNamed || payload.length < AUTHOR_BYTES_MAX) return undefined
  const reader = new ByteReader(payload, 2)
  return { name: reader.u32(), home: reader.u32() }
}

/** A user message without its author. With `isSpent`, it takes over the memory of the payload. */
export function withoutAuthor(payload: Uint8Array, isSpent = false): Uint8Array {
  if (authorIn(payload) === undefined) return payload
  const type = (payload[1] ?? 0) & ~NAMED
  if (type === 0) return copyBytes(payload, AUTHOR_BYTES_MAX)
  // The first two bytes of the copy are the end of the author.
  const message = isSpent ? payload.subarray(AUTHOR_BYTES) : copyBytes(payload, AUTHOR_BYTES)
  message[0] = OWN_TAG
  message[1] = type
  return message
}
