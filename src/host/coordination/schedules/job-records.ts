// The bounded table of the job records that one member keeps. Time comes in as an argument.
//
// An application may give each of countless one-time jobs its own name. Such jobs must not displace a nightly
// one, so a full table evicts from the larger of two groups: the jobs that have recurred, and the others.

import type { Millis } from '../../../core/index.ts'
import type { Placed } from '../hand-over/placement.ts'
import { hasGained, type JobRecord, merged } from './job-record.ts'

type RecordRow = JobRecord & Placed

export const RECORDS_MAX = 1000

export class JobRecords {
  /** Each map has the row first that was written longest ago. */
  readonly #recurringByJob = new Map<string, RecordRow>()
  readonly #otherByJob = new Map<string, RecordRow>()

  get(job: string, nowMs: Millis): RecordRow | undefined {
    const row = this.#recurringByJob.get(job) ?? this.#otherByJob.get(job)
    return row !== undefined && row.untilMs > nowMs ? row : undefined
  }

  list(nowMs: Millis): readonly RecordRow[] {
    const rows = [...this.#recurringByJob.values(), ...this.#otherByJob.values()]
    return rows.filter(({ untilMs }) => untilMs > nowMs)
  }

  /** Returns whether the other owners may lack this news, and whether a living record had to make room. */
  merge(news: JobRecord, nowMs: Millis): { isNews: boolean; hasEvicted: boolean } {
    if (news.untilMs <= nowMs) return { isNews: false, hasEvicted: false }
    const known = this.get(news.job, nowMs)
    const next = merged(known ?? news, news, nowMs)
    const isNews = known === undefined || hasGained(known, next)
    this.delete(news.job)
    const hasEvicted = this.#makeRoom(nowMs)
    // The hand-over marks the row that it has sent, so a change keeps the object.
    const row = Object.assign(known ?? { placed: undefined }, next)
    const group = row.isRecurring ? this.#recurringByJob : this.#otherByJob
    group.set(row.job, row)
    // Two full tables would otherwise pass their rows back and forth for ever.
    return { isNews: isNews && !hasEvicted, hasEvicted }
  }

  delete(job: string): void {
    this.#recurringByJob.delete(job)
    this.#otherByJob.delete(job)
  }

  #makeRoom(nowMs: Millis): boolean {
    const [recurring, other] = [this.#recurringByJob, this.#otherByJob]
    if (recurring.size + other.size < RECORDS_MAX) return false
    const groups = recurring.size > other.size ? [recurring, other] : [other, recurring]
    const oldest = groups.flatMap((group) => group.values().next().value ?? [])
    const expired = oldest.find(({ untilMs }) => untilMs <= nowMs)
    this.delete((expired ?? oldest[0])?.job ?? '')
    return expired === undefined
  }
}
