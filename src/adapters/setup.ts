// Checks the arguments of an adapter when it is set up, since its first run may come hours later.

import type { Node } from '../host/api/node-api.ts'
import { configError, show } from '../host/base/texts.ts'
import { messageOf } from '../host/base/thrown.ts'
import { warn } from './warn.ts'

/** Throws `HEARSAY_CONFIG` unless the node has the method that the adapter needs. */
export function checkNode(node: Node, method: keyof Node): void {
  if (typeof node?.[method] === 'function') return
  throw configError(`node: the result of await createNode() expected, got ${show(node)}`)
}

/** Warns of the error that `check` throws. A program with such an argument may work until the first run, so it goes on. */
export function warnOfArguments(adapter: string, check: () => void): void {
  try {
    check()
  } catch (error) {
    warn(`${adapter} has a wrong argument`, error, messageOf(error))
  }
}
