// The errors of messages that a member did not take, or that are too large to send.

import { type CloseReason, HearsayError } from '../../../core/index.ts'
import { FAMILY_ADVICE } from '../../base/address-families.ts'
import { PAYLOAD_BYTES_MAX, type Parcel } from './parcel.ts'

/** Stable reasons, as `reason` of the error. */
export type NotTakenReason =
  | 'no-listener'
  | 'gone'
  | 'release'
  | 'unreachable'
  | 'restarted'
  | 'failed'
  | 'invalid'
  | 'expired'

const unreachableText = (name: string, detail: string, advice: string) =>
  `${name} could not be reached over TCP (${detail}); unless it has just ended, ${advice}`

const TEXT: Readonly<Record<NotTakenReason, (name: string, detail: string) => string>> = {
  'no-listener': (name) => `${name} has no listener for this message; register one there first`,
  gone: (name, detail) => `${name} ${detail}; it may have received the last messages`,
  release: (name) =>
    `${name} runs another program, which takes no such messages; send them only to members that run hearsay`,
  unreachable: (name, detail) => unreachableText(name, detail, 'check the firewall for its port'),
  restarted: (name) =>
    `${name} restarted or gave up the connection, and may have received the message; send it again if needed`,
  invalid: (name, detail) =>
    `${name} refused the message as invalid (${detail || 'see its log'}); compare the types on both members`,
  expired: (name) => `${name} received the request after its deadline; raise timeoutMs`,
  failed: (name, detail) => `${name} failed to answer: ${detail}`,
}

/** The `reason` of an error of the library, or else its `code`. */
export function reasonOf(error: unknown): string | undefined {
  return error instanceof HearsayError ? (error.reason ?? error.code) : undefined
}

/** Whether the member has no listener for a message, or runs another program. */
export function isUnsupported(error: unknown): boolean {
  return reasonOf(error) === 'no-listener' || reasonOf(error) === 'release'
}

export function notTaken(
  reason: NotTakenReason,
  name: string,
  detail = '',
  cause?: Error,
): HearsayError {
  return new HearsayError('HEARSAY_NOT_TAKEN', TEXT[reason](name, detail), { reason, cause })
}

/** The reason `unreachable` for a member whose address has another family than ours. */
export function acrossFamilies(name: string, detail = ''): HearsayError {
  const text = unreachableText(name, detail, `note that ${FAMILY_ADVICE}`)
  return new HearsayError('HEARSAY_NOT_TAKEN', text, { reason: 'unreachable' })
}

/** Why a stream has closed, as the detail of an error. */
export const REASON_TEXT: Readonly<Record<CloseReason, string>> = {
  end: 'it closed the connection',
  refused: 'connection refused',
  unreachable: 'no route',
  timeout: 'no answer',
  reset: 'the connection was reset',
  limit: 'too many open connections',
}

export const UNEXPECTED_TEXT =
  'its answer was not the expected one: does another process use its address?'

/** The error for a message beyond the limit; otherwise undefined. */
export function tooLarge(call: 'send' | 'publish', { body }: Parcel): HearsayError | undefined {
  if (body.length <= PAYLOAD_BYTES_MAX) return undefined
  const text = `${call}: ${body.length} bytes, but a message has at most ${PAYLOAD_BYTES_MAX}`
  return new HearsayError('HEARSAY_TOO_LARGE', `${text}; send a reference to it instead`)
}
