// Shared maps of keys to values of the application's own types. In `map`, the later write wins.
// `multi` keeps values that were written at the same time. In `custom`, the application merges
// them.

import { copyBytes } from '../../core/base/bytes.ts'
import type { HearsayError, Millis, SharedItem } from '../../core/index.ts'
import type { Codec } from '../api/shared-api.ts'
import type {
  CustomChange,
  MapChange,
  MapEntry,
  MapMeta,
  MapWriteOptions,
  MultiChange,
  SharedCustom,
  SharedMap,
  SharedMulti,
  Written,
} from '../api/shared-kinds-api.ts'
import {
  checkFunction,
  checkKey,
  checkStateOptions,
  checkText,
  configError,
  readFlag,
  show,
} from '../base/arguments.ts'
import { checkNames } from '../base/option-names.ts'
import type { WriteKind } from './map-schema.ts'
import { type SharedParts, SharedSpace, type ValueOf, type View } from './shared-space.ts'

type Keyed<C> = Exclude<C, { kind: 'gap' }>

/** A codec whose schema may transform the values that it reads. */
export interface MapCodec<In, T> extends Pick<Codec<In>, 'encode'>, Pick<Codec<T>, 'decode'> {
  /** Only with a schema: the bytes to store in place of the present ones. */
  overwrite?(present: Uint8Array, value: In, kind: WriteKind): Uint8Array
}

export interface CodedParts<In, T = In> extends SharedParts {
  readonly codec: MapCodec<In, T>
  /** Takes the error of the codec, for each value that it cannot read. */
  readonly onUnreadable: (key: string, error: unknown) => void
}

/** A decoded value in a box, because it may be undefined itself. */
interface Box<T> {
  readonly value: T
}

function open<T>(
  { codec, onUnreadable }: CodedParts<never, T>,
  key: string,
  bytes: Uint8Array,
): Box<T> | undefined {
  try {
    return { value: codec.decode(bytes) }
  } catch (error) {
    onUnreadable(key, error)
    return undefined
  }
}

/** The result of an update that wrote nothing. */
const NOTHING_DONE: Written = { acked: 1, needed: 1 }

// ---- the later write wins ---------------------------------------------------------------

export interface MapParts<In, T> extends CodedParts<In, T> {
  /** The codec neither changes nor keeps the bytes that it decodes, so it needs no copy. */
  readonly isBuiltIn: boolean
  readonly ttlMs: Millis | undefined
  /** Unix time. */
  readonly unixMs: () => Millis
}

/** An older `get` has nothing to do with a `set`. */
const EDIT_WITHIN_MS = 10_000

export function sharedMap<In, T>(parts: MapParts<In, T>, map: string): SharedMap<In, T> {
  const space = new SharedSpace(parts, 'register', map)
  const entryOf = (key: string, register: ValueOf<'register'>, item: SharedItem) => {
    const box = open(parts, key, register.value)
    if (box === undefined) return undefined
    const { writer, writtenMs, counter, expiresMs, lease, slots } = metaOf(register, item)
    const { value } = box
    return Object.freeze({ key, value, writer, writtenMs, counter, expiresMs, lease, slots })
  }
  /** A `set` that follows the `get` of its key is an edit, as in `set(key, { ...get(key), on })`. */
  let gotKey: string | undefined
  let gotMs = 0
  const followsGet = (key: string) => key === gotKey && parts.unixMs() - gotMs < EDIT_WITHIN_MS
  const write = (key: string, value: In, options: MapWriteOptions, kind: WriteKind) => {
    if (key === gotKey) gotKey = undefined
    return put(parts, space, { key, value, kind }, options)
  }
  /** The value of a key that exists and can be decoded. All reads use this, so that they agree. */
  const read = (key: string) => {
    checkText('key', key)
    const bytes = bytesOf(parts, space, key)
    return bytes && open(parts, key, bytes)
  }
  const boxes = (prefix: string) => space.keys(prefix).flatMap((key) => read(key) ?? [])
  return {
    name: map,
    get size() {
      return boxes('').length
    },
    values(prefix = '') {
      checkText('prefix', prefix)
      return boxes(prefix).map(({ value }) => value)
    },
    set: (key, value, options = {}) =>
      write(key, value, options, followsGet(key) ? 'set-after-get' : 'set'),
    get(key) {
      if (parts.codec.overwrite) [gotKey, gotMs] = [key, parts.unixMs()]
      return read(key)?.value
    },
    async delete(key, options = {}) {
      checkKey(key)
      return await space.put(key, { lattice: 'register', kind: 'delete' }, options)
    },
    async update(key, next, options = {}) {
      checkFunction('next', next)
      checkNames('mapSet', options)
      const found = read(key)
      const unread = found === undefined ? space.find(key) : undefined
      if (unread !== undefined) throw unreadable(map, key, unread.value)
      const value = next(found?.value)
      return value === undefined ? NOTHING_DONE : await write(key, value, options, 'update')
    },
    has: (key) => read(key) !== undefined,
    meta(key) {
      const found = read(key) && space.find(key)
      return found && Object.freeze(metaOf(found.value, found.item))
    },
    keys(prefix = '') {
      checkText('prefix', prefix)
      return space.keys(prefix)
    },
    entries(prefix = '') {
      checkText('prefix', prefix)
      return space.list(prefix, entryOf)
    },
    watch: (options) => space.watch(mapView(entryOf), options),
  }
}

