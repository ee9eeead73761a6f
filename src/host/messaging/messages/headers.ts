// The headers of a message. They stand before its envelope, so a message without them costs nothing more.

import { concat, HearsayError } from '../../../core/index.ts'
import type { MessageHeaders } from '../../api/messages-api.ts'
import { payloadBytes, payloadText } from '../../base/payload.ts'
import { configError, isObject, show } from '../../base/texts.ts'
import { HEADERS_BYTES_MAX, type Parcel } from '../../network/links/parcel.ts'
import { type Envelope, encodeEnvelope, HEADERS_KIND } from './envelope.ts'

/** The kind, and the length of the headers. */
const PREFIX_BYTES = 3
const NO_HEADERS: MessageHeaders = Object.freeze({})

/** Undefined if there are none. Throws if they are invalid or too large. */
export function encodeHeaders(headers: MessageHeaders | undefined): Uint8Array | undefined {
  if (headers === undefined) return undefined
  checkHeaders(headers)
  if (Object.keys(headers).length === 0) return undefined
  const json = payloadBytes({ ...headers })
  if (json.length > HEADERS_BYTES_MAX) {
    const text = `headers: ${json.length} bytes as JSON, but the limit is ${HEADERS_BYTES_MAX}; move data to the payload`
    throw new HearsayError('HEARSAY_TOO_LARGE', text)
  }
  return concat(Uint8Array.of(HEADERS_KIND, json.length >>> 8, json.length), json)
}

function checkHeaders(headers: unknown): asserts headers is MessageHeaders {
  if (!isObject(headers) || Symbol.iterator in headers) {
    throw configError(`headers: a plain object of strings expected, got ${show(headers)}`)
  }
  for (const [key, value] of Object.entries(headers)) {
    if (value === undefined || typeof value === 'string') continue
    throw configError(`headers.${key}: a string expected, got ${show(value)}`)
  }
}

/** An envelope behind its encoded headers. `roomBytes` stay free in front. */
export function encodeMessage(
  envelope: Envelope,
  headers: Uint8Array | undefined,
  roomBytes: number,
): Parcel {
  const parcel = encodeEnvelope(envelope, roomBytes + (headers?.length ?? 0))
  if (headers !== undefined) parcel.head.set(headers, roomBytes)
  return parcel
}

export function withHeaders(headers: Uint8Array | undefined, message: Parcel): Parcel {
  if (headers === undefined) return message
  return { head: concat(headers, message.head), body: message.body }
}

function hasHeaders(bytes: Uint8Array, from = 0): boolean {
  return bytes[from] === HEADERS_KIND
}

export function withoutHeaders(bytes: Uint8Array): Uint8Array {
  return hasHeaders(bytes) ? bytes.subarray(endOfHeaders(bytes, 0)) : bytes
}

/** Undefined if they are malformed. They are frozen, because all listeners share them. */
export function decodeHeaders(bytes: Uint8Array, from = 0): MessageHeaders | undefined {
  if (!hasHeaders(bytes, from)) return NO_HEADERS
  try {
    const json = payloadText(bytes.subarray(from + PREFIX_BYTES, endOfHeaders(bytes, from)))
    const headers: unknown = JSON.parse(json)
    checkHeaders(headers)
    return Object.freeze(headers)
  } catch {
    return undefined
  }
}

/** Where the envelope begins. */
export function endOfHeaders(bytes: Uint8Array, from: number): number {
  if (!hasHeaders(bytes, from)) return from
  return from + PREFIX_BYTES + (bytes[from + 1] ?? 0) * 256 + (bytes[from + 2] ?? 0)
}
