// Reduces a thrown value to a message and a code of bounded length, for a log line or another member.

import { HearsayError } from '../../core/index.ts'
import { messageOf } from './thrown.ts'

/** The most text of an error, and of its code, that is kept. */
const FAILURE_LENGTH_MAX = 1000

export interface ErrorSummary {
  readonly message: string
  readonly code?: string | number | undefined
}

export function failureOf(error: unknown): ErrorSummary {
  const text = messageOf(error, 'its handler threw a value that is no error')
  const message = text.slice(0, FAILURE_LENGTH_MAX)
  try {
    return { message, code: sendableCode((error as ErrorSummary | undefined)?.code) }
  } catch {
    // The code may be a getter that throws.
    return { message }
  }
}

export const failureText = (error: unknown): string => failureOf(error).message

export function sendableCode(code: unknown): ErrorSummary['code'] {
  if (typeof code === 'string') return code.slice(0, FAILURE_LENGTH_MAX)
  return typeof code === 'number' && Number.isFinite(code) ? code : undefined
}

/** Says for a log why a value cannot be read. Schemas and codecs quote values, so it leaves their messages out. */
export function unreadableText(error: unknown): string {
  if (!(error instanceof HearsayError) || error.problems.length === 0)
    return `the codec threw ${failureText(Object(error).name ?? typeof error)}`
  return `refused: ${error.problems.map((problem) => problem.split(': ')[0]).join(', ')}`
}
