// Counts the ticks that `noOverlap` has skipped since the last run of a job began. It is a part of the job's record.
//
// Any member may skip a tick, and a record arrives many times. So the latest ticks are a set of planned times, and
// only older ones become a number. A skip that arrives after `TICKS_MAX` later ones is lost: the count is never too high.

import { DATE_MS_MAX } from '../../../core/base/limits.ts'
import type { Millis } from '../../../core/index.ts'
import { fieldsOf, listOf, numberOf } from '../../base/fields.ts'

/** All times are planned times, as Unix time. */
export interface Skips {
  /** Ascending. */
  readonly ticks: readonly Millis[]
  /** So many further ticks were skipped behind the run of `runMs`, the last of them at `untilMs`. */
  readonly older?: { readonly count: number; readonly runMs: Millis; readonly untilMs: Millis }
}

const TICKS_MAX = 16

/** `runMs` is the planned time of the job's last run, which ends the count of all earlier ticks. */
export function mergedSkips(
  all: readonly (Skips | undefined)[],
  runMs?: Millis,
): Skips | undefined {
  const [older] = all
    .flatMap((one) => (one?.older && one.older.runMs === runMs ? one.older : []))
    .sort((a, b) => b.untilMs - a.untilMs || b.count - a.count)
  const afterMs = older?.untilMs ?? runMs ?? Number.NEGATIVE_INFINITY
  const ticks = [...new Set(all.flatMap((one) => one?.ticks ?? []))]
    .filter((ms) => ms > afterMs)
    .sort((a, b) => a - b)
  const excess = ticks.splice(0, ticks.length - TICKS_MAX)
  const untilMs = excess.at(-1)
  if (untilMs !== undefined && runMs !== undefined)
    return { ticks, older: { count: (older?.count ?? 0) + excess.length, runMs, untilMs } }
  if (older !== undefined) return { ticks, older }
  return ticks.length > 0 ? { ticks } : undefined
}

export const countOf = ({ ticks, older }: Skips): number => ticks.length + (older?.count ?? 0)

export const readTime = (ms: unknown): Millis => numberOf(ms, -DATE_MS_MAX, DATE_MS_MAX)

/** Throws if the value is no `Skips`. */
export function readSkips(value: unknown): Skips {
  const fields = fieldsOf(value)
  const ticks = listOf(fields.ticks, TICKS_MAX).map(readTime)
  if (fields.older === undefined) return { ticks }
  const { count, runMs, untilMs } = fieldsOf(fields.older)
  const times = { runMs: readTime(runMs), untilMs: readTime(untilMs) }
  return { ticks, older: { count: numberOf(count, 0, Number.MAX_SAFE_INTEGER), ...times } }
}
