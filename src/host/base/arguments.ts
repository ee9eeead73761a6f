// Checks the arguments of applications before they reach the core, where a wrong type would be an
// internal error. The errors name the argument and its value.

import { KEY_TTL_MS_MAX } from '../../core/base/limits.ts'
import { HEARSAY_TAG } from '../../core/index.ts'
import type { MemberStatus, NodeEventKind } from '../api/event-api.ts'
import { trimList } from './lists.ts'
import { isSignal } from './signals.ts'
import { checkText, checkUnicode, configError, isObject, show } from './texts.ts'

export { checkText, checkUnicode, configError, isObject, show }

/** The longest timeout of a call: a day. */
const WAIT_MS_MAX = 86_400_000
const NAME_LENGTH_MAX = 255
const MAP_NAME_BYTES_MAX = 128
const encoder = new TextEncoder()

/** Records instead of lists, so that the compiler reports a missing kind or status. */
const KINDS: Readonly<Record<NodeEventKind, true>> = {
  'member-join': true,
  'member-update': true,
  'member-suspect': true,
  'member-refuted': true,
  'member-failed': true,
  'member-leave': true,
  'member-forget': true,
  user: true,
  'clock-skew': true,
  'state-silent': true,
  evicted: true,
  resync: true,
  'owners-change': true,
  gap: true,
}
const STATUSES: Readonly<Record<MemberStatus, true>> = {
  alive: true,
  suspect: true,
  failed: true,
  left: true,
}
const FILTERS: readonly string[] = ['status', 'tags', 'name']

/** Checks for a string of 1 to `lengthMax` characters. */
export function checkName(what: string, value: unknown, lengthMax = NAME_LENGTH_MAX): void {
  if (typeof value === 'string' && value !== '' && value.length <= lengthMax) return
  throw configError(
    `${what}: a string of 1 to ${lengthMax} characters expected, got ${show(value)}`,
  )
}

/** Checks a key of replicated state, or a similar string. The core checks its length. */
export function checkKey(value: unknown, what = 'key'): void {
  if (typeof value !== 'string' || value === '') {
    throw configError(`${what}: a string of 1 to 256 bytes expected, got ${show(value)}`)
  }
  checkText(what, value)
  checkUnicode(what, value)
}

/** Copies bytes, so that the caller may change the original. */
export function copyBytes(what: string, value: unknown): Uint8Array {
  if (value instanceof Uint8Array) return Uint8Array.from(value)
  throw configError(`${what}: bytes (a Uint8Array) expected, got ${show(value)}`)
}

/** Reads tags into a map. The error names every invalid tag. */
export function readTags(value: unknown): ReadonlyMap<string, string> {
  if (!isObject(value)) throw configError(`tags: an object of strings expected, got ${show(value)}`)
  const entries = Object.entries(value)
  for (const [key] of entries) checkText('the name of a tag', key)
  const problems = entries.flatMap(([key, text]) => tagProblem(key, text) ?? [])
  if (problems.length > 0) throw configError(problems.join('; '), problems)
  return new Map(entries)
}

/** Returns the problem of an invalid tag. */
export function tagProblem(key: string, value: unknown): string | undefined {
  if (key === HEARSAY_TAG) return `tags.${key}: hearsay reserves this name; use another`
  if (typeof value !== 'string') return `tags.${key}: a string expected, got ${show(value)}`
  return undefined
}

/** Checks `signal` and `timeoutMs`. */
export function checkWaiting(waiting: unknown): void {
  const { signal, timeoutMs } = partsOf('options', waiting)
  if (timeoutMs !== undefined) checkMs('timeoutMs', timeoutMs)
  checkSignal(signal)
}

function checkSignal(signal: unknown): void {
  if (signal === undefined || isSignal(signal)) return
  throw configError(`signal: an AbortSignal expected, got ${show(signal)}`)
}

