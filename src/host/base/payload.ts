// Converts the payloads of events to bytes, and the identity of an event to text. Bytes and text
// stay as they are. Anything else becomes JSON in UTF-8, which a receiver reads with JSON.parse.

import type { EventId, HearsayError } from '../../core/index.ts'
import type { Payload, StateValue } from '../api/state-api.ts'
import { checkText, configError, show } from './arguments.ts'
import { exactJson } from './json.ts'

export type { Payload }

/** Bytes, or a text that stands for its UTF-8. Each array with memory of its own costs more than a short text. */
export type Content = Uint8Array | string

const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true })
const lenientDecoder = new TextDecoder()
/** Up to this size, the exception of `decoder` costs more than the decoding. */
const LENIENT_BYTES_MAX = 1024
const REPLACEMENT = { character: '\uFFFD', firstByte: 0xef }
const BOM_BYTES = [0xef, 0xbb, 0xbf]
/** Most binary formats have a control character among so many bytes. The decoder is slow to refuse them. */
const SNIFFED_BYTES = 16
const TAB = 9
const LTIME_DIGITS_MAX = 20

/**
 * The bytes of a payload; empty for undefined. Throws `HEARSAY_CONFIG` if JSON cannot represent it.
 */
export function payloadBytes(payload: Payload): Uint8Array {
  return payload === undefined ? new Uint8Array(0) : valueBytes('payload', payload)
}

/** The same without a copy, and with text not yet encoded, for callers that copy it at once. */
export function payloadView(payload: Payload = ''): Content {
  const isRaw = payload instanceof Uint8Array || typeof payload === 'string'
  return isRaw ? payload : exactJson('payload', payload)
}

export function contentBytes(content: Content): Uint8Array {
  return typeof content === 'string' ? encoder.encode(content) : content
}

/** The bytes of a shared value. `what` names it in the error if it is refused: `HEARSAY_CONFIG`. */
export function valueBytes(what: string, value: StateValue): Uint8Array {
  // The `slice` of a Buffer makes no copy.
  if (value instanceof Uint8Array) return new Uint8Array(value)
  return encoder.encode(typeof value === 'string' ? value : exactJson(what, value))
}

/** The text of UTF-8 bytes; empty if they are not UTF-8. */
export function payloadText(payload: Uint8Array): string {
  try {
    // Without that byte, only an invalid sequence results in the replacement character.
    if (payload.length <= LENIENT_BYTES_MAX && !payload.includes(REPLACEMENT.firstByte)) {
      const text = lenientDecoder.decode(payload)
      return text.includes(REPLACEMENT.character) ? '' : text
    }
    return decoder.decode(payload)
  } catch {
    return ''
  }
}

/** The text whose UTF-8 is exactly these bytes. Undefined if they are binary, or may be. */
export function exactText(bytes: Uint8Array): string | undefined {
  if (bytes[0] === BOM_BYTES[0]) return undefined
  for (let at = Math.min(bytes.length, SNIFFED_BYTES) - 1; at >= 0; at--)
    if ((bytes[at] as number) < TAB) return undefined
  const text = lenientDecoder.decode(bytes)
  return text.includes(REPLACEMENT.character) ? undefined : text
}

/** The text of a name. It keeps a byte order mark at the start, since that is a part of the name. */
export function nameText(bytes: Uint8Array): string {
  const hasMark = BOM_BYTES.every((byte, at) => bytes[at] === byte)
  return hasMark ? `\uFEFF${payloadText(bytes)}` : payloadText(bytes)
}

/** `ltime-name`. */
export function eventIdText({ ltime, name }: EventId): string {
  return `${ltime}-${name}`
}

/** Parses the text of `eventIdText`. Throws `HEARSAY_CONFIG` if it is invalid. */
export function parseEventId(text: string): EventId {
  if (typeof text !== 'string') throw notAnId(text)
  checkText('id', text)
  const dash = text.indexOf('-')
  const ltime = text.slice(0, dash)
  if (dash < 1 || ltime.length > LTIME_DIGITS_MAX || !/^\d+$/.test(ltime)) {
    throw notAnId(text)
  }
  return { ltime: BigInt(ltime), name: text.slice(dash + 1) }
}

function notAnId(value: unknown): HearsayError {
  return configError(
    `an event's id looks like 42-deploy, as broadcast() returned it; got ${show(value)}`,
  )
}
