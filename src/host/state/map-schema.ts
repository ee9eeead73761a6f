// The codec of a shared map with a schema. It stores the input of the schema, so that transforms apply
// once, at the reader. It adds the defaults, and in an edit the fields that this schema does not know.

import type { Codec } from '../api/shared-api.ts'
import type { StandardSchema } from '../api/standard-schema.ts'
import { FillingCodec } from '../messaging/schemas/filling-codec.ts'
import { looksSame } from '../messaging/schemas/plain-data.ts'
import type { SchemaCodec } from '../messaging/schemas/schema.ts'
import { REFUSED } from '../messaging/schemas/schema-defaults.ts'
import { withStoredForms } from './stored-forms.ts'
import { type Present, withUnknownFields } from './unknown-fields.ts'

const ERASED =
  'a write to a shared map has removed fields that its schema does not know; to keep those of a newer schema, change the value with update()'
const TRANSFORMED =
  'set() got the value that get() returns, and has stored it as given, so the schema transforms it a second time; to keep the stored form, change the value with update()'

/** All but a plain `set` are edits. */
export type WriteKind = 'set' | 'set-after-get' | 'update'

export class MapSchema {
  readonly #schema: SchemaCodec
  readonly #codec: Codec<unknown>
  readonly #filling: FillingCodec
  readonly #warn: (text: string) => void

  constructor(
    schema: StandardSchema,
    codec: Codec<unknown> | undefined,
    warn: (text: string) => void,
  ) {
    this.#filling = new FillingCodec(schema, codec, warn)
    this.#schema = this.#filling.schema
    this.#codec = this.#filling.codec
    this.#warn = warn
  }

  readonly decode = (bytes: Uint8Array): unknown => this.#schema.decode(bytes)

  encode(value: unknown): Uint8Array {
    return this.#filling.encode(value)
  }

  /** The bytes to store in place of the present ones. Only an edit keeps unknown fields. */
  overwrite(presentBytes: Uint8Array, value: unknown, kind: WriteKind): Uint8Array {
    const present = this.#presentOf(presentBytes)
    if (present === undefined || typeof value !== 'object' || value === null)
      return this.encode(value)
    if (kind === 'set') return this.#merged(this.encode(value), present, false)
    const isAsSeen = looksSame(value, present.seen)
    if (kind === 'set-after-get') {
      const readsAsSeen = looksSame(this.#filling.validate(value), present.seen)
      // Such a set edits no field, so it would store nothing if unchanged fields kept their stored form.
      if (isAsSeen || readsAsSeen) {
        const bytes = this.encode(value)
        if (!readsAsSeen) this.#warn(TRANSFORMED)
        return this.#merged(bytes, present, true)
      }
    }
    // In a value with one field, that field is the edited one.
    const isAsWritten = isAsSeen && hasOnePart(value)
    const input = isAsWritten ? value : withStoredForms(value, present, this.#filling.validate)
    return this.#merged(this.encode(input), present, true, [present.seen, undefined])
  }

  /** In each try, the parts that equal those of its value keep their stored form. */
  #merged(
    bytes: Uint8Array,
    present: Present,
    isEdit: boolean,
    tries: readonly unknown[] = [undefined],
  ): Uint8Array {
    const next = this.#codec.decode(bytes)
    // A value without parts is meant as written, even if it equals the fallback of the schema.
    if (typeof next !== 'object' || next === null) return bytes
    for (const seen of tries) {
      const merged = withUnknownFields(next, { ...present, seen })
      if (looksSame(merged, next)) return bytes
      if (isEdit && this.#readsAlike(merged, next, seen === undefined))
        return this.#codec.encode(merged)
    }
    this.#warn(ERASED)
    return bytes
  }

  /** Undefined if the schema refuses the value, or hides nothing of it. */
  #presentOf(bytes: Uint8Array): Present | undefined {
    try {
      const [stored, seen] = [this.#codec.decode(bytes), this.decode(bytes)]
      return looksSame(stored, seen)
        ? undefined
        : { stored, seen, known: this.#schema.known(stored, seen) }
    } catch {
      return undefined
    }
  }

  /** A kept field must not change what the writer reads, as it may in another variant of a union. */
  #readsAlike(merged: unknown, next: unknown, ifUnstable: boolean): boolean {
    const [result, wanted] = [this.#filling.read(merged), this.#filling.read(next)]
    if (result === REFUSED) return false
    return looksSame(result, wanted) || (ifUnstable && !looksSame(wanted, this.#filling.read(next)))
  }
}

function hasOnePart(value: object): boolean {
  const parts = Object.values(value)
  return !Array.isArray(value) && parts.length === 1 && typeof parts[0] !== 'object'
}
