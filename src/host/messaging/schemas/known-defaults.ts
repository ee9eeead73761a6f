// Remembers which fields of a schema are defaults that must be stored, so that later writes need fewer trials.
// A trial runs the schema on a changed copy of a value, and compares the output with that of the original.
//
// Example: a schema turns { title } into { title, id, slug }. `id` is a random default, and `slug` is computed from the
// title. At the first write, schema-defaults.ts tries the added fields one by one: these are the full trials. It stores
// `id`, since each reader would generate another, but not `slug`. `learn` notes both choices. At the next write, `fill`
// copies the new `id` from the output, and `passesTrial` checks in one trial that { title, id } gives that output again.
// If it does not, as may happen in a union, the write makes the full trials.

import type { StandardSchema } from '../../api/standard-schema.ts'
import { type Fields, looksSame, type Path, partAt, partOf } from './plain-data.ts'
import {
  addedPaths,
  mayBeTime,
  PROBE,
  PROBE_NAME,
  type Read,
  sharedKeys,
} from './schema-defaults.ts'

const FIELDS_MAX = 4096
const UNKNOWN = Symbol('unknown')

/** Applications may open a map anew for each write. */
const knownBySchema = new WeakMap<StandardSchema, KnownDefaults>()

export interface Filled {
  readonly value: unknown
  /** The objects that have got a field. */
  readonly parents: readonly Path[]
}

export class KnownDefaults {
  /** For each depth, whether the field with a name was stored. */
  readonly #isStored: Map<string, boolean>[] = []
  #size = 0

  static of(schema: StandardSchema): KnownDefaults {
    const known = knownBySchema.get(schema) ?? new KnownDefaults()
    knownBySchema.set(schema, known)
    return known
  }

  /** Notes the result of the full trials. */
  learn(value: unknown, output: unknown, filled: unknown): void {
    for (const path of addedPaths(value, output, output, [])) {
      const [name, depth] = [path.at(-1), path.length - 1]
      if (name === undefined || name === '__proto__' || this.#size >= FIELDS_MAX) continue
      this.#isStored[depth] ??= new Map()
      if (!this.#isStored[depth].has(name)) this.#size++
      // The trial finds a field that is wrongly stored, but not a constant one that is missing.
      if (!this.#isStored[depth].get(name))
        this.#isStored[depth].set(name, partAt(filled, path) !== partAt(value, path))
    }
  }

  /** Undefined if the output adds a field that needs the full trials. */
  fill(value: unknown, output: unknown): Filled | undefined {
    const parents: Path[] = []
    const filled = value === null ? UNKNOWN : this.#filled(value, output, [], parents)
    return filled === UNKNOWN || filled === undefined ? undefined : { value: filled, parents }
  }

  #filled(value: unknown, output: unknown, path: Path, parents: Path[]): unknown {
    const keys = sharedKeys(value, output)
    if (keys === undefined) return value
    const [given, read] = [value as Fields, output as Fields]
    const isStored = this.#isStored[path.length]
    const added = keys.filter((key) => !Object.hasOwn(given, key))
    const left = added.filter((key) => isStored?.get(key) !== true)
    if (left.some((key) => this.#needsTrials(path, key, read[key]))) return UNKNOWN
    const gains = left.length < added.length
    if (gains) parents.push(path)
    // A copy of the output costs far less than adding each field.
    const copy = Object(Array.isArray(value) ? [...value] : { ...(gains && read), ...given })
    for (const key of gains ? left : []) delete copy[key]
    for (const [key, part] of Object.entries(given)) {
      const result = partOf(output, key)
      if (part === result || result === undefined) continue
      if (part !== null && part !== undefined)
        copy[key] = this.#filled(part, result, [...path, key], parents)
      else if (isStored?.get(key)) copy[key] = result
      else if (this.#needsTrials(path, key, result)) return UNKNOWN
      if (copy[key] === UNKNOWN) return UNKNOWN
    }
    return copy
  }

  /** Whether a field that was not stored before may have to be stored now. */
  #needsTrials({ length }: Path, key: string, part: unknown): boolean {
    return part !== undefined && (this.#isStored[length]?.has(key) !== true || mayBeTime(part))
  }
}

/** Whether a filled value gives the same output, and no strict object has got a field. */
export function passesTrial(
  decoded: unknown,
  { parents }: Filled,
  output: unknown,
  validate: Read,
): boolean {
  if (!parents.every((path) => Reflect.set(Object(partAt(decoded, path)), PROBE_NAME, PROBE)))
    return false
  const result = validate(decoded)
  for (const one of [decoded, result])
    for (const path of parents) Reflect.deleteProperty(Object(partAt(one, path)), PROBE_NAME)
  return looksSame(result, output)
}
