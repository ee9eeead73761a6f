// The table of all kinds of shared values, and how an operation changes a slot.

import { equalBytes } from '../../base/bytes.ts'
import { SLOT_BYTES_MAX, VALUE_BYTES_MAX } from '../../wire/state-limits.ts'
import { applyToCounter, counter } from './counter.ts'
import { type CustomRules, custom, encodeCustom } from './custom.ts'
import { applyToElement, cancelledIn, element } from './element.ts'
import { encodeNumber, max, min } from './extremes.ts'
import { flag, RAISED } from './flag.ts'
import type { Applied, Lattice, LatticeKind, SlotContext, SlotOp } from './lattice.ts'
import { applyToMulti, multi, overwrittenIn, stateOf } from './multi.ts'
import { applyToRegister, deletionOfWrite, register } from './register.ts'
import { tableOf } from './tables.ts'

export type { CustomRules } from './custom.ts'
export * from './lattice.ts'
export { leaseHolder, withoutLease } from './register.ts'
export { type SlotPlace, slotKey, slotPlace, slotPrefixBytes } from './slot-key.ts'

/** The lattice of each kind, and the application's merge rules for each map of custom values. */
export class Lattices {
  readonly #byKind: Readonly<Record<LatticeKind, Lattice>> = {
    register,
    counter,
    element,
    flag,
    max,
    min,
    multi,
    custom: custom(),
  }
  readonly #customByMap = new Map<string, Lattice>()

  /** Sets the merge rules of a map. The caller must compute earlier joins again. */
  define(map: string, rules: CustomRules): void {
    this.#customByMap.set(map, custom(rules))
  }

  isDefined(map: string): boolean {
    return this.#customByMap.has(map)
  }

  of(kind: LatticeKind, map: string): Lattice {
    const own = kind === 'custom' ? this.#customByMap.get(map) : undefined
    return own ?? this.#byKind[kind]
  }
}

/** Applies an operation to this node's slot of a key. */
export function applyOp(lattice: Lattice, op: SlotOp, context: SlotContext): Applied {
  const { own } = context
  const sizeBytes = 'value' in op && typeof op.value !== 'number' ? op.value.length : 0
  if (sizeBytes > VALUE_BYTES_MAX) return tooLarge(sizeBytes)
  const made = newSlot(lattice, op, context)
  const bytes = context.isPartial && made && own ? lattice.merge(own, made) : made
  if (bytes === undefined || (own !== undefined && equalBytes(bytes, own))) return { kind: 'same' }
  if (bytes.length > SLOT_BYTES_MAX) {
    // Custom values grow by the application's merge, other slots by the number of their writers.
    return op.lattice === 'custom' ? tooLarge(bytes.length) : { kind: 'too-many' }
  }
  return lattice.isSlot(bytes) ? { kind: 'slot', bytes } : { kind: 'too-many' }
}

/**
 * The part of a slot that says what was deleted, without its values; undefined if there is none. Only
 * these kinds need it: for the others, a later slot of the same writer says as much.
 */
export function deletionsIn(kind: LatticeKind, bytes: Uint8Array): Uint8Array | undefined {
  if (kind === 'multi') return overwrittenIn(bytes)
  return kind === 'element' ? cancelledIn(bytes) : undefined
}

/** The latest write of each writer that a slot names. Only these two kinds name writes. */
export function writesIn(kind: LatticeKind, bytes: Uint8Array) {
  if (kind === 'multi') return stateOf(bytes).map((row) => ({ version: row.seen, ...row }))
  return kind === 'element' ? tableOf(bytes).map((row) => ({ version: row.up, ...row })) : []
}

function tooLarge(sizeBytes: number): Applied {
  return { kind: 'too-large', what: 'value', sizeBytes, maxBytes: VALUE_BYTES_MAX }
}

function newSlot(lattice: Lattice, op: SlotOp, context: SlotContext): Uint8Array | undefined {
  switch (op.lattice) {
    case 'register':
      return context.isPartial ? deletionOfWrite(context) : applyToRegister(op, context)
    case 'counter':
      return applyToCounter(op, context)
    case 'element':
      return applyToElement(op, context)
    case 'flag':
      return unlessCovered(lattice, RAISED, context)
    case 'max':
    case 'min':
      return unlessCovered(lattice, encodeNumber(op.value), context)
    case 'multi':
      return applyToMulti(op, context)
    case 'custom':
      return unlessCovered(lattice, encodeCustom(op.value), context)
  }
}

/** Joins an offered value with this node's slot; undefined if the present join covers it. */
function unlessCovered(
  lattice: Lattice,
  offered: Uint8Array,
  { joined, own }: SlotContext,
): Uint8Array | undefined {
  if (joined !== undefined && lattice.covers(joined, offered)) return undefined
  return own === undefined ? offered : lattice.merge(own, offered)
}
