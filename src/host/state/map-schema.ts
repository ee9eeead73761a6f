// The codec of a shared map with a schema. It stores the input of the schema with its defaults, so that transforms
// apply once, at the reader. Fields that the schema does not know pass through writes and reads.
//
// A write may get back what a read has transformed. Only such a read carries its stored bytes, under a symbol that
// spreading copies. The parts that come back unchanged then keep their stored form. Any other value is stored as given.

import { copyBytes } from '../../core/base/bytes.ts'
import type { Codec } from '../api/shared-api.ts'
import type { StandardSchema } from '../api/standard-schema.ts'
import { FillingCodec } from '../messaging/schemas/filling-codec.ts'
import { isFields, looksSame, partOf } from '../messaging/schemas/plain-data.ts'
import { REFUSED } from '../messaging/schemas/schema-defaults.ts'
import { withStoredForms } from './stored-forms.ts'
import { type Present, withUnknownFields } from './unknown-fields.ts'

const STORED = Symbol.for('hearsay.stored')

export class MapSchema {
  readonly #filling: FillingCodec

  constructor(
    schema: StandardSchema,
    codec: Codec<unknown> | undefined,
    warn: (text: string) => void,
  ) {
    this.#filling = new FillingCodec(schema, codec, warn, { keepsUnknownFields: true })
  }

  readonly decode = (bytes: Uint8Array): unknown => {
    const stored = this.#filling.codec.decode(bytes)
    const output = this.#filling.schema.validate(stored)
    if (!hasParts(output) || looksSame(stored, output)) return output
    const seen = this.#carried(stored, output)
    return isChanged(stored, seen) ? withStored(seen, copyBytes(bytes)) : seen
  }

  /** `present` gives the bytes that the value replaces. */
  encode(value: unknown, present?: () => Uint8Array | undefined): Uint8Array {
    const origin = storedOf(value)
    if (origin !== undefined) return this.#fromRead(value, origin)
    try {
      return this.#filling.encode(value)
    } catch (error) {
      // A schema may refuse a date that it has made of a stored text.
      const bytes = present?.()
      if (bytes === undefined) throw error
      return this.#fromRead(value, bytes)
    }
  }

  /** A read shows all fields, so one that is missing now was removed. */
  #fromRead(value: unknown, bytes: Uint8Array): Uint8Array {
    const present = this.#presentOf(bytes)
    return this.#edited(value, present && { ...present, known: present.stored })
  }

  /** An update also keeps the unknown fields that its function has left out. */
  edit(bytes: Uint8Array, value: unknown): Uint8Array {
    const present = this.#presentOf(bytes)
    // In a new value with one field, that field is the edited one.
    const isAsGiven = hasOnePart(value) && storedOf(value) === undefined
    return this.#edited(value, present, isAsGiven)
  }

  #edited(value: unknown, present: Present | undefined, isAsGiven = false): Uint8Array {
    const { codec } = this.#filling
    if (present === undefined || !hasParts(value)) return this.#filling.encode(value)
    const { stored, seen } = present
    // A value that equals the fallbacks of the schema, and changes nothing else, is meant as written.
    const isMeant = storedOf(value) !== undefined && looksSame(value, seen)
    if (isMeant && looksSame(this.#validate(value), seen)) return this.#filling.encode(value)
    const input = isAsGiven
      ? value
      : withStoredForms(value, { stored, known: stored, seen }, this.#validate)
    const bytes = this.#filling.encode(input)
    const next = codec.decode(bytes)
    // In the first try, the parts that read as before keep their stored form.
    for (const asRead of [seen, undefined]) {
      const merged = withUnknownFields(next, { ...present, seen: asRead })
      if (looksSame(merged, next)) break
      if (this.#readsAlike(merged, next, asRead === undefined)) return codec.encode(merged)
    }
    return bytes
  }

  /** Undefined if the schema refuses the value, or hides nothing of it. */
  #presentOf(bytes: Uint8Array): Present | undefined {
    const { codec, schema } = this.#filling
    try {
      const [stored, output] = [codec.decode(bytes), schema.decode(bytes)]
      if (looksSame(stored, output)) return undefined
      return { stored, seen: this.#carried(stored, output), known: schema.known(stored, output) }
    } catch {
      return undefined
    }
  }

  /** The output of the schema, with the fields of its input that it has stripped. */
  #carried(input: unknown, output: unknown): unknown {
    const known = this.#filling.schema.known(input, output)
    return known === input
      ? output
      : withUnknownFields(output, { stored: input, known, seen: undefined })
  }

  readonly #validate = (value: unknown): unknown => {
    const output = this.#filling.validate(value)
    return output === REFUSED ? output : this.#carried(value, output)
  }

  /** A kept field must not change what the writer reads, as it may in another variant of a union. */
  #readsAlike(merged: unknown, next: unknown, ifUnstable: boolean): boolean {
    const [result, wanted] = [this.#filling.read(merged), this.#filling.read(next)]
    if (result === REFUSED) return false
    return looksSame(result, wanted) || (ifUnstable && !looksSame(wanted, this.#filling.read(next)))
  }
}

/** Whether a stored part would be another one if its read were written back. */
function isChanged(stored: unknown, seen: unknown): boolean {
  if (!hasParts(stored)) return stored !== (seen instanceof Date ? seen.toJSON() : seen)
  return Object.entries(stored).some(([key, part]) => isChanged(part, partOf(seen, key)))
}

/** Spreading a list copies only its items, so these carry the bytes too. */
function withStored(seen: unknown, bytes: Uint8Array): unknown {
  const marked = (one: unknown) => (isFields(one) ? { [STORED]: bytes, ...one } : one)
  const copy = Array.isArray(seen) ? seen.map(marked) : marked(seen)
  if (!isFields(copy)) Reflect.defineProperty(copy as object, STORED, { value: bytes })
  return Object.isFrozen(seen) ? Object.freeze(copy) : copy
}

function storedOf(value: unknown): Uint8Array | undefined {
  const of = (one: unknown) => (hasParts(one) ? Reflect.get(one, STORED) : undefined)
  return of(value) ?? (Array.isArray(value) ? of(value.find(of)) : undefined)
}

const hasParts = (value: unknown): value is object => typeof value === 'object' && value !== null

function hasOnePart(value: unknown): boolean {
  const parts = isFields(value) ? Object.values(value) : []
  return parts.length === 1 && typeof parts[0] !== 'object'
}
