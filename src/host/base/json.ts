// Writes shared values as JSON, and refuses values that JSON would change silently. NaN would come
// back as null, a function or the message of an Error would be missing, and a Map would be empty.
// The refusal names the place and the remedy. Properties that are undefined are left out, as usual. -0 becomes 0, which
// compares equal. Objects with a `toJSON` decide their form themselves.

import type { HearsayError } from '../../core/index.ts'
import { configError } from './texts.ts'
import { isError, messageOf } from './thrown.ts'
import { visible } from './visible.ts'

export const PROBLEM_LENGTH_MAX = 200
/** The stack ends only beyond this nesting. */
const DEEP_LEVELS = 1000
export const LOST_MESSAGE =
  'JSON leaves out the message of an Error; send { message: error.message, code: error.code } in its place'

/** A value as JSON. Throws `HEARSAY_CONFIG` if it would be read as something else. */
export function exactJson(what: string, value: unknown): string {
  let json: string | undefined
  let loss: string | undefined
  try {
    json = JSON.stringify(value)
    loss = lossIn(value)
  } catch (cause) {
    if (isTooDeep(cause, value)) {
      const help = 'flatten it, for example into a list of items with the ids of their parents'
      throw refusal(
        `${what}: it is nested too deeply, more than ${DEEP_LEVELS} levels; ${help}`,
        cause,
      )
    }
    const message = messageOf(cause)
    const [reason = ''] = message.split('\n')
    // V8 quotes the fields of a circle as they are.
    const shown = reason.includes('circular') ? new TypeError(visible(message, 1000)) : cause
    const help = 'convert bigints to strings, and remove circular references'
    throw refusal(`${what}: it cannot be written as JSON: ${reason}; ${help}`, shown)
  }
  if (loss !== undefined) throw refusal(what + loss)
  if (json === undefined) throw refusal(`${what}: it has no JSON representation`)
  return json
}

/** Whether the stack has overflowed because of the nesting. Runtimes differ in their messages, and in the depth. */
function isTooDeep(error: unknown, value: unknown): boolean {
  if (!isError(error) || error.name !== 'RangeError') return false
  let level = new Set([value])
  for (let depth = 0; depth <= DEEP_LEVELS && level.size > 0; depth++) {
    const parts = [...level].flatMap((one) => Object.values(one as object))
    level = new Set(parts.filter((part) => typeof part === 'object' && part !== null))
  }
  return level.size > 0
}

function refusal(text: string, cause?: unknown): HearsayError {
  const problem = text.slice(0, PROBLEM_LENGTH_MAX)
  return configError(problem, [problem], { cause })
}

/** Where and how JSON would change a value: `.load[2]: …`. Circular values are refused before. */
function lossIn(value: unknown): string | undefined {
  switch (typeof value) {
    case 'number':
      if (Number.isFinite(value)) return undefined
      return `: ${value} cannot be written as JSON; leave it out or use null`
    case 'undefined':
      return ': undefined cannot be written as JSON; leave it out or use null'
    case 'function':
    case 'symbol':
      return `: a ${typeof value} cannot be written as JSON; leave it out`
    case 'object':
      return value === null ? undefined : lossInObject(value)
    default:
      return undefined
  }
}

function lossInObject(value: object): string | undefined {
  if (Array.isArray(value)) return lossInList(value)
  if (ArrayBuffer.isView(value)) {
    return ': bytes cannot be written as JSON; encode them as base64, or use codecs.bytes()'
  }
  if ('toJSON' in value && typeof value.toJSON === 'function') {
    return lossInForm(value, value.toJSON(''))
  }
  return lossInParts(value)
}

function lossInParts(value: object): string | undefined {
  if (losesMessage(value)) return `: ${LOST_MESSAGE}`
  // Reads only the values, because names are needed only for an error.
  const parts: readonly unknown[] = Object.values(value)
  if (parts.length === 0 && !isPlain(value)) {
    const name: unknown = value.constructor?.name
    return `: a ${String(name)} would become an empty object; convert it to an array or a plain object`
  }
  for (let at = 0; at < parts.length; at++) {
    const loss = parts[at] === undefined ? undefined : lossIn(parts[at])
    if (loss === undefined) continue
    const key = Object.keys(value)[at] ?? ''
    // `toJSON` decides the form of the other properties, and is not lost itself.
    if (key !== 'toJSON') return (/^\w+$/.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`) + loss
  }
  return undefined
}

function lossInList(list: readonly unknown[]): string | undefined {
  for (let at = 0; at < list.length; at++) {
    const loss = lossIn(list[at])
    if (loss !== undefined) return `[${at}]${loss}`
  }
  return undefined
}

/** Checks the result of a `toJSON`. If the result has a `toJSON` too, that one is not called. */
function lossInForm(value: object, form: unknown): string | undefined {
  if (value instanceof Date && form === null) {
    return ': an invalid Date cannot be written as JSON; leave it out or use null'
  }
  if (typeof form !== 'object' || form === null) return lossIn(form)
  return Array.isArray(form) ? lossInList(form) : lossInParts(form)
}

/** Whether this is an error whose message is not among the fields that JSON writes. */
export function losesMessage(value: object): boolean {
  if (isPlain(value) || !isError(value)) return false
  return !Object.keys(value).includes('message') && messageOf(value) !== ''
}

/** An object without a class, of any realm. */
export function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === null || Object.getPrototypeOf(prototype) === null
}
