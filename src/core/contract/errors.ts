// The error class of the library: a stable code, a message with the next step, and a cause.

import { withoutPasswords } from '../base/passwords.ts'
import type { errorTable } from './error-table.ts'

/** Stable codes; the message may change, the code never does. */
export type HearsayErrorCode = keyof typeof errorTable

/** The details of an error besides its code and message. */
export interface HearsayErrorDetails {
  readonly cause?: unknown
  /** A narrower reason within the code, e.g. `version` or `refused` for a failed join. */
  readonly reason?: string
  /** One entry for each problem, for errors that collect several. */
  readonly problems?: readonly string[]
}

/** Marks the errors of every copy of this file. Jest loads two: for `import` and for `require`. */
const BRAND = Symbol.for('hearsay.error')

/** The error of a call that fails: a stable `code`, a message with the next step, and a `cause`. */
export class HearsayError extends Error {
  /** Identifies the error; never changes. */
  readonly code: HearsayErrorCode
  /** A narrower reason within the code, if there is one. */
  readonly reason: string | undefined
  /** One entry for each problem, where an error has several. */
  readonly problems: readonly string[]

  static {
    Object.defineProperty(HearsayError.prototype, BRAND, { value: true })
    Object.defineProperty(HearsayError, Symbol.hasInstance, { value: hasInstance })
  }

  constructor(code: HearsayErrorCode, message: string, details: HearsayErrorDetails = {}) {
    super(
      withoutPasswords(message),
      details.cause === undefined ? undefined : { cause: details.cause },
    )
    this.name = 'HearsayError'
    this.code = code
    this.reason = details.reason
    this.problems = details.problems?.map(withoutPasswords) ?? []
  }
}

/** Subclasses inherit this function, and keep the usual rule. */
function hasInstance(this: unknown, value: unknown): boolean {
  if (this === HearsayError) return BRAND in Object(value)
  return Function.prototype[Symbol.hasInstance].call(this, value)
}
