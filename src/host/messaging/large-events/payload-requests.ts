// The requests with which members exchange the payloads of large events and messages. Each carries
// ids, one after the other.

import type { Clock } from '../../base/clock.ts'
import { payloadBytes, payloadText } from '../../base/payload.ts'
import { MESSAGE_LIMITS } from '../../network/links/limits.ts'

/** These two ask for one payload, or a referral. The name of the member that referred the caller follows the id. */
export const FETCH_EVENT = 'hearsay:event-payload'
export const FETCH_MESSAGE = 'hearsay:message-payload'
/** Asks a member to fetch the payload of a message that will follow. */
export const PREFETCH = 'hearsay:prefetch'
/** Asks for the payload of one event, and accepts no referral. */
export const FETCH = 'hearsay:payload'
/** Asks which of some payloads a member holds. The answer has their ids. */
export const HOLDS = 'hearsay:holds'
/** Asks a member to fetch payloads from this leaving node. The answer says whether that member stays. */
export const KEEP = 'hearsay:keep'
export const ID_LENGTH = 16

export function encodeIds(ids: readonly string[]): Uint8Array {
  return payloadBytes(ids.join(''))
}

export function decodeIds(text: string): readonly string[] {
  const length = Math.floor(text.length / ID_LENGTH)
  return Array.from({ length }, (_, at) => text.slice(at * ID_LENGTH, (at + 1) * ID_LENGTH))
}

/** Returns a function that makes ids. They start at random, so that no other member uses the same ones. */
export function idSource(clock: Clock): () => string {
  let last = Math.floor(clock.seed() / 2)
  return () => (++last).toString(16).padStart(ID_LENGTH, '0')
}

/** A referral begins with the id. No payload does, since it was made before its random id. */
export function encodeReferral(id: string, relays: readonly string[]): Uint8Array {
  return payloadBytes(id + JSON.stringify(relays))
}

/** The names in a referral, and none if it is invalid. Undefined if the answer is the payload. */
export function decodeReferral(id: string, answer: Uint8Array): readonly string[] | undefined {
  if (String.fromCharCode(...answer.subarray(0, ID_LENGTH)) !== id) return undefined
  try {
    const names: unknown[] = JSON.parse(payloadText(answer.subarray(ID_LENGTH)))
    return names.slice(0, MESSAGE_LIMITS.payloadCopies).filter((name) => typeof name === 'string')
  } catch {
    return []
  }
}
