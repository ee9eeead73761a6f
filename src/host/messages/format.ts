// Converts the values of typed messages to bytes and back, and checks them with their schema.

import { equalBytes, HearsayError } from '../../core/index.ts'
import type { MessageType } from '../api/messages-api.ts'
import type { Codec } from '../api/shared-api.ts'
import { checkedCodec, codecOf } from '../base/codecs.ts'
import { checkNames } from '../base/option-names.ts'
import { configError } from '../base/texts.ts'
import { failureText } from './failure.ts'
import { DecodedMessage, type ReceivedMessage } from './message.ts'
import { isSchema, SchemaCodec } from './schema.ts'
import type { MessageWarnings } from './warnings.ts'

/** Stands for undefined where a codec cannot. An empty payload does that for JSON, but is a valid text. */
const UNDEFINED = Uint8Array.of(0xff, ...new TextEncoder().encode('hearsay:undefined'))

/** Checks a type that stands alone as an argument or option. */
export function checkType(call: 'messageType' | 'topic' | 'requestType', type: unknown): void {
  if (isSchema(type)) throw configError('type: { schema } expected, got the schema itself')
  checkNames(call, type)
}

/** Undefined for untyped messages. `subject` names the topic, channel or request in errors. */
export function formatOf(
  subject: string,
  type: MessageType<unknown> | undefined,
  warnings: MessageWarnings,
): Format | undefined {
  if (type?.codec === undefined && type?.schema === undefined) return undefined
  return new Format(subject, type, warnings)
}

export class Format {
  readonly #subject: string
  readonly #codec: Codec<unknown>
  readonly #schema: SchemaCodec | undefined
  readonly #warnings: MessageWarnings

  constructor(subject: string, { codec, schema }: MessageType<unknown>, warnings: MessageWarnings) {
    this.#subject = subject
    this.#schema = schema === undefined ? undefined : new SchemaCodec(schema, codec)
    this.#codec = checkedCodec(codecOf(codec))
    this.#warnings = warnings
  }

  /** `encodeReadable` is for messages whose sender might never learn that a receiver refused them. */
  encode(value: unknown, way: 'encode' | 'encodeReadable' = 'encode'): Uint8Array {
    try {
      if (this.#schema === undefined) return this.#codec.encode(value)
      if (value !== undefined) return this.#schema[way](value)
      this.#schema.validate(value)
      return this.#encodeUndefined()
    } catch (cause) {
      this.#warnings.invalidCount++
      const problems = cause instanceof HearsayError ? cause.problems : []
      const text = `${this.#subject}: the value does not fit its type, and was not sent: ${failureText(cause)}`
      throw new HearsayError('HEARSAY_CONFIG', text, { reason: 'invalid', problems, cause })
    }
  }

  /** The message with its value, or the reason why it is invalid. */
  decode(message: ReceivedMessage): DecodedMessage | string {
    try {
      return new DecodedMessage(message, this.#decode(message.payload))
    } catch (error) {
      const problem = failureText(error)
      this.#warnings.invalid(message, this.#subject, problem)
      return problem
    }
  }

  #encodeUndefined(): Uint8Array {
    if (this.#schema?.isJson) return new Uint8Array(0)
    try {
      const bytes = this.#codec.encode(undefined)
      return this.#codec.decode(bytes) === undefined ? bytes : UNDEFINED
    } catch {
      return UNDEFINED
    }
  }

  #decode(payload: Uint8Array): unknown {
    const schema = this.#schema
    if (schema === undefined) return this.#codec.decode(payload)
    const isUndefined = schema.isJson ? payload.length === 0 : equalBytes(payload, UNDEFINED)
    return isUndefined ? schema.validate(undefined) : schema.decode(payload)
  }
}
