// Removes from a value the fields that its schema strips. The output of the schema cannot be sent
// instead, because the receiver would apply the transforms a second time. A Standard Schema does not
// list its fields, so this file finds them by validating copies.

import { isPlain } from '../../base/json.ts'
import { isObject } from '../../base/texts.ts'

type Fields = Readonly<Record<string, unknown>>

export interface StrippingParts {
  /** Returns the output of the schema, or throws. */
  readonly validate: (value: unknown) => unknown
  /** JSON sends instances of classes as plain objects. Other codecs may need the class. */
  readonly isJson: boolean
}

const REFUSED = Symbol('refused')
const OBJECTS_MAX = 10_000

/** Never changes `value`. A field that a transform needs stays, even if the output lacks it. */
export function stripped(value: unknown, output: unknown, parts: StrippingParts): unknown {
  if (isKeptWhole(value, output)) return value
  if (parts.isJson && mayHaveToJson(value) && !Object.is(shapedLike(value, output, true), value)) {
    // The receiver validates what `toJSON` gives out, which may have fields that the instance hides.
    const seen = { hasToJson: false }
    const form = jsonFormOf(value, '', seen)
    const received = outputOf(form, parts)
    if (seen.hasToJson && received !== REFUSED) return withoutUnread(form, received, parts)
  }
  return withoutUnread(value, output, parts)
}

function withoutUnread(value: unknown, output: unknown, parts: StrippingParts): unknown {
  const shaped = shapedLike(value, output, parts.isJson)
  if (Object.is(shaped, value) || isSame(outputOf(shaped, parts), output)) return shaped
  // A transform renames fields, or a default is random. Only fields that the schema reads can matter.
  const probe = probeOf(value, parts.isJson)
  const again = outputOf(probe.value, parts)
  readAll(again)
  const read = probe.read()
  const result = outputOf(read, parts)
  if (result === REFUSED) return value
  const isRepeatable = () => isSame(outputOf(value, parts), output)
  return isSame(result, output) || !isRepeatable() ? read : value
}

/** False if only dates in the value have a `toJSON`. Fields that the schema strips may be circular, or throw. */
function mayHaveToJson(value: unknown): boolean {
  const objects = [value as object].filter((one) => !isLeaf(one))
  try {
    for (const one of objects) {
      if ('toJSON' in one || objects.length > OBJECTS_MAX) return true
      for (const part of Object.values(one))
        if (typeof part === 'object' && part !== null && !isLeaf(part)) objects.push(part)
    }
    return false
  } catch {
    return true
  }
}

const isLeaf = (value: object) => value instanceof Date || ArrayBuffer.isView(value)

/** The value as JSON sends it. Fields are converted when they are read: the others may be circular, or throw. */
function jsonFormOf(value: unknown, key: string, seen: { hasToJson: boolean }): unknown {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value
  const form = 'toJSON' in value && typeof value.toJSON === 'function' ? value.toJSON(key) : value
  // The codec refuses an invalid date, whose form is null.
  if (typeof form !== 'object' || form === null)
    return value instanceof Date ? (form ?? value) : form
  seen.hasToJson ||= form !== value
  if (Array.isArray(form)) return form.map((item, at) => jsonFormOf(item, `${at}`, seen))
  if (isOpaque(form)) return value
  const copy = {}
  for (const name of Object.keys(form).filter((one) => one !== 'toJSON')) {
    let field: unknown
    const get = () => (field ??= jsonFormOf(form[name], name, seen))
    Object.defineProperty(copy, name, { get, enumerable: true, configurable: true })
  }
  return copy
}

/** The usual case, decided without a copy. */
function isKeptWhole(value: unknown, output: unknown): boolean {
  if (typeof value !== 'object' || value === null || value === output) return true
  if (typeof output !== 'object' || output === null) return false
  if (Array.isArray(value))
    return value.every((item, at) => isKeptWhole(item, (output as Fields)[at]))
  if ('toJSON' in value || ArrayBuffer.isView(value)) return false
  for (const key in value) {
    const kept = (output as Fields)[key]
    const given = (value as Fields)[key]
    if (kept !== given && !(Object.hasOwn(output, key) && isKeptWhole(given, kept))) return false
  }
  return true
}

