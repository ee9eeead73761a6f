// The headers of a message. They stand before its envelope, so a message without them costs nothing more.

import { concat, HearsayError } from '../../../core/index.ts'
import type { MessageHeaders } from '../../api/messages-api.ts'
import { payloadText } from '../../base/payload.ts'
import { configError, isObject, show } from '../../base/texts.ts'
import { HEADERS_BYTES_MAX, type Parcel } from '../../network/links/parcel.ts'
import { cutBytes } from '../../network/links/slab.ts'
import { type Envelope, encodeEnvelope, HEADERS_KIND } from './envelope.ts'

/** The kind, and the length of the headers. */
const PREFIX_BYTES = 3
export const NO_HEADERS: MessageHeaders = Object.freeze({})
const encoder = new TextEncoder()

/** Undefined if there are none. Throws if they are invalid or too large. */
export function encodeHeaders(headers: MessageHeaders | undefined): Uint8Array | undefined {
  return headersBytes(headersJson(headers))
}

/** The first step of that. Only headers that are far too large for a burst can fail in the second. */
export function headersJson(headers: MessageHeaders | undefined): string | undefined {
  if (headers === undefined) return undefined
  checkHeaders(headers)
  return Object.keys(headers).length === 0 ? undefined : JSON.stringify({ ...headers })
}

export function headersBytes(json: string | undefined): Uint8Array | undefined {
  if (json === undefined) return undefined
  const bytes = cutBytes(headersBytesMax(json))
  const length = writeHeaders(json, bytes, 0)
  if (length - PREFIX_BYTES <= HEADERS_BYTES_MAX) return bytes.subarray(0, length)
  const text = `headers: ${length - PREFIX_BYTES} bytes as JSON, but the limit is ${HEADERS_BYTES_MAX}; move data to the payload`
  throw new HearsayError('HEARSAY_TOO_LARGE', text)
}

export const headersBytesMax = (json: string): number => PREFIX_BYTES + 3 * json.length

/** Returns the number of bytes. */
export function writeHeaders(json: string, bytes: Uint8Array, at: number): number {
  const { written } = encoder.encodeInto(json, bytes.subarray(at + PREFIX_BYTES))
  bytes[at] = HEADERS_KIND
  bytes[at + 1] = written >>> 8
  bytes[at + 2] = written
  return PREFIX_BYTES + written
}

function checkHeaders(headers: unknown): asserts headers is MessageHeaders {
  if (!isObject(headers) || Symbol.iterator in headers) {
    throw configError(`headers: a plain object of strings expected, got ${show(headers)}`)
  }
  for (const key of Object.keys(headers)) {
    const value: unknown = (headers as MessageHeaders)[key]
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
