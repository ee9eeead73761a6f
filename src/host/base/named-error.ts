// Puts the name of a call in front of its error. Errors arise in links and queues, which serve many
// calls, and their stack shows no caller.

import { HearsayError } from '../../core/index.ts'
import type { Waiting } from '../api/waiting-api.ts'

/** These errors name the wrong argument themselves. */
const OF_ARGUMENTS = ['HEARSAY_CONFIG', 'HEARSAY_TOO_LARGE']
/** One error can end 100,000 calls of the same name, and a copy for each would block the process. */
const lastCopies = new WeakMap<Error, HearsayError>()

/** A copy that begins like `request price: `. Errors of the application, such as the reason of a signal, stay the same objects. */
export function namedError<T>(error: T, call: string, name: string, waiting?: Waiting): T | Error {
  if (!(error instanceof HearsayError) || error === waiting?.signal?.reason) return error
  const { cause, code, message, problems, reason } = error
  const start = `${call} ${name}: `
  if (OF_ARGUMENTS.includes(code) || message.startsWith(start)) return error
  const text = start + (message.startsWith(`${call}: `) ? message.slice(call.length + 2) : message)
  const last = lastCopies.get(error)
  const details = { cause, problems, ...(reason && { reason }) }
  const copy = last?.message === text ? last : new HearsayError(code, text, details)
  lastCopies.set(error, copy)
  return copy
}
