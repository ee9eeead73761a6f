// Carries the error of a request from the member that answers to the one that asked.

import { HearsayError, type Millis } from '../../core/index.ts'
import { payloadText } from '../base/payload.ts'
import { messageOf } from '../base/thrown.ts'
import { notTaken } from '../links/errors.ts'
import { type Envelope, KIND } from './envelope.ts'

/** The most text of an error, and of its code, that is sent back. */
const FAILURE_LENGTH_MAX = 1000

export interface Failure {
  readonly message: string
  readonly code?: string | number | undefined
  /** The request did not fit its type, so the handler did not run. */
  readonly invalid?: boolean
  /** The handler is overloaded, and did not run. The request had waited for this time. */
  readonly refusedAfterMs?: Millis | undefined
}

export function failureOf(error: unknown): Failure {
  const text = messageOf(error, 'its handler threw a value that is no error')
  const message = text.slice(0, FAILURE_LENGTH_MAX)
  try {
    return { message, code: sendableCode((error as Failure | undefined)?.code) }
  } catch {
    // The code may be a getter that throws.
    return { message }
  }
}

export const failureText = (error: unknown): string => failureOf(error).message

function sendableCode(code: unknown): Failure['code'] {
  if (typeof code === 'string') return code.slice(0, FAILURE_LENGTH_MAX)
  return typeof code === 'number' && Number.isFinite(code) ? code : undefined
}

/** The error for the caller. Its `cause` stands for the error that the handler threw. */
export function remoteError(failure: Failure, from: string): HearsayError {
  const { message, code, invalid, refusedAfterMs } = failure
  // It takes the place of a timeout, and callers handle it as one.
  if (refusedAfterMs !== undefined)
    return new HearsayError('HEARSAY_TIMEOUT', `${from}: ${message}`, { reason: 'overloaded' })
  if (invalid) return notTaken('invalid', from, message)
  const cause = Object.assign(new Error(message), code === undefined ? {} : { code })
  return notTaken('failed', from, message, cause)
}

export function readFailure({ kind, payload }: Envelope): Failure {
  const text = payloadText(payload)
  if (kind === KIND.failure) return { message: text }
  try {
    const { message, code, invalid, refusedAfterMs } = JSON.parse(text)
    return {
      message: String(message),
      code: sendableCode(code),
      invalid: invalid === true,
      refusedAfterMs: typeof refusedAfterMs === 'number' ? refusedAfterMs : undefined,
    }
  } catch {
    return { message: text }
  }
}
