// Carries the error of a request from the member that answers to the one that asked.

import type { HearsayError } from '../../core/index.ts'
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
}

export function failureOf(error: unknown): Failure {
  try {
    const code: unknown = (error as Failure | undefined)?.code
    return { message: messageOf(error).slice(0, FAILURE_LENGTH_MAX), code: sendableCode(code) }
  } catch {
    // An application can throw anything, even a value that cannot become text.
    return { message: 'its handler threw a value that is no error' }
  }
}

export const failureText = (error: unknown): string => failureOf(error).message

function sendableCode(code: unknown): Failure['code'] {
  if (typeof code === 'string') return code.slice(0, FAILURE_LENGTH_MAX)
  return typeof code === 'number' && Number.isFinite(code) ? code : undefined
}

/** The error for the caller. Its `cause` stands for the error that the handler threw. */
export function remoteError({ kind, payload }: Envelope, from: string): HearsayError {
  const text = payloadText(payload)
  const { message, code, invalid }: Failure = kind === KIND.error ? parse(text) : { message: text }
  if (invalid) return notTaken('invalid', from, message)
  const cause = Object.assign(new Error(message), code === undefined ? {} : { code })
  return notTaken('failed', from, message, cause)
}

function parse(text: string): Failure {
  try {
    const { message, code, invalid } = JSON.parse(text)
    return { message: String(message), code: sendableCode(code), invalid: invalid === true }
  } catch {
    return { message: text }
  }
}
