// Checks one reference value. If a sample deviates, all checks run once more with four times the
// runs and other seeds. Among thousands of checks at four standard errors a correct model fails one
// now and then, but not twice.

import { HearsayError } from '#internal/core'
import type { Cell, Effort } from './cell.ts'
import type { Check } from './checks.ts'
import { BadFile } from './fields.ts'

export interface Verdict {
  readonly place: string
  readonly label: string
  readonly checks: readonly Check[]
  /** Why the value cannot be checked, if so. */
  readonly problem: string | undefined
  /** Whether a second, larger sample was needed. */
  readonly rechecked: boolean
}

const MORE_RUNS = 4
const OTHER_SEED = 1_000_003

export function judge(cell: Cell, effort: Effort): Verdict {
  const { place, label } = cell
  const first = checkOnce(cell, effort)
  if (holds(first)) return { place, label, ...first, rechecked: false }
  const larger = { factor: effort.factor * MORE_RUNS, seed: effort.seed + OTHER_SEED }
  return { place, label, ...checkOnce(cell, larger), rechecked: true }
}

/** True if the value could be checked and all figures agree. */
export function holds({ checks, problem }: Pick<Verdict, 'checks' | 'problem'>): boolean {
  return problem === undefined && checks.every((check) => check.holds)
}

function checkOnce(cell: Cell, effort: Effort): Pick<Verdict, 'checks' | 'problem'> {
  try {
    return { checks: cell.check(effort), problem: undefined }
  } catch (error) {
    // A value with a missing figure or an invalid scenario counts as failed.
    if (error instanceof BadFile || error instanceof HearsayError) {
      return { checks: [], problem: error.message }
    }
    throw error
  }
}
