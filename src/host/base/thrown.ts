// Reads thrown values. Under Jest, the errors of Node's own modules come from another realm, where
// `instanceof Error` is false for them.

/** The messages of the `AggregateError` of a failed connection, and of `Promise.any`. Only its errors say what failed. */
const WITHOUT_REASON = ['', 'All promises were rejected']
/** The most errors of an `AggregateError` in a message, and the most levels of them. */
const REASONS_MAX = 5
const DEPTH_MAX = 3

/** Whether a value is an error, of any realm. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value)
}

/** Returns the message of any thrown value, also of a plain `{ message }` and of an `AggregateError`. It never throws. */
export function messageOf(error: unknown, fallback = 'a value that is no error'): string {
  try {
    return fullMessage(error, DEPTH_MAX)
  } catch {
    // An application can throw anything, even a value that cannot become text.
    return fallback
  }
}

/** The same with the name of an error in front, as in `TypeError: …`. */
export function namedMessageOf(error: unknown): string {
  const message = messageOf(error)
  return isError(error) ? [error.name, message].filter(Boolean).join(': ') : message
}

function fullMessage(error: unknown, depth: number): string {
  const own = ownMessage(error)
  const errors: unknown = WITHOUT_REASON.includes(own) && Object(error).errors
  if (!Array.isArray(errors) || depth === 0) return own
  const reasons = errors.slice(0, REASONS_MAX).map((one) => fullMessage(one, depth - 1))
  const more = errors.length > REASONS_MAX ? [`and ${errors.length - REASONS_MAX} more`] : []
  return [own, [...new Set(reasons), ...more].join('; ')].filter(Boolean).join(': ')
}

/** An object with its own `toString` chooses its text. */
function ownMessage(error: unknown): string {
  if (isError(error)) return String(error.message)
  const { message, toString: toText } = Object(error)
  if (typeof message !== 'string') return String(error)
  const text = typeof toText === 'function' ? String(error) : undefined
  return text === undefined || text === Object.prototype.toString.call(error) ? message : text
}

/** Returns the code of any thrown value, such as ECONNREFUSED; empty if it has none. */
export function codeOf(error: unknown): string {
  return isError(error) && 'code' in error ? String(error.code) : ''
}
