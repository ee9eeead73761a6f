// The codec of a shared map with a schema. It stores the input of the schema, so that transforms apply
// once, at the reader. It adds the defaults, and in an edit the fields that this schema does not know.

import { copyBytes } from '../../core/base/bytes.ts'
import type { Codec } from '../api/shared-api.ts'
import type { StandardSchema } from '../api/standard-schema.ts'
import { checkedCodec, codecOf, isBuiltInCodec } from '../base/codecs.ts'
import { SchemaCodec } from '../messaging/schemas/schema.ts'
import { KnownDefaults, passesTrial } from './known-defaults.ts'
import { looksSame } from './plain-data.ts'
import { REFUSED, withDefaults } from './schema-defaults.ts'
import { withStoredForms } from './stored-forms.ts'
import { type Present, withUnknownFields } from './unknown-fields.ts'

const UNSTABLE =
  'the schema of a shared map generates a part that cannot be stored, so reads may differ; pass that part in the write, or use a default that the schema accepts after JSON, as with z.coerce.date(), in an object that is not strict'
const ERASED =
  'a write to a shared map has removed fields that its schema does not know; to keep those of a newer schema, change the value with update()'
const TRANSFORMED =
  'set() got the value that get() returns, and has stored it as given, so the schema transforms it a second time; to keep the stored form, change the value with update()'

/** All but a plain `set` are edits. */
export type WriteKind = 'set' | 'set-after-get' | 'update'

export class MapSchema {
  readonly #schema: SchemaCodec
  readonly #codec: Codec<unknown>
  readonly #defaults: KnownDefaults
  readonly #warn: (text: string) => void

  constructor(
    schema: StandardSchema,
    codec: Codec<unknown> | undefined,
    warn: (text: string) => void,
  ) {
    this.#schema = new SchemaCodec(schema, codec)
    const given = checkedCodec(codecOf(codec))
    // A codec of the application may reuse its buffer, or change the bytes that it decodes.
    this.#codec = isBuiltInCodec(codecOf(codec))
      ? given
      : {
          encode: (value) => copyBytes(given.encode(value)),
          decode: (bytes) => given.decode(copyBytes(bytes)),
        }
    this.#defaults = KnownDefaults.of(schema)
    this.#warn = warn
  }

  readonly decode = (bytes: Uint8Array): unknown => this.#schema.decode(bytes)

  encode(value: unknown): Uint8Array {
    const output = this.#schema.validate(value)
    const input = this.#schema.known(value, output)
    const bytes = this.#codec.encode(input)
    this.#schema.checkAfterJson(input, bytes)
    if (looksSame(input, output)) return bytes
    const stored = this.#codec.decode(bytes)
    return this.#withKnownDefaults(stored, output) ?? this.#withDefaults(stored, bytes)
  }

  #withKnownDefaults(stored: unknown, output: unknown): Uint8Array | undefined {
    const filled = this.#defaults.fill(stored, output)
    if (filled === undefined) return undefined
    try {
      const bytes = this.#codec.encode(filled.value)
      return passesTrial(this.#codec.decode(bytes), filled, output, this.#validate)
        ? bytes
        : undefined
    } catch {
      // The full trials leave out the default that the codec refuses.
      return undefined
    }
  }

  #withDefaults(stored: unknown, bytes: Uint8Array): Uint8Array {
    const output = this.#read(stored)
    const filled = withDefaults(stored, output, this.#read)
    if (filled.isStable) this.#defaults.learn(stored, output, filled.value)
    else this.#warn(UNSTABLE)
    return filled.value === stored ? bytes : this.#codec.encode(filled.value)
  }

  /** The bytes to store in place of the present ones. Only an edit keeps unknown fields. */
  overwrite(presentBytes: Uint8Array, value: unknown, kind: WriteKind): Uint8Array {
    const present = this.#presentOf(presentBytes)
    if (present === undefined || typeof value !== 'object' || value === null)
      return this.encode(value)
    if (kind === 'set') return this.#merged(this.encode(value), present, false)
    const isAsSeen = looksSame(value, present.seen)
    if (kind === 'set-after-get') {
      const readsAsSeen = looksSame(this.#validate(value), present.seen)
      // Such a set edits no field, so it would store nothing if unchanged fields kept their stored form.
      if (isAsSeen || readsAsSeen) {
        const bytes = this.encode(value)
        if (!readsAsSeen) this.#warn(TRANSFORMED)
        return this.#merged(bytes, present, true)
      }
    }
    // In a value with one field, that field is the edited one.
    const isAsWritten = isAsSeen && hasOnePart(value)
    const input = isAsWritten ? value : withStoredForms(value, present, this.#validate)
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
    const [result, wanted] = [this.#read(merged), this.#read(next)]
    if (result === REFUSED) return false
    return looksSame(result, wanted) || (ifUnstable && !looksSame(wanted, this.#read(next)))
  }

  readonly #validate = (value: unknown): unknown => {
    try {
      return this.#schema.validate(value)
    } catch {
      return REFUSED
    }
  }

  readonly #read = (stored: unknown): unknown => {
    try {
      return this.decode(this.#codec.encode(stored))
    } catch {
      return REFUSED
    }
  }
}

function hasOnePart(value: object): boolean {
  const parts = Object.values(value)
  return !Array.isArray(value) && parts.length === 1 && typeof parts[0] !== 'object'
}
