// The two greetings with which a stream becomes a link: a kept connection that carries messages of
// applications between two members. They are sent as memberlist user messages, so label and
// encryption protect them like everything else, and only to members that announce hearsay.

import type { ByteReader } from '../base/bytes.ts'
import { writeText } from '../base/sized.ts'
import { decodeUtf8 } from '../base/text.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
import type { DropReason } from './limits.ts'
import { beginFrame, decodeFrame, endFrame, type FrameReaders } from './own-frame.ts'
import { OWN_TAG } from './own-messages.ts'
import { NONCE_BYTES } from './sealing.ts'

const TYPE = { hello: 12, welcome: 13 } as const

/** The most refusals that a greeting repeats. */
export const REFUSALS_MAX = 256
/** Readers ignore the higher bits of the send time. Release 0.11.0 sets two of them. */
const SEND_TIMES = 2 ** 32

/** The first message of each side of a link: a stream that stays open for messages of applications. */
export interface Greeting {
  readonly kind: 'hello' | 'welcome'
  /** The sender and the receiver. */
  readonly from: string
  readonly to: string
  /** Random; binds the frames that follow to this stream. */
  readonly nonce: Uint8Array
  /** A welcome repeats the nonce of the hello; empty in a hello. */
  readonly answers: Uint8Array
  /** The sender's session, a random number that changes when it forgets the other side. */
  readonly session: number
  /** The session of the other side that `taken` refers to; 0 if there was none. */
  readonly of: number
  /**
   * Messages of that session that the sender of this one has received. If `of` is 0: for how many milliseconds
   * it has certainly received none from the other side.
   */
  readonly taken: number
  /** Numbers of the last messages among them that were refused, plus 2⁴⁷ for invalid ones, or 2⁴⁶ for expired ones. */
  readonly refused: readonly number[]
  /** The sender's monotonic clock in milliseconds, modulo 2³². */
  readonly stamp: number
}

/** One greeting, E7 first. */
export function encodeGreeting(greeting: Greeting): Uint8Array {
  const writer = beginFrame(TYPE[greeting.kind])
  writeText(writer, greeting.from)
  writeText(writer, greeting.to)
  writer.raw(greeting.nonce)
  if (greeting.kind === 'welcome') writer.raw(greeting.answers)
  writeVarint(writer, greeting.session)
  writeVarint(writer, greeting.of)
  writeVarint(writer, greeting.taken)
  const refused = greeting.refused.slice(-REFUSALS_MAX)
  writeVarint(writer, refused.length)
  for (const number of refused) writeVarint(writer, number)
  writeVarint(writer, greeting.stamp)
  return endFrame(writer)
}

/** Whether the first two bytes are those of a greeting. */
export function isGreeting(payload: Uint8Array): boolean {
  return payload[0] === OWN_TAG && READ[payload[1] ?? 0] !== undefined
}

/** Reads a greeting, E7 first. Never throws. The result does not refer to `payload`. */
export function decodeGreeting(payload: Uint8Array): Greeting | DropReason {
  return decodeFrame(payload, READ)
}

const READ: FrameReaders<Greeting> = {
  [TYPE.hello]: (reader) => readGreeting(reader, 'hello'),
  [TYPE.welcome]: (reader) => readGreeting(reader, 'welcome'),
}

function readGreeting(reader: ByteReader, kind: Greeting['kind']): Greeting {
  return {
    kind,
    from: readName(reader),
    to: readName(reader),
    nonce: reader.take(NONCE_BYTES),
    answers: reader.take(kind === 'welcome' ? NONCE_BYTES : 0),
    session: readVarint(reader),
    of: readVarint(reader),
    taken: readVarint(reader),
    refused: readNumbers(reader),
    stamp: readVarint(reader) % SEND_TIMES,
  }
}

function readName(reader: ByteReader): string {
  const name = decodeUtf8(reader.take(readVarint(reader)))
  if (name === undefined) reader.fail('text')
  return name ?? ''
}

function readNumbers(reader: ByteReader): readonly number[] {
  const count = readVarint(reader)
  if (count > REFUSALS_MAX) reader.fail('form')
  const numbers: number[] = []
  for (let i = 0; i < count && reader.failure === undefined; i++) numbers.push(readVarint(reader))
  return numbers
}
