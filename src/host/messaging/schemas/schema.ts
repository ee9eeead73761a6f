// Checks values with a Standard Schema, for typed messages and shared maps.

import type { Codec } from '../../api/shared-api.ts'
import type { SchemaIssue, SchemaResult, StandardSchema } from '../../api/standard-schema.ts'
import { isThenable } from '../../base/async/listeners.ts'
import { type ContentCodec, codecOf, codecs, contentCodec } from '../../base/codecs.ts'
import { PROBLEM_LENGTH_MAX } from '../../base/json.ts'
import type { Content } from '../../base/payload.ts'
import { configError, isObject, show } from '../../base/texts.ts'
import { stripped } from './stripping.ts'

const PROBLEMS_MAX = 10
const DEPTH_MAX = 32
const ASYNC_SCHEMA =
  'the schema returned a promise; move checks that are async or that throw into the listener'
const AFTER_JSON =
  'JSON turns dates into strings and instances into plain objects, so let the schema accept those, as z.coerce.date() does'

/** A codec with a schema. It encodes the input of the schema, so that transforms apply once, at the reader. */
export class SchemaCodec {
  readonly isJson: boolean
  readonly #codec: ContentCodec<unknown>
  readonly #schema: StandardSchema['~standard']

  constructor(schema: StandardSchema, codec: Codec<unknown> | undefined) {
    if (!isSchema(schema)) {
      throw configError(
        `schema: a Standard Schema expected, as zod 3.24 and valibot 1 or later make, got ${show(schema)}`,
      )
    }
    this.isJson = codecOf(codec).encode === codecs.json().encode
    this.#codec = contentCodec(codecOf(codec))
    this.#schema = schema['~standard']
  }

  /** Returns the output of the schema, or throws `HEARSAY_CONFIG` with `problems`. */
  readonly validate = (value: unknown): unknown => this.#outputOf(value)

  encode(value: unknown): Uint8Array {
    return this.#codec.encode(this.known(value, this.validate(value)))
  }

  /** The value without the fields that the schema strips. */
  known(value: unknown, output: unknown): unknown {
    return stripped(value, output, this)
  }

  /** Throws if the schema refuses a value after its way through JSON. */
  checkAfterJson(value: unknown, content: Content): void {
    if (this.isJson && !survivesJson(value)) this.#outputOf(this.#codec.read(content), AFTER_JSON)
  }

  decode(content: Content): unknown {
    return this.validate(this.#codec.read(content))
  }

  #outputOf(value: unknown, advice?: string): unknown {
    const result = this.#schema.validate(value)
    if (isPromise(result)) {
      // An unhandled rejection would end the process.
      result.then(undefined, () => {})
      throw configError(ASYNC_SCHEMA)
    }
    if (!result.issues) return result.value
    const problems = problemsOf(result.issues)
    throw configError(problems.concat(advice ?? []).join('; '), problems)
  }
}

/** True for plain data, which needs no second validation. A field that the schema strips may be circular. */
function survivesJson(value: unknown, depth = 0): boolean {
  if (typeof value !== 'object' || value === null) return value !== undefined
  const isPlain = Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype
  if (!isPlain || 'toJSON' in value || depth > DEPTH_MAX) return false
  return Object.values(value).every((part) => survivesJson(part, depth + 1))
}

const isPromise = (result: unknown): result is Promise<SchemaResult> => isThenable(result)

/** Some libraries make schemas that are functions. */
export function isSchema(value: unknown): boolean {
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
