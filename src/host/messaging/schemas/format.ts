// Converts the values of typed messages to bytes and back, and checks them with their schema.

import { equalBytes, HearsayError } from '../../../core/index.ts'
import type { MessageType } from '../../api/messages-api.ts'
import type { Codec } from '../../api/shared-api.ts'
import { checkedCodec, codecOf } from '../../base/codecs.ts'
import { failureText } from '../../base/failure.ts'
import { checkNames } from '../../base/option-names.ts'
import { configError } from '../../base/texts.ts'
import { DecodedMessage, type ReceivedMessage } from '../messages/message.ts'
import type { MessageWarnings } from '../messages/warnings.ts'
import { isSchema, SchemaCodec } from './schema.ts'

/** Stands for undefined where a codec cannot. An empty payload does that for JSON, but is a valid text. */
const UNDEFINED = Uint8Array.of(0xff, ...new TextEncoder().encode('hearsay:undefined'))

/** A check after JSON costs more than the rest of a publish. So it takes the first values of a schema, and then a sample. */
const CHECKED_FIRST = 100
const CHECKED_EVERY = 251
const publishedBySchema = new WeakMap<object, number>()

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
  /** The schema as the application gave it, if its values travel as JSON. */
  readonly #jsonSchema: object | undefined
  /** The last own message that `#accepts` has decoded, until its delivery. */
  #accepted: { readonly payload: Uint8Array; readonly value: unknown } | undefined

  constructor(subject: string, { codec, schema }: MessageType<unknown>, warnings: MessageWarnings) {
    this.#subject = subject
    this.#schema = schema === undefined ? undefined : new SchemaCodec(schema, codec)
    this.#codec = checkedCodec(codecOf(codec))
    this.#warnings = warnings
    this.#jsonSchema = this.#schema?.isJson ? schema : undefined
  }

  encode(value: unknown): Uint8Array {
    try {
      if (this.#schema === undefined) return this.#codec.encode(value)
      if (value !== undefined) return this.#schema.encode(value)
      this.#schema.validate(value)
      return this.#encodeUndefined()
    } catch (cause) {
      throw this.#refusal(cause)
    }
  }

  /**
   * A publisher may never learn that subscribers refuse a value that JSON has changed. They may have other
   * schemas, so this throws only if a subscriber of this node refuses it, and otherwise warns.
   */
  checkPublished(
    value: unknown,
    payload: Uint8Array,
    own: Iterable<{ readonly format: Format | undefined }> = [],
  ): void {
    if (this.#jsonSchema === undefined || value === undefined) return
    let isRefused = false
    for (const { format } of own) isRefused ||= format !== undefined && !format.#accepts(payload)
    const count = publishedBySchema.get(this.#jsonSchema) ?? 0
    publishedBySchema.set(this.#jsonSchema, count + 1)
    if (!isRefused && count >= CHECKED_FIRST && count % CHECKED_EVERY !== 0) return
    try {
      this.#schema?.checkAfterJson(value, payload)
    } catch (cause) {
      if (isRefused) throw this.#refusal(cause)
      this.#warnings.failsAfterJson(this.#subject, failureText(cause))
    }
  }

  #accepts(payload: Uint8Array): boolean {
    if (this.#jsonSchema === undefined || this.#accepted?.payload === payload) return true
    try {
      this.#accepted = { payload, value: this.#schema?.decode(payload) }
      return true
    } catch {
      return false
    }
  }

  #refusal(cause: unknown): HearsayError {
    this.#warnings.invalidCount++
    const problems = cause instanceof HearsayError ? cause.problems : []
    const text = `${this.#subject}: the value does not fit its type, and was not sent: ${failureText(cause)}`
    return new HearsayError('HEARSAY_CONFIG', text, { reason: 'invalid', problems, cause })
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
    const accepted = this.#accepted
    this.#accepted = undefined
    if (accepted !== undefined && equalBytes(accepted.payload, payload)) return accepted.value
    const isUndefined = schema.isJson ? payload.length === 0 : equalBytes(payload, UNDEFINED)
    return isUndefined ? schema.validate(undefined) : schema.decode(payload)
  }
}
