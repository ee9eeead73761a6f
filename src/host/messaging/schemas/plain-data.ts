// Compares and changes the values that go into a schema and come out of it. No function changes its argument.

import { isPlain } from '../../base/json.ts'

export type Fields = Readonly<Record<string, unknown>>
export type Path = readonly string[]

const COPY_DEPTH_MAX = 8

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && isPlain(value)

export function partOf(value: unknown, key: string): unknown {
  const has = typeof value === 'object' && value !== null && Object.hasOwn(value, key)
  return has ? (value as Fields)[key] : undefined
}

export const partAt = (value: unknown, path: Path): unknown => path.reduce(partOf, value)

/** Compares what can be seen of two values. A field that is undefined counts as missing. */
export function looksSame(one: unknown, other: unknown, outer: readonly unknown[] = []): boolean {
  if (isCopy(one, other, 0) || Object.is(one, other) || outer.includes(one)) return true
  if (typeof one === 'function') return typeof other === 'function'
  if (typeof one !== 'object' || typeof other !== 'object' || !one || !other) return false
  if (Array.isArray(one) !== Array.isArray(other)) return false
  const [form, otherForm] = [formOf(one), formOf(other)]
  if (typeof form !== 'object' || typeof otherForm !== 'object') return form === otherForm
  const inner = [...outer, one]
  return (
    Object.keys(form).every((key) => looksSame(partOf(form, key), partOf(otherForm, key), inner)) &&
    Object.keys(otherForm).every(
      (key) => Object.hasOwn(form, key) || partOf(otherForm, key) === undefined,
    )
  )
}

/** The usual case of equal lists and plain objects, decided without a copy. False if in doubt. */
function isCopy(one: unknown, other: unknown, depth: number): boolean {
  if (one === other) return true
  if (depth > COPY_DEPTH_MAX) return false
  if (Array.isArray(one) && Array.isArray(other)) {
    let isSame = one.length === other.length
    for (let at = 0; isSame && at < one.length; at++) isSame = isCopy(one[at], other[at], depth + 1)
    return isSame
  }
  if (!isFields(one) || !isFields(other) || 'toJSON' in one) return false
  let count = 0
  for (const key in one) {
    if (!(key in other) || !isCopy(one[key], other[key], depth + 1)) return false
    count++
  }
  for (const _ in other) count--
  return count === 0
}

function formOf(value: object): object | string {
  if (value instanceof Map || value instanceof Set) return [...value]
  return ('toJSON' in value && typeof value.toJSON === 'function' && value.toJSON('')) || value
}

/** A copy with the result of `partFor` at each of these paths. Their parents must exist. */
export function withParts(
  value: unknown,
  paths: readonly Path[],
  partFor: (path: Path) => unknown,
  depth = 0,
): unknown {
  const [first] = paths
  if (first === undefined) return value
  if (first.length === depth) return partFor(first)
  const parts = new Map(Object.entries(value as Fields))
  for (const [key, below] of Map.groupBy(paths, (path) => path[depth] ?? ''))
    parts.set(key, withParts(parts.get(key), below, partFor, depth + 1))
  return Array.isArray(value) ? [...parts.values()] : Object.fromEntries(parts)
}
