// A flag: false until a member raises it, then true for ever.

import { EMPTY, equalBytes } from '../../base/bytes.ts'
import { type Lattice, PERMANENT } from './lattice.ts'

/** The only slot of a flag. A flag that was never raised has none. */
export const RAISED = Uint8Array.of(1)

export const flag: Lattice = {
  kind: 'flag',
  isSlot: (bytes) => equalBytes(bytes, RAISED),
  merge: (one, other) => (equalBytes(one, RAISED) || equalBytes(other, RAISED) ? RAISED : EMPTY),
  covers: (one, other) => equalBytes(one, RAISED) || !equalBytes(other, RAISED),
  read: (bytes) => (equalBytes(bytes, RAISED) ? { kind: 'flag' } : undefined),
  ...PERMANENT,
}
