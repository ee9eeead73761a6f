// The types beyond JSON and buffers that a message can keep. Each adapter chooses those that its
// Redis counterpart keeps.

import { types } from 'node:util'
import { isError } from '../host/base/thrown.ts'

interface ValueType {
  /** The texts that `restore` needs; undefined if the value has another type. */
  readonly describe: (value: unknown) => readonly string[] | undefined
  /** `plain` is the value as it arrives without its type. */
  readonly restore: (texts: readonly string[], plain: unknown) => unknown
}

const ERRORS = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError]
const VIEWS: readonly (new (buffer: ArrayBuffer) => object)[] = [
  DataView,
  Float32Array,
  Float64Array,
  Int8Array,
  Int16Array,
  Int32Array,
  Uint8Array,
  Uint8ClampedArray,
  Uint16Array,
  Uint32Array,
]

export type TypeName = 'binary' | 'date' | 'error' | 'number' | 'regexp'

export const VALUE_TYPES: Readonly<Record<TypeName, ValueType>> = {
  binary: {
    describe: (value) => {
      const isView = ArrayBuffer.isView(value) && !Buffer.isBuffer(value)
      return isView || types.isArrayBuffer(value) ? [value.constructor.name] : undefined
    },
    restore: ([name], plain) => {
      const { buffer } = Uint8Array.from(plain as Buffer)
      const View = VIEWS.find((one) => one.name === name)
      if (View !== undefined) return new View(buffer)
      return name === ArrayBuffer.name ? buffer : plain
    },
  },
  date: {
    describe: (value) => (types.isDate(value) ? [`${value.getTime()}`] : undefined),
    restore: ([ms]) => new Date(Number(ms)),
  },
  error: {
    describe: (value) =>
      isError(value) ? [value.name, value.message, value.stack ?? ''] : undefined,
    restore: ([name, message, stack], plain) => {
      const error = new (ERRORS.find((one) => one.name === name) ?? Error)(message)
      return Object.assign(error, plain, { name, message, stack })
    },
  },
  number: {
    describe: (value) =>
      typeof value === 'number' && !Number.isFinite(value) ? [`${value}`] : undefined,
    restore: ([text]) => Number(text),
  },
  regexp: {
    describe: (value) => (types.isRegExp(value) ? [value.source, value.flags] : undefined),
    restore: ([source = '', flags]) => new RegExp(source, flags),
  },
}
