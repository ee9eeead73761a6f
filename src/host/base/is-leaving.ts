// Lets health checks see that `leave()` was called. The status of the node changes only later, when it
// has finished its work and announces the leave.

import { partOf } from './copies.ts'

/** All copies of the package share the symbol. */
export const IS_LEAVING: unique symbol = Symbol.for('hearsay.isLeaving')

/** False for an object that only imitates a node. */
export function isLeaving(node: object): boolean {
  return partOf(node, IS_LEAVING) === true
}
