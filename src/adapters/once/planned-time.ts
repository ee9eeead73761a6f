// Finds the time for which a scheduler started a job. Each process starts it a little later, and a busy
// one much later; the planned time is the same for all.

/** The first planned time after another one, both as Unix time. */
export type Next = (afterMs: number) => number | undefined

/** What a scheduler tells about its times. */
export interface Times {
  /** The planned time of this run, if the scheduler states it. */
  readonly atMs?: number | undefined
  readonly next?: Next
}

/** A timer may ring this much before its time. */
export const EARLY_MS = 50
/** The longest delay after which the planned time is still found. */
const LATE_MS_MAX = 256_000
const SECOND_MS = 1000

/** The planned second of the present run, as Unix time; the present second if there is none. */
export function plannedMs(schedule: Times, nowMs: number): number {
  return Math.floor((find(schedule, nowMs) ?? nowMs + EARLY_MS) / SECOND_MS) * SECOND_MS
}

/** By how many whole seconds a scheduler is late, in milliseconds; 0 if the planned time is not a recent one. */
export function delayMs(atMs: number, nowMs: number): number {
  const ms = Math.floor((nowMs - atMs) / SECOND_MS) * SECOND_MS
  return ms > 0 && ms <= LATE_MS_MAX ? ms : 0
}

/** Whether a run may be too late to find its planned time. It is not if none has passed since the previous run. */
export function mayBeTooLate(schedule: Times, nowMs: number, previousMs?: number): boolean {
  const foundMs = find(schedule, nowMs)
  if (foundMs !== undefined) return nowMs - foundMs > LATE_MS_MAX
  return previousMs === undefined || (schedule.next?.(previousMs) ?? nowMs) < nowMs
}

function find({ atMs, next }: Times, nowMs: number): number | undefined {
  const latestMs = nowMs + EARLY_MS
  let foundMs = atMs
  for (let lateMs = SECOND_MS; next !== undefined && lateMs <= LATE_MS_MAX; lateMs *= 2) {
    foundMs ??= lastUntil(next, latestMs - lateMs, latestMs)
  }
  return foundMs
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
