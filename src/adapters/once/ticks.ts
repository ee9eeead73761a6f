// Remembers the ticks of one job in this process, and gives each its planned time. That time is a part of the job key,
// so members that disagree about it would each run the job. All times are Unix times.
//
// Members can disagree if the schedule is unknown, or has no time zone. A run then records this *basis* of its time.
// A *stray* run is one that another member has begun since the previous tick here, at a time without a tick here.
// A refused run records no basis, and so is never stray. Some members therefore keep the job running.

import { HearsayError } from '../../core/index.ts'
import { configError } from '../../host/base/texts.ts'
import type { RunRow } from '../../host/coordination/schedules/job-record.ts'
import { find, LATE_MS_MAX, plannedMs } from './planned-time.ts'
import { type Schedule, scheduleOf } from './schedules.ts'

interface Verdict {
  readonly skip?: Error
  readonly refusal?: Error
}

interface Tick extends Pick<Verdict, 'refusal'> {
  readonly plannedMs: number
  readonly isLate: boolean
  /** It belongs to the schedule, and was not made by hand. */
  readonly isRegular: boolean
  readonly basis?: string
  /** Receives the latest runs of other members. */
  readonly judge?: (runs: readonly RunRow[]) => Verdict
}

const UNKNOWN = 'unknown'
/** Time zones differ by 15 minutes or more. More frequent ticks save the question to other members. */
const ZONE_GAP_MS = 600_000

export class Ticks {
  /** The highest planned time of all ticks, those by hand included. */
  latestMs = Number.NEGATIVE_INFINITY
  readonly #name: string
  readonly #setUpMs: number
  /** When the scheduler last called, or else when the job was set up. */
  #calledMs: number
  /** The planned time of the last regular tick. A second call for that time was made by hand. */
  #lastPlannedMs: number | undefined
  /** The time of the last tick without a known schedule that has met a stray run. */
  #strayMs: number | undefined

  constructor(name: string, nowMs: number) {
    this.#name = name
    this.#setUpMs = nowMs
    this.#calledMs = nowMs
  }

  /** Reads the schedule from the arguments of a call. */
  scheduleOf(fromScheduler: readonly unknown[], nowMs: number): Schedule {
    const schedule = scheduleOf(fromScheduler, { nowMs, sinceMs: this.#calledMs })
    this.#calledMs = nowMs
    return schedule
  }

  add(schedule: Schedule, nowMs: number): Tick {
    const previousMs = Math.max(this.#setUpMs, this.latestMs)
    const regularMs = this.#regularTime(schedule, nowMs)
    // A call by hand gets the present second, so that it has a key of its own.
    const atMs = regularMs ?? plannedMs({}, nowMs)
    this.latestMs = Math.max(this.latestMs, atMs)
    const tick = {
      plannedMs: atMs,
      isLate: nowMs - atMs > LATE_MS_MAX,
      isRegular: regularMs !== undefined,
    }
    const strays = (runs: readonly RunRow[]) =>
      runs.some((run) => run.plannedMs === atMs)
        ? []
        : runs.filter((run) => run.plannedMs > previousMs)
    if (Number.isFinite(schedule.runsMax)) return { refusal: countedRuns(this.#name), ...tick }
    if (schedule.next === undefined && schedule.atMs === undefined) {
      const judge: Tick['judge'] = (runs) => this.#judgeUnknown(strays(runs), previousMs, atMs)
      return { basis: UNKNOWN, judge, ...tick }
    }
    if (!schedule.isLocal || regularMs === undefined) return tick
    if (atMs - previousMs < ZONE_GAP_MS) return { basis: zoneAt(atMs), ...tick }
    return {
      basis: zoneAt(atMs),
      judge: (runs) => this.#judgeZone(strays(runs), schedule),
      ...tick,
    }
  }

  #regularTime(schedule: Schedule, nowMs: number): number | undefined {
    const foundMs = find(schedule, nowMs)
    const atMs = foundMs === undefined ? undefined : plannedMs({ atMs: foundMs }, nowMs)
    if (atMs === undefined || atMs === this.#lastPlannedMs) return undefined
    // A timer may ring early, and then again on time. That second call must not look as if made by hand.
    const rangEarly = atMs > Math.ceil(nowMs)
    if (!rangEarly) this.#lastPlannedMs = atMs
    return atMs
  }

  /** One such tick may only be late, as behind a wrapper that hides its scheduler. Two in a row have another schedule. */
  #judgeUnknown(strays: readonly RunRow[], previousMs: number, atMs: number): Verdict {
    const stray = strays.find(({ basis }) => basis === UNKNOWN)
    if (stray === undefined) return {}
    const isAgain = this.#strayMs === previousMs
    this.#strayMs = atMs
    const text = `runOnce ${this.#name}: its schedule is unknown, and ${stray.member} has run it at another time`
    if (!isAgain) return { skip: new HearsayError('HEARSAY_TIMEOUT', text, { reason: 'busy' }) }
    const advice = 'pass the function directly to croner, cron or node-cron, and not to setInterval'
    return { refusal: configError(`${text}; ${advice}`) }
  }

  #judgeZone(strays: readonly RunRow[], { next }: Schedule): Verdict {
    const stray = strays.find(
      ({ basis, plannedMs: ms }) =>
        basis !== undefined && basis !== UNKNOWN && basis !== zoneAt(ms) && next?.(ms - 1) !== ms,
    )
    if (stray === undefined) return {}
    const zones = `${stray.member} has run it in ${stray.basis}, and this process has ${zoneAt(stray.plannedMs)}`
    const text = `runOnce ${this.#name}: its schedule has no time zone; ${zones}; name the zone in the schedule`
    return { refusal: configError(text) }
  }
}

function zoneAt(unixMs: number): string {
  const hours = Number((-new Date(unixMs).getTimezoneOffset() / 60).toFixed(2))
  return `UTC${hours < 0 ? '' : '+'}${hours}`
}

export function countedRuns(job: string): Error {
  return configError(
    `${job}: each process counts maxRuns or maxExecutions from its own start, which adds runs; end the job at a date instead`,
  )
}
