// Shared maps of keys to values of the application's own types. In `map`, the later write wins.
// `multi` keeps values that were written at the same time. In `custom`, the application merges
// them.

import { copyBytes } from '../../core/base/bytes.ts'
import type { Millis, SharedItem, SlotOp } from '../../core/index.ts'
import type { Codec } from '../api/shared-api.ts'
import type {
  CustomChange,
  MapChange,
  MapMeta,
  MapWriteOptions,
  MultiChange,
  SharedCustom,
  SharedMap,
  SharedMulti,
} from '../api/shared-kinds-api.ts'
import {
  checkFunction,
  checkKey,
  checkStateOptions,
  checkText,
  readFlag,
} from '../base/arguments.ts'
import { type SharedParts, SharedSpace, type ValueOf, type View } from './shared-space.ts'

type Keyed<C> = Exclude<C, { kind: 'gap' }>

/** A codec whose schema may transform the values that it reads. */
export interface MapCodec<In, T> extends Pick<Codec<T>, 'decode'> {
  encode(value: In, present?: () => Uint8Array | undefined): Uint8Array
  /** Only with a schema: the bytes of an update of the present ones. */
  edit?(present: Uint8Array, value: In): Uint8Array
}

export interface CodedParts<In, T = In> extends SharedParts {
  readonly codec: MapCodec<In, T>
  /** The codec neither changes nor keeps the bytes that it decodes, so it needs no copy. */
  readonly isBuiltIn: boolean
  /** Counts a value that the codec cannot read, and returns the error for the caller. */
  readonly unreadable: (key: string, cause: unknown) => Error
}

/** A value that cannot be read must not look like a missing one, which the application might overwrite. */
function open<T>(parts: CodedParts<never, T>, key: string, bytes: Uint8Array): T {
  try {
    return parts.codec.decode(parts.isBuiltIn ? bytes : copyBytes(bytes))
  } catch (error) {
    throw parts.unreadable(key, error)
  }
}

// ---- the later write wins ---------------------------------------------------------------

export interface MapParts<In, T> extends CodedParts<In, T> {
  readonly selfName: string
  readonly ttlMs: Millis | undefined
  /** Unix time. */
  readonly unixMs: () => Millis
}

export function sharedMap<In, T>(parts: MapParts<In, T>, map: string): SharedMap<In, T> {
  const { codec } = parts
  const space = new SharedSpace(parts, 'register', map)
  const hasSchema = codec.edit !== undefined
  const entryOf = (key: string, register: ValueOf<'register'>, item: SharedItem) => {
    const { writer, writtenMs, counter, expiresMs, lease, slots } = metaOf(register, item)
    const value = open(parts, key, register.value)
    return Object.freeze({ key, value, writer, writtenMs, counter, expiresMs, lease, slots })
  }
  const find = (key: string) => {
    checkText('key', key)
    return bytesOf(parts, space, key)
  }
  return {
    name: map,
    get size() {
      return space.size
    },
    values(prefix = '') {
      checkText('prefix', prefix)
      const values: T[] = []
      for (const key of space.keys(prefix)) {
        const bytes = bytesOf(parts, space, key)
        if (bytes !== undefined) values.push(open(parts, key, bytes))
      }
      return values
    },
    async set(key, value, options = {}) {
      checkKey(key)
      const present = hasSchema ? () => parts.reads.valueView?.(map, key) : undefined
      const bytes = codec.encode(value, present)
      return await space.put(key, setOp(parts, options, bytes), options)
    },
    get(key) {
      const bytes = find(key)
      return bytes && open(parts, key, bytes)
    },
    async delete(key, options = {}) {
      checkKey(key)
      return await space.put(key, { lattice: 'register', kind: 'delete' }, options)
    },
    async update(key, next, options = {}) {
      checkKey(key)
      checkFunction('next', next)
      checkStateOptions(options)
      readFlag('lease', options)
      const op = () => updateOp(parts, { key, next, options }, space.find(key)?.value)
      return await space.update(key, options, op)
    },
    has(key) {
      const bytes = find(key)
      if (bytes !== undefined && hasSchema) open(parts, key, bytes)
      return bytes !== undefined
    },
    meta(key) {
      checkText('key', key)
      const found = space.find(key)
      return found && Object.freeze(metaOf(found.value, found.item))
    },
    keys(prefix = '') {
      checkText('prefix', prefix)
      return space.heldKeys(prefix)
    },
    entries(prefix = '') {
      checkText('prefix', prefix)
      return space.list(prefix, entryOf)
    },
    watch: (options) => space.watch(mapView(parts), options),
  }
}

