// Converts the fields that several routes share: payloads and tags.

import { HearsayError } from '../../core/index.ts'
import { textOf } from './bodies.ts'

/** Larger payloads are not written as JSON, which would block the event loop. */
export const JSON_PAYLOAD_BYTES_MAX = 1_048_576

export function payloadOf({
  payload,
  payloadBase64,
}: {
  readonly payload?: string | undefined
  readonly payloadBase64?: string | undefined
}): string | Uint8Array {
  if (payloadBase64 === undefined) return payload ?? ''
  if (payload === undefined) return Buffer.from(payloadBase64, 'base64')
  throw new HearsayError('HEARSAY_CONFIG', 'give payload or payloadBase64, not both')
}

/** Undefined if the payload is too large. */
export function payloadJson(payload: Uint8Array) {
  if (payload.length > JSON_PAYLOAD_BYTES_MAX) return undefined
  return { text: textOf(payload) ?? null, payloadBase64: Buffer.from(payload).toString('base64') }
}

/** A payload in a stream, which has only the size of a large one. */
export function payloadFields(payload: Uint8Array) {
  return {
    sizeBytes: payload.length,
    ...(payloadJson(payload) ?? { text: null, payloadBase64: null }),
  }
}

export function tagsOf(list = ''): Record<string, string> {
  return Object.fromEntries(
    list.split(',').flatMap((pair) => {
      const at = pair.indexOf('=')
      return at < 1 ? [] : [[pair.slice(0, at), pair.slice(at + 1)]]
    }),
  )
}
