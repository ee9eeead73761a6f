// Escapes bytes of applications that begin like a message of hearsay or Serf, so that the receiver
// does not take them for one. Sent only to members that announce hearsay.

import { concat } from '../base/bytes.ts'
import { OWN_TAG } from './own-messages.ts'
import { SERF_TAG } from './serf-messages.ts'

const RAW_TYPE = 14
const HEAD = Uint8Array.of(OWN_TAG, RAW_TYPE)

/** The bytes as they are, or with the escape prefix if they need it. */
export function escapeRaw(payload: Uint8Array): Uint8Array {
  const [first] = payload
  const isUnclear = first === undefined || first === OWN_TAG || first === SERF_TAG.event
  return isUnclear ? concat(HEAD, payload) : payload
}

/** The bytes behind the escape prefix; undefined if there is none. */
export function unescapeRaw(payload: Uint8Array): Uint8Array | undefined {
  const isEscaped = payload[0] === OWN_TAG && payload[1] === RAW_TYPE
  return isEscaped ? payload.slice(HEAD.length) : undefined
}
