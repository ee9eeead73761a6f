// Converts the values of typed messages to bytes and back, and checks them with their schema.

import { equalBytes, HearsayError } from '../../core/index.ts'
import type { MessageType } from '../api/messages-api.ts'
import type { Codec } from '../api/shared-api.ts'
import type { SchemaIssue, SchemaResult, StandardSchema } from '../api/standard-schema.ts'
import { isThenable } from '../async/listeners.ts'
import { checkedCodec, codecOf, codecs } from '../base/codecs.ts'
import { checkNames } from '../base/option-names.ts'
import { configError, isObject, show } from '../base/texts.ts'
import { failureText } from './failure.ts'
import { DecodedMessage, type ReceivedMessage } from './message.ts'
import { type StrippingParts, stripped } from './stripping.ts'
import type { MessageWarnings } from './warnings.ts'

const PROBLEMS_MAX = 10
const PROBLEM_LENGTH_MAX = 200
const ASYNC_SCHEMA =
  'the schema returned a promise; move checks that are async or that throw into the listener'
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
  readonly #schema: StandardSchema['~standard'] | undefined
  readonly #warnings: MessageWarnings
  readonly #stripping: StrippingParts

  constructor(subject: string, { codec, schema }: MessageType<unknown>, warnings: MessageWarnings) {
    if (schema !== undefined && !isSchema(schema)) {
      throw configError(
        `schema: a Standard Schema expected, as zod 3.24 and valibot 1 or later make, got ${show(schema)}`,
      )
    }
    this.#subject = subject
    this.#codec = checkedCodec(codecOf(codec))
    this.#schema = schema?.['~standard']
    this.#warnings = warnings
    this.#stripping = {
      isJson: codecOf(codec).encode === codecs.json().encode,
      validate: (value) => this.#validate(value),
    }
  }

  /** Encodes the input of the schema, so that its transforms apply once, at the receiver. */
  encode(value: unknown): Uint8Array {
    try {
      if (this.#schema === undefined) return this.#codec.encode(value)
      const output = this.#validate(value)
      if (value === undefined) return this.#encodeUndefined()
      return this.#codec.encode(stripped(value, output, this.#stripping))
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
      return new DecodedMessage(message, this.#validate(this.#decode(message.payload)))
    } catch (error) {
      const problem = failureText(error)
      this.#warnings.invalid(message, this.#subject, problem)
      return problem
    }
  }

  #encodeUndefined(): Uint8Array {
    if (this.#stripping.isJson) return new Uint8Array(0)
    try {
      const bytes = this.#codec.encode(undefined)
      return this.#codec.decode(bytes) === undefined ? bytes : UNDEFINED
    } catch {
      return UNDEFINED
    }
  }

  #decode(payload: Uint8Array): unknown {
    const isUndefined = this.#stripping.isJson
      ? payload.length === 0
      : equalBytes(payload, UNDEFINED)
    return isUndefined && this.#schema !== undefined ? undefined : this.#codec.decode(payload)
  }

  #validate(value: unknown): unknown {
    if (this.#schema === undefined) return value
    const result = this.#schema.validate(value)
    if (isPromise(result)) {
      // An unhandled rejection would end the process.
      result.then(undefined, () => {})
      throw configError(ASYNC_SCHEMA)
    }
    if (!result.issues) return result.value
    const problems = problemsOf(result.issues)
    throw configError(problems.join('; '), problems)
  }
}

const isPromise = (result: unknown): result is Promise<SchemaResult> => isThenable(result)

/** Some libraries make schemas that are functions. */
function isSchema(value: unknown): boolean {
  return typeof (value as Partial<StandardSchema> | null)?.['~standard']?.validate === 'function'
}

function problemsOf(issues: readonly SchemaIssue[]): readonly string[] {
  return Array.from(issues)
    .slice(0, PROBLEMS_MAX)
    .map(({ message, path = [] }) => {
      const keys = Array.from(path, (step) => String(isObject(step) ? step.key : step))
      return `${['value', ...keys].join('.')}: ${message}`.slice(0, PROBLEM_LENGTH_MAX)
    })
}
