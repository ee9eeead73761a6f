// Finds the time for which a scheduler started a job. Each process starts it a little later, and a busy
// one much later; the planned time is the same for all.

/** The first planned time after another one, both as Unix time. */
export type Next = (afterMs: number) => number | undefined

/** What a scheduler tells about its times. */
export interface Times {
  /** The planned time of this run, if the scheduler states it. */
  readonly atMs?: number | undefined
  readonly next?: Next
  /** The scheduler has waited for its next time since then. Undefined if it is stopped, so that the call was made by hand. */
  readonly sinceMs?: number | undefined
}

/** A timer may ring this much before its time. */
export const EARLY_MS = 50
/** Within this delay, any call belongs to the last planned time. The key of that run has not expired yet. */
export const LATE_MS_MAX = 256_000
const SECOND_MS = 1000

/** The planned second of the present run, as Unix time; the present second if there is none. */
export function plannedMs(schedule: Times, nowMs: number): number {
  return Math.floor((find(schedule, nowMs) ?? nowMs + EARLY_MS) / SECOND_MS) * SECOND_MS
}

/** Undefined for a call by hand, and if the schedule is unknown. */
export function find({ atMs, next, sinceMs }: Times, nowMs: number): number | undefined {
  const latestMs = nowMs + EARLY_MS
  let foundMs = atMs
  for (let lateMs = SECOND_MS; next !== undefined && lateMs <= LATE_MS_MAX; lateMs *= 2) {
    foundMs ??= lastUntil(next, latestMs - lateMs, latestMs)
  }
  if (foundMs !== undefined || sinceMs === undefined) return foundMs
  const missedMs = next?.(sinceMs + EARLY_MS)
  return missedMs !== undefined && missedMs <= latestMs ? missedMs : undefined
}

/** The last planned time after `fromMs` that is not after `untilMs`. */
function lastUntil(next: Next, fromMs: number, untilMs: number): number | undefined {
  let last: number | undefined
  for (let at = next(fromMs); at !== undefined && at <= untilMs; at = next(at)) {
    if (at <= (last ?? fromMs)) return last
    last = at
  }
  return last
}
