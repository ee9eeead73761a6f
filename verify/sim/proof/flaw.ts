// The errors that a random schedule can find: four kinds of wrong replicas, or an exception in a
// core.

/** The kinds of errors that a check of replicated state can find. */
export const FLAWS = ['divergence', 'resurrection', 'lost', 'regression', 'error'] as const

/** The kind of an error of replicated state. */
export type FlawKind = (typeof FLAWS)[number]

/** An error of replicated state, found by a random schedule. */
export interface Flaw {
  /**
   * `divergence`: replicas differ from each other, or hold a value that no member wrote.
   * `resurrection`: a deleted key is read again. `lost`: a write is missing that a member reported
   * as held. `regression`: a reader sees an older value than before. `error`: a core threw.
   */
  readonly kind: FlawKind
  readonly what: string
}

export class FlawFound extends Error {
  readonly flaw: Flaw

  constructor(kind: FlawKind, what: string) {
    super(`${kind}: ${what}`)
    this.name = 'FlawFound'
    this.flaw = { kind, what }
  }
}
