// Reads the body and query of a request within limits: size as bytes arrive, depth before parsing,
// shape by the schema of the route. A value to store stays unchanged, after a check that it is
// of its media type.

import { isUtf8 } from 'node:buffer'
import * as v from 'valibot'
import { VALUE_BYTES_MAX } from '../../core/wire/state-limits.ts'
import { boundedBytes } from '../bounded-read.ts'
import { type Refusal, refuse } from './guard.ts'
import type { Route } from './route.ts'

const BODY_BYTES_MAX = 65_536
/** More than a value may have, so that a slightly larger one gets an error that names its size. */
const VALUE_READ_BYTES_MAX = 98_304
const DEPTH_MAX = 32
const OBJECT_EXPECTED = 'a JSON object, in braces, expected'

export type Reading<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly refusal: Refusal }

/** Reads a JSON body. An empty one counts as `{}`. */
export async function readBody<T>(
  request: Request,
  schema: v.GenericSchema<unknown, T>,
): Promise<Reading<T>> {
  const bytes = await boundedBytes(request.body, BODY_BYTES_MAX)
  if (bytes === undefined) return no(tooLarge('a body', BODY_BYTES_MAX))
  const text = textOf(bytes)
  if (text === undefined) return no(refuse(400, 'bad-json', 'the body is not UTF-8'))
  const json = parsed(text.trim() === '' ? '{}' : text)
  if (!json.ok) return json
  // An object schema would accept a list as an object without fields.
  if (Array.isArray(json.value)) return no(refuse(400, 'bad-request', OBJECT_EXPECTED))
  return checked(schema, json.value)
}

/** Refuses a body at a route that takes none, since the caller expects it to have an effect. */
export async function readNoBody(request: Request): Promise<Reading<unknown>> {
  return await readBody(request, v.strictObject({}, 'this route takes no body; leave it out'))
}

/** Reads a query. Refuses unknown and repeated parameters, which would be ignored otherwise. */
export function readQuery(
  schema: Route['query'],
  query: Readonly<Record<string, readonly string[] | undefined>>,
): Reading<unknown> {
  const known = Object.keys(schema.entries)
  const unknown = Object.keys(query).find((name) => !known.includes(name))
  if (unknown !== undefined) {
    const help =
      known.length === 0 ? 'this route takes no parameters' : `it takes ${known.join(', ')}`
    const name = JSON.stringify(unknown.slice(0, 60))
    return no(refuse(400, 'bad-request', `unknown parameter ${name}; ${help}`))
  }
  const [twice] = Object.entries(query).find(([, values = []]) => values.length > 1) ?? []
  if (twice !== undefined) {
    return no(refuse(400, 'bad-request', `${twice} is given more than once; give it once`))
  }
  const single = Object.entries(query).map(([name, values]) => [name, values?.[0]])
  return checked<unknown>(schema, Object.fromEntries(single))
}

/** Reads the bytes of a value; they must be JSON or text if the media type says so. */
export async function readValue(request: Request): Promise<Reading<Uint8Array>> {
  const bytes = await boundedBytes(request.body, VALUE_READ_BYTES_MAX)
  if (bytes === undefined) return no(tooLarge('a value', VALUE_BYTES_MAX))
  const type = request.headers.get('content-type') ?? 'application/octet-stream'
  if (/^application\/octet-stream/i.test(type)) return { ok: true, value: bytes }
  const text = textOf(bytes)
  if (text === undefined) {
    const help = 'send Content-Type: application/octet-stream'
    return no(refuse(400, 'bad-request', `the body is not UTF-8; ${help}`))
  }
  if (/^text\/plain/i.test(type)) return { ok: true, value: bytes }
  const json = parsed(text)
  return json.ok ? { ok: true, value: bytes } : json
}

/** Decodes UTF-8 and keeps a byte order mark; undefined if the bytes are not UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  return isUtf8(bytes) ? Buffer.from(bytes).toString('utf8') : undefined
}

function parsed(text: string): Reading<unknown> {
  if (depthOf(text) > DEPTH_MAX) {
    return no(refuse(400, 'bad-json', `JSON nested deeper than ${DEPTH_MAX} levels`))
  }
  try {
    return { ok: true, value: JSON.parse(text) }
  } catch {
    return no(refuse(400, 'bad-json', 'the body is not JSON'))
  }
}

function tooLarge(what: string, bytesMax: number): Refusal {
  return refuse(413, 'body-too-large', `${what} is larger than ${bytesMax} bytes`)
}

/** Checks a value by a schema; the refusal names the path of the first problem. */
export function checked<T>(schema: v.GenericSchema<unknown, T>, value: unknown): Reading<T> {
  const result = v.safeParse(schema, value)
  if (result.success) return { ok: true, value: result.output }
  const [issue] = result.issues
  const path = v.getDotPath(issue)
  const problem = path === null ? textOfIssue(issue) : `${path}: ${textOfIssue(issue)}`
  return no(refuse(400, 'bad-request', problem.slice(0, 300)))
}

/** Replaces the standard messages of the schema library with plainer ones. */
function textOfIssue({ kind, message, expected, received }: v.BaseIssue<unknown>): string {
  if (kind !== 'schema' || !message.startsWith('Invalid')) return message
  if (message.startsWith('Invalid key')) {
    return received === 'undefined' ? 'it is missing' : 'unknown field'
  }
  if (expected === 'Object') return OBJECT_EXPECTED
  return `a ${expected ?? 'value'} expected, got ${received}`
}

/** The deepest nesting of brackets outside strings. */
function depthOf(text: string): number {
  let depth = 0
  let deepest = 0
  let isString = false
  for (let at = 0; at < text.length; at++) {
    const character = text[at]
    if (isString) {
      if (character === '\\') at++
      else if (character === '"') isString = false
    } else if (character === '"') isString = true
    else if (character === '{' || character === '[') deepest = Math.max(deepest, ++depth)
    else if (character === '}' || character === ']') depth--
  }
  return deepest
}

function no<T>(refusal: Refusal): Reading<T> {
  return { ok: false, refusal }
}
