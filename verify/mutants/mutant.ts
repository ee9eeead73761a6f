// The interface of a defect: text replacements in a copy of the sources, which is compiled
// separately, so that production code has no switches for it. Text that does not occur exactly once
// is an error, since the defect would change nothing.

import type { FaultKind, Plan } from '../api-storm/plan.ts'

interface Situation extends Partial<Omit<Plan, 'faults' | 'seed'>> {
  readonly workloads: readonly string[]
  readonly faults: readonly (readonly [kind: FaultKind, atMs: number, forMs: number])[]
}

export interface Patch {
  /** Path below `src/core`; below `src` for the storms of the API. */
  readonly file: string
  readonly find: string
  readonly replace: string
}

export interface Mutant {
  readonly name: string
  /** A short description of the defect. */
  readonly defect: string
  /** The intended invariant, or `model` for the naive model; others may find the defect first. */
  readonly aim: string
  readonly patches: readonly Patch[]
  /** A seed that is known to find it; it runs first. */
  readonly seed?: number
  /** For the storms of the API: the workloads and faults that expose it. */
  readonly situation?: Situation
  /** Random seeds find it so seldom that the known one runs first in a full search, too. */
  readonly isRare?: boolean
  /** The tests that must find it, if not those of the other defects in its table. */
  readonly by?: Hunters
}

/** The checks that can find a defect; `proofs` is `npm run verify prove`, `tests` one test file. */
export type Hunters =
  | 'storms'
  | 'storms of state'
  | 'storms of the API'
  | 'storms of jobs'
  | 'storms of presence'
  | 'proofs'
  | 'tests'

/** A mutant of one patch, whose `aim` is the test file that must fail. */
export type TestedRow = Pick<Mutant, 'name' | 'defect' | 'aim'> & Patch
