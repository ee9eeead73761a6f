// Checks whether a merge function of an application gives the same result on all nodes. The order,
// the grouping and the number of merges must not matter.

import { equalBytes } from '../../core/index.ts'

/** A merge of values as bytes; values are equal if their bytes are. */
export type Merge = (one: Uint8Array, other: Uint8Array) => Uint8Array

/** The first law that a merge breaks for some values, as a sentence; undefined if it keeps all. */
export function brokenLaw(merge: Merge, values: readonly Uint8Array[]): string | undefined {
  for (const one of values) {
    for (const other of values) {
      const problem = brokenByTwo(merge, one, other)
      if (problem !== undefined) return problem
      const together = merge(one, other)
      for (const third of values) {
        if (!equalBytes(merge(together, third), merge(one, merge(other, third)))) {
          return 'it is not associative: the result for three values depends on their grouping'
        }
      }
    }
  }
  return undefined
}

function brokenByTwo(merge: Merge, one: Uint8Array, other: Uint8Array): string | undefined {
  const together = merge(one, other)
  if (!equalBytes(merge(one, one), one))
    return 'it is not idempotent: merging a value with itself must not change it'
  if (!equalBytes(together, merge(other, one))) {
    return 'it is not commutative: the result depends on the order of the two values'
  }
  if (equalBytes(merge(together, one), together) && equalBytes(merge(together, other), together)) {
    return undefined
  }
  return 'it is not idempotent: merging the same value again must not change the result'
}
