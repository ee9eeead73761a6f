// The shared values without keys (counters, flags, greatest and least numbers), and sets of texts.

import type {
  SetChange,
  SharedCounter,
  SharedExtreme,
  SharedFlag,
  SharedSet,
} from '../api/shared-kinds-api.ts'
import {
  checkKey,
  checkNumber,
  checkText,
  checkUnicode,
  checkWriteOptions,
} from '../base/arguments.ts'
import { checkNames } from '../base/option-names.ts'
import { type SharedParts, SharedSpace, type View } from './shared-space.ts'

/** The key of a value that is alone in its map. */
const ALONE = ''

const always = <T>(value: T) => ({ kind: 'set', value }) as const

/** How a flag or an extreme reports its changes: it is never deleted. */
const single = { gone: () => undefined }

export function sharedCounter(parts: SharedParts, map: string): SharedCounter {
  const space = new SharedSpace(parts, 'counter', map)
  return {
    name: map,
    async add(by = 1, options = {}) {
      checkNumber('by', by, { fits: Number.isSafeInteger, expected: 'a whole number' })
      return await space.put(ALONE, { lattice: 'counter', kind: 'add', by }, options)
    },
    delete: async (options = {}) =>
      await space.put(ALONE, { lattice: 'counter', kind: 'delete' }, options),
    get value() {
      return space.find(ALONE)?.value.value ?? 0
    },
    watch: (options) =>
      space.watch({ gone: () => always(0), set: (_, { value }) => always(value) }, options),
  }
}

export function sharedFlag(parts: SharedParts, map: string): SharedFlag {
  const space = new SharedSpace(parts, 'flag', map)
  return {
    name: map,
    raise: async (options = {}) =>
      await space.put(ALONE, { lattice: 'flag', kind: 'raise' }, options),
    get isRaised() {
      return space.find(ALONE) !== undefined
    },
    watch: (options) => space.watch({ ...single, set: () => always(true as const) }, options),
  }
}

export function sharedExtreme(
  parts: SharedParts,
  lattice: 'max' | 'min',
  map: string,
): SharedExtreme {
  const space = new SharedSpace(parts, lattice, map)
  return {
    name: map,
    async offer(value, options = {}) {
      checkNumber('value', value, { fits: Number.isFinite, expected: 'a finite number' })
      return await space.put(ALONE, { lattice, kind: 'offer', value }, options)
    },
    get value() {
      return space.find(ALONE)?.value.value
    },
    watch: (options) => space.watch({ ...single, set: (_, { value }) => always(value) }, options),
  }
}

type ElementChange = Exclude<SetChange, { kind: 'gap' }>

export function sharedSet(parts: SharedParts, map: string): SharedSet {
  const space = new SharedSpace(parts, 'element', map)
  const change =
    (kind: 'add' | 'remove') =>
    async (element: string, options = {}) => {
      if (kind === 'add') checkKey(element, 'element')
      else checkUnicode('element', element)
      return await space.put(element, { lattice: 'element', kind }, options)
    }
  const view: View<'element', ElementChange> = {
    set: (element) => ({ kind: 'add', element }),
    gone: (element) => ({ kind: 'remove', element }),
  }
  return {
    name: map,
    add: change('add'),
    remove: change('remove'),
    async clear(options = {}) {
      checkWriteOptions(options)
      checkNames('write', options)
      return await parts.clear(map, options)
    },
    has(element) {
      checkText('element', element)
      return space.find(element) !== undefined
    },
    values: () => space.keys(''),
    watch: (options) => space.watch(view, options),
  }
}
