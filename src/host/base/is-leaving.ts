// Lets health checks see what the status of a node does not show: that `leave()` was called, since the status changes
// only when the node has finished its work, and that the other members go on without it.

import { partOf } from './copies.ts'

/** All copies of the package share these symbols. */
export const IS_LEAVING: unique symbol = Symbol.for('hearsay.isLeaving')
export const IS_OUTVOTED: unique symbol = Symbol.for('hearsay.isOutvoted')

/** False for an object that only imitates a node. */
export function isLeaving(node: object): boolean {
  return partOf(node, IS_LEAVING) === true
}

/** Whether the store shows that other members go on without this one. */
export function isOutvoted(node: object): boolean {
  return partOf(node, IS_OUTVOTED) === true
}