export function checkMs(what: string, value: unknown): void {
  if (typeof value === 'number' && value >= 0 && value <= WAIT_MS_MAX) return
  throw configError(`${what}: 0 to ${WAIT_MS_MAX} ms (a day) expected, got ${show(value)}`)
}

/** Checks a number of members; undefined if none is required. */
export function checkAtLeast(value: unknown): void {
  if (value === undefined || (typeof value === 'number' && Number.isInteger(value))) return
  throw configError(`atLeast: a whole number of members expected, got ${show(value)}`)
}

/** Reads one seed or a list of them into a new list. The resolver checks the addresses. */
export function readSeeds(value: unknown): readonly string[] {
  const seeds: readonly unknown[] = Array.isArray(value) ? value : [value]
  return trimList(seeds).map((seed) => {
    if (typeof seed !== 'string')
      throw configError(`seeds: host:port, or a list of them, expected, got ${show(seed)}`)
    checkText('seeds', seed)
    return seed
  })
}

/** Reads a boolean option; false by default. */
export function readFlag(what: string, options: unknown): boolean {
  const value = partsOf('options', options)[what]
  if (value === undefined || typeof value === 'boolean') return value ?? false
  throw configError(`${what}: true or false expected, got ${show(value)}`)
}

/** Checks for a function. */
export function checkFunction(what: string, value: unknown): void {
  if (typeof value !== 'function')
    throw configError(`${what}: a function expected, got ${show(value)}`)
}

export const isEventKind = (value: unknown): boolean => isKeyOf(KINDS, value)

/** Checks the kind of an event. A listener for a misspelled kind would never be called. */
export function checkKind(value: unknown): void {
  if (isEventKind(value)) return
  const kinds = Object.keys(KINDS).join(', ')
  const hint = "events of applications have the kind 'user'"
  throw configError(`kind: one of ${kinds} expected, got ${show(value)}; ${hint}`)
}

/** Checks the options of `events()`. */
export function checkEventOptions(options: unknown): void {
  const { kinds, signal } = partsOf('options', options)
  checkSignal(signal)
  if (kinds === undefined) return
  if (!Array.isArray(kinds))
    throw configError(`kinds: a list of kinds expected, got ${show(kinds)}`)
  for (const kind of trimList(kinds)) checkKind(kind)
}

/** Checks the options of a watch over state. */
export function checkWatchOptions(options: unknown): void {
  const { prefix, node, signal } = partsOf('options', options)
  if (prefix !== undefined) checkText('prefix', prefix)
  if (node !== undefined) checkText('node', node)
  checkSignal(signal)
}

/** Reads the time to live of a key; undefined for keys that do not expire. */
export function checkStateOptions(options: unknown): { readonly ttlMs: number | undefined } {
  const { ttlMs } = partsOf('options', options)
  if (ttlMs === undefined) return { ttlMs: undefined }
  if (typeof ttlMs === 'number' && ttlMs > 0 && ttlMs <= KEY_TTL_MS_MAX) return { ttlMs }
  throw configError(
    `ttlMs: more than 0, up to ${KEY_TTL_MS_MAX} ms (a year) expected, got ${show(ttlMs)}; leave it out to keep the key`,
  )
}

/** Checks the options of a write to replicated state. */
export function checkWriteOptions(options: unknown): void {
  const { acks, timeoutMs } = partsOf('options', options)
  if (timeoutMs !== undefined) checkMs('timeoutMs', timeoutMs)
  if (acks !== 'all') checkCount('acks', acks, "'majority' or 'all'")
}

/** Checks a number of members, or `majority`; undefined if none is required. */
export function checkCount(what: string, value: unknown, words = "'majority'"): void {
  if (value === undefined || value === 'majority') return
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 1) return
  throw configError(`${what}: 1 or more members, or ${words}, expected, got ${show(value)}`)
}

/** Checks for a list of strings. */
export function checkListOfTexts(what: string, value: unknown): void {
  if (!Array.isArray(value))
    throw configError(`${what}: a list of strings expected, got ${show(value)}`)
  for (const one of value) checkText(what, one)
}

