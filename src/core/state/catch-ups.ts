// How far this node has caught up with each member. Calls of `sync` are numbered, and a comparison
// counts for all calls before its start. So the number of messages does not grow with the calls.

/** The progress with one member. */
export class Asked {
  /** The last call for which this node has caught up with it. */
  caughtUp = 0
  /** Comparisons and pulls since then. */
  tries = 0
  /** The salt of the last comparison, and the last call before its start. */
  comparison = { salt: 0, call: 0 }
  /** When to try again. */
  againMs = Number.NEGATIVE_INFINITY
  /** When the first comparison began that it has not answered. */
  unansweredMs = Number.POSITIVE_INFINITY
}

export class CatchUps {
  /** The number of the last call. */
  calls = 0
  readonly askedByName = new Map<string, Asked>()

  heldBy(name: string): number {
    return this.askedByName.get(name)?.caughtUp ?? 0
  }
}