async function put<In, T>(
  parts: MapParts<In, T>,
  space: SharedSpace<'register'>,
  { key, value, kind }: { readonly key: string; readonly value: In; readonly kind: WriteKind },
  options: MapWriteOptions,
): Promise<Written> {
  const { codec } = parts
  checkKey(key)
  const ttlMs = checkStateOptions(options).ttlMs ?? parts.ttlMs
  const endsMs = ttlMs === undefined ? undefined : Math.ceil(parts.unixMs() + ttlMs)
  const lease = readFlag('lease', options)
  const present = codec.overwrite && bytesOf(parts, space, key)
  const bytes = (present && codec.overwrite?.(present, value, kind)) ?? codec.encode(value)
  const op = { lattice: 'register', kind: 'set', value: bytes, endsMs, lease } as const
  return await space.put(key, op, options)
}

/** The encoded value of a key. A codec of the application gets a copy. */
function bytesOf(
  {
    checkRead,
    reads,
    isBuiltIn,
  }: Pick<MapParts<never, unknown>, 'checkRead' | 'reads' | 'isBuiltIn'>,
  space: SharedSpace<'register'>,
  key: string,
): Uint8Array | undefined {
  if (reads.valueView === undefined) return space.find(key)?.value.value
  checkRead(space.name)
  const view = reads.valueView(space.name, key)
  return isBuiltIn ? view : view && copyBytes(view)
}

/**
 * The error of an update if the codec cannot read the value. The update would otherwise start from
 * nothing, and overwrite a value that others can read.
 */
function unreadable(map: string, key: string, { writer }: ValueOf<'register'>): HearsayError {
  const what = `update: the codec of map(${show(map)}) cannot read ${show(key)} as ${writer.name} wrote it`
  return configError(
    `${what}; use the codec of ${writer.name}, or set() or delete() to overwrite it`,
  )
}

function metaOf(register: ValueOf<'register'>, { slots }: SharedItem): MapMeta {
  const { stamp, writer, endsMs: expiresMs, lease } = register
  const { ms: writtenMs, counter } = stamp
  return { writer: writer.name, writtenMs, counter, expiresMs, lease, slots }
}

function mapView<T>(
  entryOf: (key: string, value: ValueOf<'register'>, item: SharedItem) => MapEntry<T> | undefined,
): View<'register', Keyed<MapChange<T>>> {
  return {
    set(key, value, item) {
      const entry = entryOf(key, value, item)
      return entry && { kind: 'set', ...entry }
    },
    gone: (key, kind) => ({ kind, key }),
  }
}

// ---- all that was written at once ---------------------------------------------------------

export function sharedMulti<T>(parts: CodedParts<T>, map: string): SharedMulti<T> {
  const { codec } = parts
  const space = new SharedSpace(parts, 'multi', map)
  const valuesOf = (key: string, { values }: ValueOf<'multi'>) =>
    values.flatMap((bytes) => {
      const box = open(parts, key, bytes)
      return box === undefined ? [] : [box.value]
    })
  const entryOf = (key: string, value: ValueOf<'multi'>) => {
    const values = valuesOf(key, value)
    return values.length === 0 ? undefined : { key, values }
  }
  const view: View<'multi', Keyed<MultiChange<T>>> = {
    set(key, value) {
      const entry = entryOf(key, value)
      return entry && { kind: 'set', ...entry }
    },
    gone: (key) => ({ kind: 'delete', key }),
  }
  return {
    name: map,
    async set(key, value, options = {}) {
      checkKey(key)
      const op = { lattice: 'multi', kind: 'set', value: codec.encode(value) } as const
      return await space.put(key, op, options)
    },
    async delete(key, options = {}) {
      checkKey(key)
      return await space.put(key, { lattice: 'multi', kind: 'delete' }, options)
    },
    get(key) {
      checkText('key', key)
      const found = space.find(key)
      return found === undefined ? [] : valuesOf(key, found.value)
    },
    entries(prefix = '') {
      checkText('prefix', prefix)
      return space.list(prefix, entryOf)
    },
    watch: (options) => space.watch(view, options),
  }
}

// ---- merged by the application --------------------------------------------------------------

export interface CustomParts<T> extends CodedParts<T> {
  /** Throws if a value is invalid, or if merging it with the present one breaks a law. */
  readonly check: (bytes: Uint8Array, present: Uint8Array | undefined) => void
}

export function sharedCustom<T>(parts: CustomParts<T>, map: string): SharedCustom<T> {
  const { codec, check } = parts
  const space = new SharedSpace(parts, 'custom', map)
  const view: View<'custom', Keyed<CustomChange<T>>> = {
    set(key, { value: bytes }) {
      const box = open(parts, key, bytes)
      return box && { kind: 'set', key, value: box.value }
    },
    gone: (key) => ({ kind: 'delete', key }),
  }
  return {
    name: map,
    async merge(key, value, options = {}) {
      checkKey(key)
      const bytes = codec.encode(value)
      check(bytes, space.find(key)?.value.value)
      return await space.put(key, { lattice: 'custom', kind: 'merge', value: bytes }, options)
    },
    get(key) {
      checkText('key', key)
      const found = space.find(key)
      return found && open(parts, key, found.value.value)?.value
    },
    entries(prefix = '') {
      checkText('prefix', prefix)
      return space.list(prefix, (key, { value: bytes }) => {
        const box = open(parts, key, bytes)
        return box && { key, value: box.value }
      })
    },
    watch: (options) => space.watch(view, options),
  }
}
