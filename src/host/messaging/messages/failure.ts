// Carries the error of a request from the member that answers to the one that asked.

import { HearsayError, type Millis } from '../../../core/index.ts'
import { type ErrorSummary, sendableCode } from '../../base/failure.ts'
import { payloadText } from '../../base/payload.ts'
import { notTaken } from '../../network/links/errors.ts'
import { type Envelope, KIND } from './envelope.ts'

export interface Failure extends ErrorSummary {
  /** The request did not fit its type, so the handler did not run. */
  readonly invalid?: boolean
  /** The handler is overloaded, and did not run. The request had waited for this time. */
  readonly refusedAfterMs?: Millis | undefined
  /** Beside `refusedAfterMs`: the cause is no overload. The request has waited for its key or its turn until its time was nearly over. */
  readonly isUnserved?: boolean | undefined
}

/** The `reason` of a timeout if no handler has got the request, and none will. */
export const UNSERVED = 'unserved'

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
    const { message, code, invalid, refusedAfterMs, isUnserved } = JSON.parse(text)
    return {
      message: String(message),
      code: sendableCode(code),
      invalid: invalid === true,
      refusedAfterMs: typeof refusedAfterMs === 'number' ? refusedAfterMs : undefined,
      isUnserved: isUnserved === true,
    }
  } catch {
    return { message: text }
  }
}
