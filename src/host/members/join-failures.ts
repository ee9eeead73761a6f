// The failures of a join, as the error and the command line report them.

import { HearsayError } from '../../core/index.ts'
import type { JoinResult } from '../api/node-api.ts'

export type Failure = JoinResult['failures'][number]

/** Ports of one range with the same failure become one, whose address names the first and the last. */
export function inRanges(failures: readonly Failure[]): readonly Failure[] {
  const ranges = Map.groupBy(failures, ({ seed, detail }) => `${seed} ${detail}`)
  return [...ranges.values()].map((range) => {
    const [first, last] = [range[0], range.at(-1)] as [Failure, Failure]
    return first === last ? first : { ...first, address: `${first.address} to ${last.address}` }
  })
}

/** A join has reached no member. */
export class JoinError extends HearsayError {
  readonly #failures: readonly Failure[]

  constructor(
    message: string,
    details: Pick<HearsayError, 'problems'> & { reason: string },
    failures: readonly Failure[],
  ) {
    super('HEARSAY_JOIN_FAILED', message, details)
    this.#failures = failures
  }

  get failures(): readonly Failure[] {
    return this.#failures
  }
}