function outputOf(value: unknown, { validate }: StrippingParts): unknown {
  try {
    return validate(value)
  } catch {
    return REFUSED
  }
}

/** The value with only the fields that the output has too; the same object if that is all of them. */
function shapedLike(value: unknown, output: unknown, isJson: boolean): unknown {
  if (value === output || typeof value !== 'object' || isOpaque(output)) return value
  const other: Fields = Object(output)
  if (Array.isArray(value)) {
    const items = value.map((item, at) => shapedLike(item, other[at], isJson))
    return items.every((item, at) => item === value[at]) ? value : items
  }
  const fields = fieldsOf(value, isJson)
  if (fields === undefined) return value
  let kept: Record<string, unknown> = {}
  let isWhole = true
  for (const key of Object.keys(fields)) {
    if (!Object.hasOwn(other, key)) {
      isWhole = false
      continue
    }
    const part = shapedLike(fields[key], other[key], isJson)
    isWhole &&= part === fields[key]
    // An assignment to this name would set the prototype.
    if (key === '__proto__') kept = { ...kept, [key]: part }
    else kept[key] = part
  }
  return isWhole ? value : kept
}

interface Probe {
  /** A copy that notes which fields are read. */
  readonly value: unknown
  /** A copy with those fields. An object that was passed on unread stays whole. */
  readonly read: () => unknown
}

function probeOf(value: unknown, isJson: boolean, outer: readonly unknown[] = []): Probe {
  const whole = { value, read: () => value }
  if (outer.includes(value)) return whole
  const probePart = (part: unknown) => probeOf(part, isJson, [...outer, value])
  if (Array.isArray(value)) {
    const items = value.map(probePart)
    return { value: items.map((item) => item.value), read: () => items.map((item) => item.read()) }
  }
  const fields = fieldsOf(value, isJson)
  if (fields === undefined) return whole
  const probeByKey = new Map<string, Probe>()
  const copy = {}
  for (const key of Object.keys(fields)) {
    const get = () => {
      if (!probeByKey.has(key)) probeByKey.set(key, probePart(fields[key]))
      return probeByKey.get(key)?.value
    }
    Object.defineProperty(copy, key, { get, enumerable: true, configurable: true })
  }
  const entries = () => [...probeByKey].map(([key, probe]) => [key, probe.read()])
  return { value: copy, read: () => (probeByKey.size > 0 ? Object.fromEntries(entries()) : value) }
}

/** Parts of a probe that the schema has passed through count as read. */
function readAll(value: unknown, seen = new Set<unknown>()): void {
  if (typeof value !== 'object' || !value || ArrayBuffer.isView(value) || seen.has(value)) return
  seen.add(value)
  const parts = value instanceof Map || value instanceof Set ? value : Object.values(value)
  for (const part of parts) readAll(part, seen)
}

/** The fields that the codec would send; undefined if it does not send the value as fields. */
function fieldsOf(value: unknown, isJson: boolean): Fields | undefined {
  if (!isObject(value) || ArrayBuffer.isView(value)) return undefined
  if (!isJson) return isPlain(value) ? (value as Fields) : undefined
  const form = 'toJSON' in value && typeof value.toJSON === 'function' ? value.toJSON('') : value
  return isObject(form) && !isOpaque(form) ? (form as Fields) : undefined
}

/** Instances of classes may differ in private fields, so only dates among them can be equal. */
function isSame(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true
  if (one instanceof Date && other instanceof Date) return one.getTime() === other.getTime()
  if (!isData(one) || !isData(other)) return false
  const keys = Object.keys(one)
  return (
    keys.length === Object.keys(other).length && keys.every((key) => isSame(one[key], other[key]))
  )
}

function isData(value: unknown): value is Fields {
  return Array.isArray(value) || (isObject(value) && isPlain(value))
}

/** An instance whose content cannot be seen. */
function isOpaque(value: unknown): boolean {
  return isObject(value) && !isPlain(value) && Object.keys(value).length === 0
}
