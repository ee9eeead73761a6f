// Checks strings, and builds the errors about invalid arguments. `import 'hearsay'` loads
// this file before it creates a node, so it imports little.

import { excerpt } from '../../core/base/passwords.ts'
import { HearsayError } from '../../core/index.ts'
import { visible } from './visible.ts'

/** Far above any URL or query that serves as a key. A waiting call keeps its name, and hashing it blocks the process. */
const TEXT_LENGTH_MAX = 1_048_576

/** Checks a string that other nodes receive. Half of a surrogate pair cannot be encoded in UTF-8. */
export function checkUnicode(what: string, value: unknown): void {
  checkString(what, value)
  if (!/\p{Cs}/u.test(String(value))) return
  throw configError(
    `${what}: the text is not valid Unicode: it has half of a surrogate pair; split strings by code points`,
  )
}

/** Checks a name or key of any form. This is enough for reads, which never find an invalid name. */
export function checkText(what: string, value: unknown): void {
  checkString(what, value)
  if (value.length <= TEXT_LENGTH_MAX) return
  throw configError(
    `${what}: at most ${TEXT_LENGTH_MAX} characters expected, got ${value.length}; use an id or a hash in its place`,
  )
}

function checkString(what: string, value: unknown): asserts value is string {
  if (typeof value !== 'string') throw configError(`${what}: a string expected, got ${show(value)}`)
}

/** True for objects that can hold options: not null, an array or a function. */
export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Builds a `HEARSAY_CONFIG` error. `problems` lists each problem if there are several. It may quote fields that a client has named. */
export function configError(
  problem: string,
  problems: readonly string[] = [problem],
  details?: { readonly cause: unknown; readonly reason?: string },
): HearsayError {
  const shown = (text: string) => visible(text, Number.POSITIVE_INFINITY)
  return new HearsayError('HEARSAY_CONFIG', shown(problem), {
    ...details,
    problems: problems.map(shown),
  })
}

/** Formats a value for an error message, in at most 58 characters. */
export function show(value: unknown): string {
  return excerpt(textOf(value))
}

/**
 * Some objects cannot be converted to text: those without a prototype, or whose `toString` throws.
 */
function textOf(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(excerpt(value))
  if (Array.isArray(value)) return `a list of ${value.length}`
  if (typeof value === 'function') return 'a function'
  try {
    return String(value)
  } catch {
    return `an ${typeof value}`
  }
}

/** Throws `HEARSAY_CONFIG` unless the node has the method that its user needs. */
export function checkNode(node: object, method: string): void {
  if (typeof Object(node)[method] === 'function') return
  throw configError(`node: the result of await createNode() expected, got ${show(node)}`)
}
