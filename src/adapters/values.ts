// Packs a value into the payload of a message: JSON with null instead of bytes, then those
// bytes, then a list of the types that JSON has lost.

import { types } from 'node:util'
import { LOST_MESSAGE, losesMessage } from '../host/base/json.ts'
import { configError } from '../host/base/texts.ts'
import { type TypeName, VALUE_TYPES } from './value-types.ts'

type Path = readonly (string | number)[]

/** The path of some bytes in the value, and how many they are. */
interface ChunkPath {
  readonly path: Path
  readonly size: number
}

type Typed = readonly [path: Path, type: TypeName, texts: readonly string[]]

/** A walk through a value, and what it has found. */
interface Walk {
  readonly kept: readonly TypeName[]
  readonly refusesErrors: boolean
  readonly path: (string | number)[]
  readonly chunks: Uint8Array[]
  readonly chunkPaths: ChunkPath[]
  readonly typed: Typed[]
}

const LENGTH_BYTES = 4

/** Like JSON, it leaves out functions, calls `toJSON`, and throws for cycles and `bigint`s. */
export function packValue(
  value: unknown,
  kept: readonly TypeName[] = [],
  refusesErrors = false,
): Uint8Array {
  const walk: Walk = { kept, refusesErrors, path: [], chunks: [], chunkPaths: [], typed: [] }
  const head = Buffer.from(JSON.stringify([plainOf(value, walk) ?? null, ...walk.chunkPaths]))
  const length = Buffer.alloc(LENGTH_BYTES)
  length.writeUInt32BE(head.length)
  if (walk.typed.length > 0) walk.chunks.push(Buffer.from(JSON.stringify(walk.typed)))
  return Buffer.concat([length, head, ...walk.chunks])
}

/** Unpacks a value; bytes are `Buffer`s. Throws if the message was not made by `packValue`. */
export function unpackValue(message: Uint8Array): unknown {
  const bytes = Buffer.from(message.buffer, message.byteOffset, message.length)
  const headEnd = LENGTH_BYTES + bytes.readUInt32BE(0)
  const [value, ...chunkPaths] = JSON.parse(bytes.toString('utf8', LENGTH_BYTES, headEnd))
  const root = { value }
  let at = headEnd
  for (const { path, size } of chunkPaths as ChunkPath[]) {
    const end = at + size
    if (!(end >= at && end <= bytes.length)) throw new Error('the message ends too early')
    replace(root, path, (plain) => {
      if (plain !== null) throw new Error('the message has no place for its bytes')
      // A copy, since the application may keep it, and change it.
      return Buffer.from(bytes.subarray(at, end))
    })
    at = end
  }
  const typed: Typed[] = at < bytes.length ? JSON.parse(bytes.toString('utf8', at)) : []
  for (const [path, type, texts] of typed) {
    replace(root, path, (plain) => VALUE_TYPES[type].restore(texts, plain))
  }
  return root.value
}

/** Copies a value for JSON, and notes its bytes and types. */
function plainOf(original: unknown, walk: Walk): unknown {
  const value = jsonOf(original, walk.path.at(-1))
  if (value === undefined || typeof value === 'function') return undefined
  noteType(original, walk)
  if (typeof value !== 'object' || value === null || types.isBoxedPrimitive(value)) return value
  const bytes = bytesOf(value)
  if (bytes !== undefined) {
    walk.chunks.push(bytes)
    walk.chunkPaths.push({ path: [...walk.path], size: bytes.length })
    return null
  }
  if (walk.refusesErrors && losesMessage(value))
    throw configError(`${['payload', ...walk.path].join('.')}: ${LOST_MESSAGE}`)
  const copy = Array.isArray(value) ? [] : Object.create(null)
  for (const key of Array.isArray(value) ? value.keys() : Object.keys(value)) {
    walk.path.push(key)
    copy[key] = plainOf(Reflect.get(value, key), walk)
    walk.path.pop()
  }
  return copy
}

function jsonOf(value: unknown, key: string | number = ''): unknown {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value
  return 'toJSON' in value && typeof value.toJSON === 'function' ? value.toJSON(`${key}`) : value
}

function noteType(value: unknown, { kept, path, typed }: Walk): void {
  for (const type of kept) {
    const texts = VALUE_TYPES[type].describe(value)
    if (texts !== undefined) typed.push([[...path], type, texts])
  }
}

function bytesOf(value: object): Uint8Array | undefined {
  if (value instanceof Uint8Array) return value
  if (types.isArrayBuffer(value)) return new Uint8Array(value)
  if (!ArrayBuffer.isView(value)) return undefined
  return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
}

/** Replaces a part of `root.value`. The path may only follow own properties. */
function replace(root: object, path: Path, change: (plain: unknown) => unknown): void {
  let parent = root
  let key: string | number = 'value'
  for (const next of path) {
    const child: unknown = Reflect.get(parent, key)
    if (typeof child !== 'object' || child === null || !Object.hasOwn(child, next)) {
      throw new Error('the message names a part that its value does not have')
    }
    parent = child
    key = next
  }
  Reflect.set(parent, key, change(Reflect.get(parent, key)))
}
