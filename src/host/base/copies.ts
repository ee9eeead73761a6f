// Keeps the state that all copies of this package must share. Bundlers, workspaces and hot reload load a
// module several times in one process, and each copy has its own variables and classes. Applications also wrap
// a node in a proxy, which has another identity. So no module keeps such state in a variable or a `WeakMap` of its own.
//
// The first copy that asks for a name makes its value, and later releases may receive that value. So give a
// value a new name if its shape changes, and never test it with `instanceof`.

// Not from the core's index: `import 'hearsay'` loads this file, and must not load the core.
import { HearsayError } from '../../core/contract/errors.ts'

/**
 * The property of a node that leads to the node itself. Deep proxies wrap each object that they return, but no result
 * of a call. Other proxies wrap each method, and expect a string as its name. So this is an object with an ordinary method.
 */
export const HANDLE: unique symbol = Symbol.for('hearsay.handle')
/** The same as a method of the node, for proxies that wrap the methods of its objects, such as those of `state`. */
export const ITSELF: unique symbol = Symbol.for('hearsay.itself')
/** The property with the named values, of a node and of `globalThis`. */
export const VALUES: unique symbol = Symbol.for('hearsay.values')

export type Values = Map<string, unknown>

/** The node behind any proxy or wrapper. Undefined for anything else. */
export function itselfOf<T extends object>(node: T): T | undefined {
  const given = Object(node)
  try {
    const found = given[HANDLE]?.node?.()
    if (found?.[VALUES]) return found
  } catch {
    // A proxy may also wrap or hide the objects of a node, and pass its methods on.
  }
  return given[ITSELF]?.()
}

/** A property of the node behind any proxy or wrapper. Undefined for anything else. */
export function partOf<T>(node: object, key: symbol): T | undefined {
  return Object(itselfOf(node))[key]
}

/** Throws for anything but a node, and for the node of a release whose parts have another shape. */
export function requiredPart<T>(node: object, key: symbol): T {
  const part = partOf<T>(node, key)
  if (part !== undefined) return part
  const text = 'node: not a node of this release of hearsay; pass the result of await createNode()'
  throw new HearsayError('HEARSAY_CONFIG', text)
}

/** The value of this name that belongs to a node. It is freed with the node. */
export function ofNode<T>(node: object, name: string, make: () => T): T {
  return kept(requiredPart<Values>(node, VALUES), name, make)
}

/** The value of this name that belongs to the thread. */
export function ofProcess<T>(name: string, make: () => T): T {
  const all = globalThis as { [VALUES]?: Values }
  all[VALUES] ??= new Map()
  return kept(all[VALUES], name, make)
}

function kept<T>(values: Values, key: string, make: () => T): T {
  const known = values.get(key) as T | undefined
  if (known !== undefined) return known
  const made = make()
  values.set(key, made)
  return made
}
