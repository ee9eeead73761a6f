// Reads thrown values. Under Jest, the errors of Node's own modules come from another realm, where
// `instanceof Error` is false for them.

const ERROR_TAGS = ['[object Error]', '[object DOMException]']

/** Whether a value is an error, of any realm. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || ERROR_TAGS.includes(Object.prototype.toString.call(value))
}

/** Returns the message of any thrown value. */
export function messageOf(error: unknown): string {
  return String(isError(error) ? error.message : error)
}

/** Returns the code of any thrown value, such as ECONNREFUSED; empty if it has none. */
export function codeOf(error: unknown): string {
  return isError(error) && 'code' in error ? String(error.code) : ''
}
