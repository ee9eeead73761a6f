// The commands by which the host reports on leaves: members that only dial out.

import type { Address } from '../base/address.ts'

/** A change in how a leaf is reached. */
export type LeafCommand =
  /** The tunnel of a leaf has been silent or closed for too long. Outcome `ok`, at once. */
  | {
      readonly kind: 'tunnel-lost'
      readonly name: string
      readonly address: Address
      readonly silentMs: number
    }
  /** This leaf has a tunnel to a member again. Outcome `ok`, at once. */
  | { readonly kind: 'tunnel-renewed'; readonly name: string }
  /** Announces whether this node only dials out. Outcome `ok` or `leaving`, at once. */
  | { readonly kind: 'set-leaf'; readonly isLeaf: boolean }
