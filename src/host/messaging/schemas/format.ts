// Converts the values of typed messages to bytes and back, and checks them with their schema.

import { equalBytes, HearsayError } from '../../../core/index.ts'
import type { MessageType } from '../../api/messages-api.ts'
import { type ContentCodec, codecOf, contentCodec } from '../../base/codecs.ts'
import { failureText, unreadableText } from '../../base/failure.ts'
import { checkNames } from '../../base/option-names.ts'
import { type Content, contentBytes } from '../../base/payload.ts'
import { configError } from '../../base/texts.ts'
import { DecodedMessage, RawMessage, type ReceivedMessage } from '../messages/message.ts'
import type { MessageWarnings } from '../messages/warnings.ts'
import { FillingCodec } from './filling-codec.ts'
import { looksSame } from './plain-data.ts'
import { isSchema, type SchemaCodec } from './schema.ts'
import { REFUSED } from './schema-defaults.ts'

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
  readonly #codec: ContentCodec<unknown>
  readonly #schema: SchemaCodec | undefined
  readonly #warnings: MessageWarnings
  readonly #filling: FillingCodec | undefined

  constructor(subject: string, { codec, schema }: MessageType<unknown>, warnings: MessageWarnings) {
    const warn = (text: string) => warnings.warnOnce(subject, text)
    this.#subject = subject
    this.#filling = schema === undefined ? undefined : new FillingCodec(schema, codec, warn)
    this.#schema = this.#filling?.schema
    this.#codec = contentCodec(codecOf(codec))
    this.#warnings = warnings
  }

  /** Encodes a value for one receiver, which applies its own defaults. */
  encode(value: unknown): Uint8Array {
    return contentBytes(this.#write(value))
  }

  #write(value: unknown): Content {
    try {
      if (this.#schema === undefined) return this.#codec.write(value)
      if (value !== undefined) return this.#schema.encode(value)
      this.#schema.validate(value)
      return this.#encodeUndefined()
    } catch (cause) {
      throw this.#refusal(cause)
    }
  }

  /**
   * Encodes a value for several receivers. With receipts, the sender learns who refuses a value that JSON has
   * changed, and receivers may have another schema. Without them it would never know, so its own schema decides.
   */
  encodeForAll(value: unknown, hasReceipts: boolean): Content {
    const filling = this.#filling
    if (filling === undefined) return this.#write(value)
    const given = value === undefined ? defaultOf(filling) : value
    if (given === undefined) return this.encode(given)
    try {
      return filling.write(given, hasReceipts)
    } catch (cause) {
      throw this.#refusal(cause)
    }
  }

  /** Throws if JSON has changed a value so that this format refuses it, and so does a subscriber of this node. */
  checkForOwn(value: unknown, payload: Content, subscriber: Format | undefined): void {
    if (value === undefined || subscriber === undefined) return
    if (subscriber.#failureAfterJson(value, payload) === undefined) return
    const cause = this.#failureAfterJson(value, payload)
    if (cause !== undefined) throw this.#refusal(cause)
  }

  #failureAfterJson(value: unknown, payload: Content): unknown {
    try {
      return this.#schema?.checkAfterJson(value, payload)
    } catch (cause) {
      return cause
    }
  }

  #refusal(cause: unknown): HearsayError {
    this.#warnings.invalidCount++
    const problems = cause instanceof HearsayError ? cause.problems : []
    const text = `${this.#subject}: the value does not fit its type, and was not sent: ${failureText(cause)}`
    return configError(text, problems, { reason: 'invalid', cause })
  }

  /** The message with its value, or the reason why it is invalid. */
  decode(message: ReceivedMessage): DecodedMessage | string {
    try {
      return new DecodedMessage(message, this.#decode(RawMessage.contentOf(message)))
    } catch (error) {
      this.#warnings.invalid(message, this.#subject, unreadableText(error))
      return failureText(error)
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

  #decode(payload: Content): unknown {
    const schema = this.#schema
    if (schema === undefined) return this.#codec.read(payload)
    const isUndefined = schema.isJson
      ? payload.length === 0
      : typeof payload !== 'string' && equalBytes(payload, UNDEFINED)
    return isUndefined ? schema.validate(undefined) : schema.decode(payload)
  }
}

/** The default of a whole message, if its receivers would read it unchanged. */
function defaultOf({ read, validate }: FillingCodec): unknown {
  const output = validate(undefined)
  const isDefault = output !== undefined && output !== REFUSED && looksSame(read(output), output)
  return isDefault ? output : undefined
}
