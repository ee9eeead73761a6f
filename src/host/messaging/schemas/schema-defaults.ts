// Adds the defaults of a schema to a value before it is stored. Each reader would otherwise generate
// its own id or time. A Standard Schema does not list its defaults, so this file finds them by trial:
// a default is a part of the output that the schema also accepts as input, and gives out unchanged.

import { isFields, looksSame, type Path, partAt, partOf, withParts } from './plain-data.ts'

/** Returns the output of the schema for a stored value, or `REFUSED`. */
export type Read = (stored: unknown) => unknown

export const REFUSED = Symbol('refused')

export const PROBE_NAME = 'no such field'
/** A schema that reads a field refuses this, or passes it on. */
export const PROBE = { [PROBE_NAME]: true }

/** `isStable` is false if readers still get different values. */
export function withDefaults(value: unknown, output: unknown, read: Read) {
  const again = read(value)
  if (again === REFUSED) return { value, isStable: true }
  const wanted = (path: Path) => partAt(output, path)
  const agrees = (result: unknown, paths: readonly Path[]) =>
    result !== REFUSED && paths.every((path) => looksSame(partAt(result, path), wanted(path)))
  // The same field of all items of a list takes one trial.
  const fields = Map.groupBy(
    addedPaths(value, output, again, []),
    (path) => `${path.length} ${path.at(-1)}`,
  )
  const probed = (paths: readonly Path[]) => read(withParts(value, paths, () => PROBE))
  // The earlier version of a strict schema would refuse a new field, so its defaults stay with the readers.
  const staysOut = ([path = []]: readonly Path[]) =>
    partAt(value, path) === undefined &&
    isFields(partAt(value, path.slice(0, -1))) &&
    probed([[...path.slice(0, -1), PROBE_NAME]]) === REFUSED
  const found = [...fields.values()].filter(
    (paths) => !agrees(again, paths) || !agrees(probed(paths), paths),
  )
  const defaults = found.filter((paths) => !staysOut(paths))
  const lacksTime = found.some((paths) => !defaults.includes(paths) && mayBeTime(paths.map(wanted)))
  const isRepeatable = looksSame(again, output)
  if (defaults.length === 0) return { value, isStable: isRepeatable && !lacksTime }
  const all = withParts(value, defaults.flat(), wanted)
  if (looksSame(read(all), output)) return { value: all, isStable: !lacksTime }
  const storable = defaults.filter((paths) => agrees(read(withParts(value, paths, wanted)), paths))
  const some = withParts(value, storable.flat(), wanted)
  const result = read(some)
  // Two reads within a millisecond agree on the present time.
  const lacksDate =
    lacksTime ||
    defaults.some(
      (paths) => !storable.includes(paths) && paths.some((path) => wanted(path) instanceof Date),
    )
  if (looksSame(result, output)) return { value: some, isStable: !lacksDate }
  return {
    value: isRepeatable || result === REFUSED ? value : some,
    isStable: isRepeatable && !lacksDate,
  }
}

/** The present time looks constant in two trials. Finds dates, timestamps, and texts with a date or a time of day. */
export function mayBeTime(part: unknown): boolean {
  if (typeof part !== 'object' || part === null)
    return /\d{10}|\d[-/:.]\d+[-/:.]\d/.test(String(part))
  return 'toJSON' in part || Object.values(part).some(mayBeTime)
}

/** Where the output has a part that the value lacks, or one that differs from read to read. */
export function addedPaths(
  value: unknown,
  output: unknown,
  again: unknown,
  path: Path,
): readonly Path[] {
  if (output === undefined || value === output) return []
  const keys = sharedKeys(value, output)
  if (keys === undefined)
    return value === undefined || value === null || !looksSame(output, again) ? [path] : []
  return keys.flatMap((key) =>
    addedPaths(partOf(value, key), partOf(output, key), partOf(again, key), [...path, key]),
  )
}

/** Undefined unless both are lists, or both have fields. */
export function sharedKeys(value: unknown, output: unknown): readonly string[] | undefined {
  if (typeof output !== 'object' || output === null) return undefined
  if (Array.isArray(output)) return Array.isArray(value) ? Object.keys(value) : undefined
  return isFields(value) ? Object.keys(output) : undefined
}
