// The interface of all kinds of shared values. A slot is a state of a join semilattice (a
// state-based CRDT, Shapiro et al. 2011). Merging is commutative, associative and idempotent. So
// members that hold the same slots read the same value, in whatever order the slots arrived.

import type { Stamp } from './clock.ts'

/** Most writers that one slot may name. A restarted member is a new writer. */
export const ACTORS_MAX = 4096

/** Each kind of shared value, and the letter with which its keys begin in a feed. */
export const LETTER_BY_KIND = {
  register: 'r',
  counter: 'c',
  element: 'e',
  flag: 'f',
  max: 'x',
  min: 'n',
  multi: 'm',
  custom: 'u',
} as const
export const LATTICE_KINDS = Object.keys(LETTER_BY_KIND) as readonly LatticeKind[]

/** The kind of a shared value, which decides how two writes are merged. */
export type LatticeKind = keyof typeof LETTER_BY_KIND

/** A writer: one process run of a member. */
export interface Actor {
  readonly name: string
  readonly generation: number
}

/** The value of a key as readers see it. */
export type SlotValue =
  | {
      readonly kind: 'register'
      readonly value: Uint8Array
      readonly stamp: Stamp
      readonly writer: Actor
      /** The Unix time at which it expires; undefined if it does not. */
      readonly endsMs: number | undefined
      /** Readers see it only while the process run of its writer goes on. */
      readonly lease: boolean
    }
  | { readonly kind: 'counter'; readonly value: number }
  /** The key is an element of the set. */
  | { readonly kind: 'element' }
  | { readonly kind: 'flag' }
  | { readonly kind: 'max' | 'min'; readonly value: number }
  /** Values that are not overwritten, sorted by bytes: several after concurrent writes. */
  | { readonly kind: 'multi'; readonly values: readonly Uint8Array[] }
  | { readonly kind: 'custom'; readonly value: Uint8Array }

/** One kind of shared value. No function throws on invalid bytes. */
export interface Lattice {
  readonly kind: LatticeKind
  /** Whether these bytes are a canonical state within all limits. Received slots must be. */
  isSlot(bytes: Uint8Array): boolean
  /** The canonical join of two states. It may exceed the limits of a slot. Skips invalid bytes. */
  merge(one: Uint8Array, other: Uint8Array): Uint8Array
  /** Whether `other` adds nothing to `one`: merging them gives `one`. */
  covers(one: Uint8Array, other: Uint8Array): boolean
  /** Whether the state is only a deletion, or has expired. */
  isTombstone(bytes: Uint8Array, wallMs: number): boolean
  /** The value at this wall time; undefined if there is none. */
  read(bytes: Uint8Array, wallMs: number): SlotValue | undefined
  /** The hybrid logical time of a register; undefined for other kinds. */
  stampOf(bytes: Uint8Array): Stamp | undefined
  /** The Unix time at which the value expires; Infinity if never. */
  endsAt(bytes: Uint8Array): number
}

/** The functions of a kind whose values have no stamp and never expire. */
export const TIMELESS = { stampOf: () => undefined, endsAt: () => Number.POSITIVE_INFINITY }
/** The same for a kind whose values cannot be deleted either. */
export const PERMANENT = { ...TIMELESS, isTombstone: () => false }

/** An operation on one key. */
export type SlotOp =
  | {
      readonly lattice: 'register'
      readonly kind: 'set'
      readonly value: Uint8Array
      /** The Unix time at which it expires, by the wall clock of this machine. */
      readonly endsMs?: number | undefined
      /** That time is the end of the present value, so it is already by the clock that members agree on. */
      readonly isEndKept?: boolean | undefined
      /** Readers see it only while this process run goes on. */
      readonly lease?: boolean | undefined
    }
  | { readonly lattice: 'register'; readonly kind: 'delete' }
  /** A whole number, negative to count down. */
  | { readonly lattice: 'counter'; readonly kind: 'add'; readonly by: number }
  | { readonly lattice: 'counter'; readonly kind: 'delete' }
  | { readonly lattice: 'element'; readonly kind: 'add' | 'remove' }
  | { readonly lattice: 'flag'; readonly kind: 'raise' }
  /** A finite number. */
  | { readonly lattice: 'max' | 'min'; readonly kind: 'offer'; readonly value: number }
  | { readonly lattice: 'multi'; readonly kind: 'set'; readonly value: Uint8Array }
  | { readonly lattice: 'multi'; readonly kind: 'delete' }
  | { readonly lattice: 'custom'; readonly kind: 'merge'; readonly value: Uint8Array }

/** The present state of a key, to which this node applies an operation. */
export interface SlotContext {
  /** The join of all slots of the key, including this node's; undefined if there are none. */
  readonly joined: Uint8Array | undefined
  /** For a deletion: `joined` has only the slots that it is to remove. Others, and a value in `own`, must stay. */
  readonly isPartial?: boolean | undefined
  /** This node's slot. */
  readonly own: Uint8Array | undefined
  readonly actor: Actor
  /** This node's sums in a deleted counter that it has forgotten. Other members may still hold that deletion. */
  readonly floor?: number | undefined
  /** The next version of this node's feed. */
  readonly dot: number
  /** Above every stamp given or received. Only registers use it. */
  readonly stamp: Stamp
}

/** The result of an operation on this node's slot. */
export type Applied =
  | { readonly kind: 'same' }
  | { readonly kind: 'slot'; readonly bytes: Uint8Array }
  | {
      readonly kind: 'too-large'
      readonly what: 'value'
      readonly sizeBytes: number
      readonly maxBytes: number
    }
  /** There are more writers than a slot may name, or a sum is beyond 2⁵³−1. */
  | { readonly kind: 'too-many' }
