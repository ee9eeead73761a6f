// Encodes a value for several readers, in a message or a shared map. It adds the defaults of the schema,
// since each reader would otherwise generate its own id or time.

import { copyBytes } from '../../../core/base/bytes.ts'
import type { Codec } from '../../api/shared-api.ts'
import type { StandardSchema } from '../../api/standard-schema.ts'
import {
  type ContentCodec,
  checkedCodec,
  codecOf,
  contentCodec,
  isBuiltInCodec,
} from '../../base/codecs.ts'
import { type Content, contentBytes } from '../../base/payload.ts'
import { KnownDefaults, passesTrial } from './known-defaults.ts'
import { looksSame } from './plain-data.ts'
import { SchemaCodec } from './schema.ts'
import { REFUSED, withDefaults } from './schema-defaults.ts'

const UNSTABLE =
  'a schema generates a part that cannot be stored or sent, so reads may differ; pass that part in the value, or use a default that the schema accepts after JSON, as with z.coerce.date(), in an object that is not strict'

export class FillingCodec {
  readonly schema: SchemaCodec
  /** The codec without the schema. */
  readonly codec: ContentCodec<unknown>
  readonly #defaults: KnownDefaults
  readonly #keepsUnknownFields: boolean
  readonly #warn: (text: string) => void

  constructor(
    schema: StandardSchema,
    codec: Codec<unknown> | undefined,
    warn: (text: string) => void,
    { keepsUnknownFields = false } = {},
  ) {
    this.#keepsUnknownFields = keepsUnknownFields
    this.schema = new SchemaCodec(schema, codec)
    const given = checkedCodec(codecOf(codec))
    // A codec of the application may reuse its buffer, or change the bytes that it decodes.
    this.codec = contentCodec(
      isBuiltInCodec(codecOf(codec))
        ? codecOf(codec)
        : {
            encode: (value) => copyBytes(given.encode(value)),
            decode: (bytes) => given.decode(copyBytes(bytes)),
          },
    )
    this.#defaults = KnownDefaults.of(schema)
    this.#warn = warn
  }

  encode(value: unknown): Uint8Array {
    return contentBytes(this.write(value, false))
  }

  /** Unless `mayFailAfterJson`, it also throws if the schema would refuse what its readers get. */
  write(value: unknown, mayFailAfterJson: boolean): Content {
    const output = this.schema.validate(value)
    const input = this.#keepsUnknownFields ? value : this.schema.known(value, output)
    const content = this.codec.write(input)
    if (!mayFailAfterJson) this.schema.checkAfterJson(input, content)
    if (looksSame(input, output)) return content
    // The codec of a publisher need not be able to decode.
    const stored = orRefused(this.codec.read, content)
    if (stored === REFUSED) return content
    return this.#withKnownDefaults(stored, output) ?? this.#withDefaults(stored, content)
  }

  /** The output of the schema, or `REFUSED`. */
  readonly validate = (value: unknown): unknown => orRefused(this.schema.validate, value)

  /** The same for a value that has passed the codec. */
  readonly read = (stored: unknown): unknown =>
    orRefused((value) => this.schema.decode(this.codec.write(value)), stored)

  #withKnownDefaults(stored: unknown, output: unknown): Content | undefined {
    const filled = this.#defaults.fill(stored, output)
    if (filled === undefined) return undefined
    try {
      const content = this.codec.write(filled.value)
      return passesTrial(this.codec.read(content), filled, output, this.validate)
        ? content
        : undefined
    } catch {
      // The full trials leave out the default that the codec refuses.
      return undefined
    }
  }

  #withDefaults(stored: unknown, content: Content): Content {
    const output = this.read(stored)
    const filled = withDefaults(stored, output, this.read)
    if (filled.isStable) this.#defaults.learn(stored, output, filled.value)
    else this.#warn(UNSTABLE)
    return filled.value === stored ? content : this.codec.write(filled.value)
  }
}

function orRefused<T>(convert: (value: T) => unknown, value: T): unknown {
  try {
    return convert(value)
  } catch {
    return REFUSED
  }
}