interface Update<In, T> {
  readonly key: string
  readonly next: (value: T | undefined) => In | undefined
  readonly options: MapWriteOptions
}

function updateOp<In, T>(
  parts: MapParts<In, T>,
  { key, next, options }: Update<In, T>,
  present: ValueOf<'register'> | undefined,
): SlotOp | undefined {
  const { codec } = parts
  const value = next(present && open(parts, key, present.value))
  if (value === undefined) return undefined
  const bytes = (present && codec.edit?.(present.value, value)) ?? codec.encode(value)
  return setOp(parts, options, bytes, present)
}

/** An update passes the value that it replaces, and keeps its end, or its lease on this node, unless it names another. */
function setOp(
  parts: Pick<MapParts<never, unknown>, 'selfName' | 'ttlMs' | 'unixMs'>,
  options: MapWriteOptions,
  value: Uint8Array,
  replaced?: ValueOf<'register'>,
): SlotOp {
  const givenMs = checkStateOptions(options).ttlMs
  const isEndKept = givenMs === undefined && replaced?.endsMs !== undefined
  const ttlMs = givenMs ?? parts.ttlMs
  const newEndMs = ttlMs === undefined ? undefined : Math.ceil(parts.unixMs() + ttlMs)
  const hasLease = replaced?.lease === true && replaced.writer.name === parts.selfName
  const lease = readFlag('lease', options) || (hasLease && options.lease === undefined)
  const endsMs = isEndKept ? replaced?.endsMs : newEndMs
  return { lattice: 'register', kind: 'set', value, endsMs, isEndKept, lease }
}

/** The encoded value of a key, which is no copy. */
function bytesOf(
  { checkRead, reads }: SharedParts,
  space: SharedSpace<'register'>,
  key: string,
): Uint8Array | undefined {
  if (reads.valueView === undefined) return space.find(key)?.value.value
  checkRead(space.name)
  return reads.valueView(space.name, key)
}

function metaOf(register: ValueOf<'register'>, { slots }: SharedItem): MapMeta {
  const { stamp, writer, endsMs: expiresMs, lease } = register
  const { ms: writtenMs, counter } = stamp
  return { writer: writer.name, writtenMs, counter, expiresMs, lease, slots }
}

function mapView<T>(parts: CodedParts<never, T>): View<'register', Keyed<MapChange<T>>> {
  return {
    // Spreading an entry would cost a quarter of a delivery.
    set(key, register, item) {
      const { writer, writtenMs, counter, expiresMs, lease, slots } = metaOf(register, item)
      const value = open(parts, key, register.value)
      return { kind: 'set', key, value, writer, writtenMs, counter, expiresMs, lease, slots }
    },
    gone: (key, kind) => ({ kind, key }),
  }
}

// ---- all that was written at once ---------------------------------------------------------

export function sharedMulti<T>(parts: CodedParts<T>, map: string): SharedMulti<T> {
  const { codec } = parts
  const space = new SharedSpace(parts, 'multi', map)
  const valuesOf = (key: string, { values }: ValueOf<'multi'>) =>
    values.map((bytes) => open(parts, key, bytes))
  const entryOf = (key: string, value: ValueOf<'multi'>) => ({ key, values: valuesOf(key, value) })
  const view: View<'multi', Keyed<MultiChange<T>>> = {
    set: (key, value) => ({ kind: 'set', ...entryOf(key, value) }),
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
    set: (key, { value }) => ({ kind: 'set', key, value: open(parts, key, value) }),
    gone: (key) => ({ kind: 'delete', key }),
  }
  return {
    name: map,
    async merge(key, value, options = {}) {
      checkKey(key)
      const bytes = codec.encode(value)
      check(bytes, space.held(key)?.value.value)
      return await space.put(key, { lattice: 'custom', kind: 'merge', value: bytes }, options)
    },
    get(key) {
      checkText('key', key)
      const found = space.find(key)
      return found && open(parts, key, found.value.value)
    },
    entries(prefix = '') {
      checkText('prefix', prefix)
      return space.list(prefix, (key, { value }) => ({ key, value: open(parts, key, value) }))
    },
    watch: (options) => space.watch(view, options),
  }
}