/**
 * Checks the name of a shared value, which is a part of its keys: 1 to 128 bytes, none of them
 * zero.
 */
export function checkMapName(value: unknown): void {
  checkUnicode('name', value)
  const name = String(value)
  if (isMapName(name)) return
  throw configError(
    `name: 1 to ${MAP_NAME_BYTES_MAX} bytes without a NUL character expected, got ${show(name)}`,
  )
}

export function isMapName(name: string): boolean {
  const sizeBytes = encoder.encode(name).length
  return sizeBytes >= 1 && sizeBytes <= MAP_NAME_BYTES_MAX && !name.includes('\u0000')
}

/** Checks a number with `fits`; `expected` describes the valid ones. */
export function checkNumber(
  what: string,
  value: unknown,
  { fits, expected }: { readonly fits: (value: number) => boolean; readonly expected: string },
): void {
  if (typeof value === 'number' && fits(value)) return
  throw configError(`${what}: ${expected} expected, got ${show(value)}`)
}

const LEASE_MS_MIN = 1000
const LEASE_MS_MAX = 86_400_000

export function checkLease({ leaseMs }: { readonly leaseMs?: number | undefined }): void {
  if (leaseMs === undefined) return
  const fits = (ms: number) => ms >= LEASE_MS_MIN && ms <= LEASE_MS_MAX
  const expected = `${LEASE_MS_MIN} to ${LEASE_MS_MAX} ms (a day)`
  checkNumber('leaseMs', leaseMs, { fits, expected })
}

/** Checks a filter for members. A misspelled filter would otherwise match no member. */
export function checkFilter(filter: unknown): void {
  const { status = [], tags = {}, name, ...rest } = partsOf('filter', filter)
  const [unknown] = Object.keys(rest)
  if (unknown !== undefined) {
    throw configError(`filter.${unknown}: unknown filter; the filters are ${FILTERS.join(', ')}`)
  }
  for (const one of Array.isArray(status) ? trimList(status) : [status])
    checkWord('status', one, STATUSES)
  for (const [key, text] of Object.entries(partsOf('tags', tags))) {
    checkText('the name of a tag', key)
    checkText(`tags.${key}`, text)
  }
  if (typeof name === 'string') return checkText('name', name)
  if (name === undefined || name instanceof RegExp) return
  throw configError(`name: a string or a RegExp expected, got ${show(name)}`)
}

/** Checks a filter for the owners of keys. */
export function checkOwnerFilter(filter: unknown): void {
  const { handler, tags, ...rest } = partsOf('filter', filter)
  const [unknown] = Object.keys(rest)
  if (unknown !== undefined)
    throw configError(`filter.${unknown}: unknown filter; the filters here are handler and tags`)
  if (handler !== undefined) checkText('handler', handler)
  checkFilter({ tags })
}

/** Checks for one of the keys of a table. */
export function checkWord(what: string, value: unknown, table: object): void {
  if (isKeyOf(table, value)) return
  throw configError(`${what}: one of ${Object.keys(table).join(', ')} expected, got ${show(value)}`)
}

const isKeyOf = (table: object, value: unknown): boolean =>
  typeof value === 'string' && Object.hasOwn(table, value)

type Parts = Readonly<Record<string, unknown>>

/** Returns the object with its fields of unknown type. Rejects arrays and functions. */
function partsOf(what: string, value: unknown): Parts {
  if (isParts(value)) return value
  throw configError(`${what}: an object expected, got ${show(value)}`)
}

const isParts = (value: unknown): value is Parts => isObject(value)

/** The problems of the option `splitBrain`. */
export function splitBrainProblems(value: unknown): readonly string[] {
  if (value === undefined || value === 'allow') return []
  return [
    `splitBrain: 'allow' expected, got ${show(value)}; leave it out to keep one holder in a partition`,
  ]
}
