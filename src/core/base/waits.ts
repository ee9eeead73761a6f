// The formulas that stretch a wait by this member's own lag. A member that reads its input late would
// otherwise take its own delay for the silence of others, and begin repairs that add to its load.
// `swim/awareness.ts` measures the lag. On a calm member, each formula returns the usual time.
//
//   when the wait ends, the member            use            stretched by
//   counts an answer as late, or asks again   answerWaitMs   the patience
//   checks, pings or dials a silent member    silenceMs      the patience, and at least the grace
//   gives up a vote or a step of the council  silenceMs      the same
//   abandons a dial that has not connected    connectMs      the patience, and at least a third of the grace
//   repeats a repair that has failed          pauseMs        at least the grace
//   asks again for a missing event            askAgainMs     at least a third of the grace
//   fails the messages that wait              giveUpMs       the patience and the whole grace
//   follows a change of its neighbours        followMs       four times the patience
//   suspects the target of a probe            probeExtraMs   the patience; in a large cluster, at least the grace
//
// A time limit that the application has passed is never stretched.

/** The host reads this from `Paths`, and the core from `Awareness.lag`. */
export interface OwnLag {
  /** The further time that a busy member gives each answer; 0 among fewer than 50 members. */
  readonly patienceMs: number
  /** The longest silence that the lag explains; 0 unless the member is behind. */
  readonly graceMs: number
}

type Patience = Pick<OwnLag, 'patienceMs'>
type Grace = Pick<OwnLag, 'graceMs'>

export function answerWaitMs({ patienceMs }: Patience, usualMs: number): number {
  return usualMs + patienceMs
}

export function silenceMs(lag: OwnLag, usualMs: number): number {
  return pauseMs(lag, answerWaitMs(lag, usualMs))
}

/** The system of the other member answers a dial, so only one of the three lags of a grace counts. */
export function connectMs(lag: OwnLag, usualMs: number): number {
  return Math.max(answerWaitMs(lag, usualMs), lag.graceMs / 3)
}

/** The news that the other member has gone may still wait in this member's own input. */
export function pauseMs({ graceMs }: Grace, usualMs: number): number {
  return Math.max(usualMs, graceMs)
}

/** A third leaves time for several requests before the event is given up. */
export function askAgainMs({ graceMs }: Grace, usualMs: number): number {
  return Math.max(usualMs, graceMs * (1 / 3))
}

export function giveUpMs(lag: OwnLag, usualMs: number): number {
  return answerWaitMs(lag, usualMs) + lag.graceMs
}

/** The batches of joins of a busy member are seconds apart, and each brings other neighbours. */
export function followMs({ patienceMs }: Patience, usualMs: number): number {
  return usualMs + 4 * patienceMs
}

/**
 * The time that a probe gets beyond `usualMs`. Small clusters get no grace, since their stated times
 * of detection rest on the probes.
 */
export function probeExtraMs(lag: OwnLag, usualMs: number, isLarge: boolean): number {
  return isLarge ? Math.max(lag.patienceMs, lag.graceMs - usualMs) : lag.patienceMs
}
