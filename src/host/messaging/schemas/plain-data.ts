// Compares and changes the values that go into a schema and come out of it. No function changes its argument.

import { isPlain } from '../../base/json.ts'

export type Fields = Readonly<Record<string, unknown>>
export type Path = readonly string[]

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && isPlain(value)

export function partOf(value: unknown, key: string): unknown {
  const has = typeof value === 'object' && value !== null && Object.hasOwn(value, key)
  return has ? (value as Fields)[key] : undefined
}

export const partAt = (value: unknown, path: Path): unknown => path.reduce(partOf, value)

/** Compares what can be seen of two values. A field that is undefined counts as missing. */
export function looksSame(one: unknown, other: unknown, outer: readonly unknown[] = []): boolean {
  if (one === other || Object.is(one, other) || outer.includes(one)) return true
  if (typeof one === 'function') return typeof other === 'function'
  if (typeof one !== 'object' || typeof other !== 'object' || !one || !other) return false
  if (Array.isArray(one) !== Array.isArray(other)) return false
  const [form, otherForm] = [formOf(one), formOf(other)]
  if (typeof form !== 'object' || typeof otherForm !== 'object') return form === otherForm
  if (hasSameParts(form, otherForm)) return true
  const inner = [...outer, one]
  return (
    Object.keys(form).every((key) => looksSame(partOf(form, key), partOf(otherForm, key), inner)) &&
    Object.keys(otherForm).every(
      (key) => Object.hasOwn(form, key) || partOf(otherForm, key) === undefined,
    )
  )
}

/** The usual case of flat objects, decided without a look-up for each field. */
function hasSameParts(one: object, other: object): boolean {
  const areSame = (list: readonly unknown[], others: readonly unknown[]) =>
    list.length === others.length && list.every((item, at) => item === others[at])
  return (
    areSame(Object.keys(one), Object.keys(other)) &&
    areSame(Object.values(one), Object.values(other))
  )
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
