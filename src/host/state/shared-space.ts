// One map of one kind, for the handles of shared values: writes, reads, watches. Makes no
// decisions; the core keeps the values.

import type {
  SharedChange,
  SharedItem,
  SlotOp,
  SlotPlace,
  SlotValue,
  StateReads,
} from '../../core/index.ts'
import type {
  SharedWatchOptions,
  WatchGap,
  WriteOptions,
  Written,
} from '../api/shared-kinds-api.ts'
import { checkWatchOptions, checkWriteOptions, readFlag } from '../base/arguments.ts'
import { checkNames } from '../base/option-names.ts'
import { show } from '../base/texts.ts'
import type { Watchers } from './watchers.ts'

/** A map of one kind. */
type Space = Omit<SlotPlace, 'key'>

export type KeyChange = Pick<SharedChange, 'kind' | 'key'>

/** The topic of the watches over a map. */
export const topicOf = ({ lattice, map }: Space) => `${lattice} ${map}`

/** The core gives this map a room of its own (core/state/room.ts). Presence reads it in the background, where no caller could handle an error. */
export const PRESENCE_MAP = 'hearsay.presence'

/** The result of a call that had nothing to write. */
export const NOTHING_DONE: Written = { acked: 1, needed: 1 }

/** One operation on one key, with its options. */
export interface SharedWrite {
  readonly map: string
  readonly key: string
  readonly op: SlotOp
  readonly options: WriteOptions
}

export const placeOf = ({ map, key, op }: SharedWrite): SlotPlace => ({
  lattice: op.lattice,
  map,
  key,
})

/** The name of a key in errors. */
export const titleOf = ({ map, key }: SlotPlace) => `${show(key)} in ${show(map)}`

export interface SharedParts {
  readonly reads: Pick<StateReads, 'slot' | 'valueView' | 'map' | 'keys' | 'size'>
  /** Throws while this node lacks the values. A watch needs no such check, since it gets them as changes. */
  readonly checkRead: (name: string) => void
  /** The same, but passes if values are missing for lack of room. */
  readonly checkReady: (name: string) => void
  readonly watchers: Watchers<KeyChange>
  /** The change that a watch has read last. All watches of a key get the same object, and share one look-up. */
  readonly lastRead: { change?: KeyChange; item?: SharedItem | undefined }
  /** Gives a write to the core; rejects if it fails. */
  readonly write: (write: SharedWrite) => Promise<Written>
  /** Removes all elements of a set. */
  readonly clear: (map: string, options: WriteOptions) => Promise<Written>
  /** Makes the write that `edit` returns, while no other member updates the key. */
  readonly update: (
    place: SlotPlace,
    options: WriteOptions,
    edit: () => SharedWrite | undefined,
  ) => Promise<Written>
}

/** The values of one kind. */
export type ValueOf<K extends SlotValue['kind']> = Extract<SlotValue, { kind: K }>

/** The form in which a handle reports changes. */
export interface View<K extends SlotValue['kind'], C> {
  /** The change for a key that exists. Throws if its value cannot be read. */
  readonly set: (key: string, value: ValueOf<K>, item: SharedItem) => C
  /** The change for a key that is gone. */
  readonly gone: (key: string, kind: 'delete' | 'expire') => C | undefined
}

export class SharedSpace<K extends SlotValue['kind']> {
  readonly #parts: SharedParts
  readonly #space: Space
  readonly #kind: K

  constructor(parts: SharedParts, kind: K, map: string) {
    this.#parts = parts
    this.#kind = kind
    this.#space = { lattice: kind, map }
  }

  get name(): string {
    return this.#space.map
  }

  put(key: string, op: SlotOp, options: WriteOptions = {}): Promise<Written> {
    checkWriteOptions(options)
    checkNames(op.lattice === 'register' && op.kind === 'set' ? 'mapSet' : 'write', options)
    return this.#parts.write({ map: this.#space.map, key, op, options })
  }

  /** The same for an operation that depends on the present value. */
  update(key: string, options: WriteOptions, next: () => SlotOp | undefined): Promise<Written> {
    checkWriteOptions(options)
    checkNames('mapSet', options)
    return this.#parts.update({ key, ...this.#space }, options, () => {
      const op = next()
      return op && { map: this.name, key, op, options }
    })
  }

  /** The number of keys of a map of registers. */
  get size(): number {
    this.#parts.checkRead(this.name)
    return this.#parts.reads.size(this.name)
  }

  /** A key and its value; undefined if there is none. */
  find(key: string): { readonly item: SharedItem; readonly value: ValueOf<K> } | undefined {
    this.#parts.checkRead(this.name)
    return this.held(key)
  }

  /** The same from whatever this node holds. */
  held(key: string) {
    const { lattice, map } = this.#space
    const item = this.#parts.reads.slot(lattice, map, key)
    if (item === undefined || !isOf(item.value, this.#kind)) return undefined
    return { item, value: item.value }
  }

  /** Keys that begin with `prefix`, sorted. */
  keys(prefix: string): readonly string[] {
    this.#parts.checkRead(this.name)
    return this.#keys(prefix)
  }

  /** The same also while the store is full, so that the application can delete some. */
  heldKeys(prefix: string): readonly string[] {
    this.#parts.checkReady(this.name)
    return this.#keys(prefix)
  }

  #keys(prefix: string): readonly string[] {
    const { lattice, map } = this.#space
    return this.#parts.reads.keys(lattice, map, prefix)
  }

  /** Keys that begin with `prefix`, converted by `see` and sorted by key. */
  list<R>(
    prefix: string,
    see: (key: string, value: ValueOf<K>, item: SharedItem) => R,
  ): readonly R[] {
    this.#parts.checkRead(this.name)
    const { lattice, map } = this.#space
    const seen: R[] = []
    for (const item of this.#parts.reads.map(lattice, map, prefix))
      if (isOf(item.value, this.#kind)) seen.push(see(item.key, item.value, item))
    return seen
  }

  /** Changes in the form of a handle. */
  watch<C>(
    view: View<K, C>,
    options: SharedWatchOptions = {},
  ): AsyncIterableIterator<C | WatchGap> {
    checkWatchOptions(options)
    checkNames('watch', options)
    const { prefix = '', signal } = options
    const keys = readFlag('initial', options) ? this.#keys(prefix) : []
    return this.#parts.watchers.open<C>(topicOf(this.#space), {
      prefix,
      signal,
      keyOf: ({ key }) => key,
      initial: keys.map((key) => ({ kind: 'set', key })),
      read: (change, isInitial) => this.#read(view, change, isInitial),
    })
  }

  #read<C>(view: View<K, C>, change: KeyChange, isInitial: boolean): C | undefined {
    const { kind, key } = change
    if (kind !== 'set') return view.gone(key, kind)
    const { lastRead, reads } = this.#parts
    if (lastRead.change !== change) lastRead.item = reads.slot(this.#kind, this.name, key)
    lastRead.change = change
    const { item } = lastRead
    if (item !== undefined && isOf(item.value, this.#kind)) return view.set(key, item.value, item)
    // The key may have changed again by now; then that change follows. Values that the application
    // merges are never deleted, so a missing one could not be merged here.
    return this.#kind === 'custom' && !isInitial ? view.gone(key, 'delete') : undefined
  }
}

function isOf<K extends SlotValue['kind']>(value: SlotValue, kind: K): value is ValueOf<K> {
  return value.kind === kind
}
