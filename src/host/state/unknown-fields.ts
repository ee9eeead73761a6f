// Carries the fields that a schema strips from a stored value over to its output, or to the result of an update. During
// a deployment, a process with the older schema does not know the new fields, so its edit cannot mean to remove them.

import { type Fields, isFields, looksSame, partOf } from '../messaging/schemas/plain-data.ts'

/** A part of the present value, in three forms. */
export interface Present {
  readonly stored: unknown
  /** Without the fields that the schema strips. */
  readonly known: unknown
  /** As the application got it. A part that comes back like this keeps its stored form. */
  readonly seen: unknown
}

const ID_NAMES = ['id', '_id', 'key']

export function withUnknownFields(next: unknown, present: Present): unknown {
  const { stored, known, seen } = present
  if (isFields(next) && isFields(stored))
    return hasOtherId(next, present) ? next : mergedFields(next, stored, present)
  if (Array.isArray(next) && Array.isArray(known)) {
    const origins = originsOf(next, known)
    return next.map((item, at) =>
      origins[at] === undefined ? item : withUnknownFields(item, below(present, `${origins[at]}`)),
    )
  }
  // A schema may show a fallback in place of a value that it does not know.
  return stored !== undefined && looksSame(next, seen) ? stored : next
}

/** An object with another id replaces the stored one, and must not inherit its fields. */
function hasOtherId(next: Fields, { known, seen }: Present): boolean {
  const [id, before] = [idOf(next), idOf(known)]
  return id !== undefined && before !== undefined && id !== before && id !== idOf(seen)
}

export function below({ stored, known, seen }: Present, key: string): Present {
  return { stored: partOf(stored, key), known: partOf(known, key), seen: partOf(seen, key) }
}

function mergedFields(next: Fields, stored: Fields, present: Present): Fields {
  const isUnknown = (key: string) =>
    !Object.hasOwn(next, key) && partOf(present.known, key) === undefined
  return Object.fromEntries([
    ...Object.entries(next).map(([key, part]) => [
      key,
      withUnknownFields(part, below(present, key)),
    ]),
    ...Object.entries(stored).filter(([key]) => isUnknown(key)),
  ])
}

/** For each item, its place in the list before the edit; undefined for a new one. */
export function originsOf(
  next: readonly unknown[],
  before: readonly unknown[],
): readonly (number | undefined)[] {
  const origins = next.map((): number | undefined => undefined)
  const free = new Set(before.keys())
  const placeOf = (item: unknown, at: number) =>
    next.length === before.length && idOf(item) === undefined ? at : undefined
  for (const markOf of [contentOf, idOf, textsOf, placeOf]) {
    const placesByMark = Map.groupBy(free, (at) => markOf(before[at], at))
    placesByMark.delete(undefined)
    next.forEach((item, at) => {
      origins[at] ??= placesByMark.get(markOf(item, at))?.shift()
      free.delete(origins[at] ?? -1)
    })
  }
  return origins
}

function idOf(item: unknown): string | undefined {
  const id = ID_NAMES.map((name) => partOf(item, name)).find((one) => one !== undefined)
  return id === undefined ? undefined : contentOf(id)
}

/** The texts of an item without an id, such as the name beside a count. */
function textsOf(item: unknown): string | undefined {
  if (!isFields(item) || idOf(item) !== undefined) return undefined
  const texts = Object.entries(item).filter(([, part]) => typeof part === 'string')
  return texts.length === 0 ? undefined : contentOf(Object.fromEntries(texts))
}

/** The same text for equal items, in whichever order their fields are. */
function contentOf(item: unknown): string {
  if (Array.isArray(item)) return `[${item.map(contentOf)}]`
  if (!isFields(item)) return typeof item === 'string' ? JSON.stringify(item) : String(item)
  return `{${Object.keys(item)
    .sort()
    .map((key) => `${key}:${contentOf(item[key])}`)}}`
}
