// The interface of invariant checkers, and the class that runs them on each observation. A checker
// reads observations only, never a core, so that its tests can feed it a made-up log.

import type { Observation } from '../observation.ts'

/** Identifies an invariant. `S`: membership, events and packets. `I`: replicated state. */
export type CheckerId = `S${number}` | `I${number}`

/** An invariant that is checked at every observation. */
export interface Checker {
  readonly id: CheckerId
  /** The invariant in one sentence. */
  readonly statement: string
  /** Handles an observation; returns a description if it breaks the invariant. */
  observe(observation: Observation): string | undefined
}

/** Thrown out of the run by the observation that broke an invariant. */
export class InvariantViolation extends Error {
  readonly id: CheckerId

  constructor(checker: Checker, observation: Observation, what: string) {
    const { atMs, observer } = observation
    super(`${checker.id} (${checker.statement}) broken at ${atMs} ms by ${observer}: ${what}`)
    this.name = 'InvariantViolation'
    this.id = checker.id
  }
}

/** Passes each observation to all checkers and throws the first violation. */
export class Watch {
  #checkers: readonly Checker[]

  constructor(checkers: readonly Checker[]) {
    this.#checkers = checkers
  }

  observe(observation: Observation): void {
    for (const checker of this.#checkers) {
      const what = checker.observe(observation)
      if (what !== undefined) throw new InvariantViolation(checker, observation, what)
    }
  }
}
