// The bounded table of the job records that one member keeps. Any member keeps what it writes or receives; only
// the copies at a quorum of the seats are sure to be current. It also fills and reads the messages of the votes.
//
// An application may give each of countless one-time jobs its own name. Such jobs must not displace a nightly
// one, so a full table evicts from the larger of two groups: the jobs that have recurred, and the others.
// A record with an open run is work and not history, so it counts against a limit of its own.

import { invariant } from '../../base/invariant.ts'
import { warnEachMinute, warnOnce } from '../../base/warning-limit.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { ClaimRequest, JobRows } from '../leases/protocol/claim-messages.ts'
import {
  emptyRecord,
  type JobRecord,
  jobKeyOf,
  jobOf,
  merged,
  openOf,
  secondRunsOf,
} from './job-record.ts'
import { readRecord, writeRecord } from './record-format.ts'

export const RECORDS_MAX = 1000
/** The most jobs with an open run, and the most that one process follows. */
export const JOBS_MAX = 10_000
/** A record that only lasts longer is passed on after it has gained this time. */
const RENEWED_MS = 3_600_000
const OPEN_FULL = `this node keeps the runs of ${JOBS_MAX} scheduled jobs and forgets the oldest; give runOnce fewer names`
const RECORDS_FULL = `this node keeps the history of ${RECORDS_MAX} scheduled jobs and forgets the oldest; give runOnce fewer names`
const SECOND_RUN =
  'a scheduled job has run more than once for one planned time; check its effects, and what paused or cut off these members'

interface Row {
  readonly record: JobRecord
  readonly version: number
}

type Host = Pick<CoordinationHost, 'clock' | 'logger'>
type Group = Map<string, Row>

export class JobRecords implements JobRows {
  /** Called with each record that has changed. */
  onChange: ((record: JobRecord) => void) | undefined
  idleVersions = 0
  readonly #host: Host
  readonly #nextVersion: () => number
  /** Each group has the row first that has changed longest ago. */
  readonly #open: Group = new Map()
  readonly #recurring: Group = new Map()
  readonly #others: Group = new Map()

  /** The council copies records together with claims, so both count their versions together. */
  constructor(host: Host, nextVersion: () => number) {
    this.#host = host
    this.#nextVersion = nextVersion
  }

  get(job: string): JobRecord | undefined {
    const { record } =
      this.#open.get(job) ?? this.#recurring.get(job) ?? this.#others.get(job) ?? {}
    return record !== undefined && record.untilMs > this.#host.clock.now() ? record : undefined
  }

  list(): readonly JobRecord[] {
    return this.#rows(this.#recurring, this.#open, this.#others).map(({ record }) => record)
  }

  #rows(...groups: readonly Group[]): readonly Row[] {
    const nowMs = this.#host.clock.now()
    return groups.flatMap((one) => [...one.values()]).filter((row) => row.record.untilMs > nowMs)
  }

  /** Merges a change that this member makes, and lets the record last from now on. */
  write(job: string, change: Partial<JobRecord> = {}): void {
    this.keep({ ...emptyRecord(job, this.#host.clock.now()), ...change })
  }

  keep(news: JobRecord): void {
    const { job } = news
    const nowMs = this.#host.clock.now()
    if (news.untilMs <= nowMs) return
    const known = this.get(job)
    const record = merged(known ?? news, news, nowMs)
    if (known !== undefined && !differs(known, record)) return
    if (known !== undefined) this.#check(known, news, record)
    for (const group of [this.#open, this.#recurring, this.#others]) group.delete(job)
    const history = record.isRecurring ? this.#recurring : this.#others
    const group = openOf(record.runs, nowMs).length > 0 ? this.#open : history
    this.#makeRoom(group, job)
    group.set(job, { record, version: this.#nextVersion() })
    if (record.runs.length === 0) this.idleVersions++
    this.onChange?.(record)
  }

  /** No runner can see the other run, so the member at which their records meet reports it. */
  #check(known: JobRecord, news: JobRecord, { job, runs }: JobRecord): void {
    const over = new Set(runs.flatMap(({ isOver, plannedMs }) => (isOver ? plannedMs : [])))
    const isConsistent = runs.every(({ isOver, plannedMs }) => isOver || !over.has(plannedMs))
    invariant(isConsistent, 'a planned time that is over has no open run')
    for (const twice of secondRunsOf(known, news)) {
      const plannedFor = new Date(twice[0]?.plannedMs ?? 0).toISOString()
      const members = twice.map(({ member }) => member)
      warnEachMinute(this.#host, { job, plannedFor, members }, SECOND_RUN, `${job} ${plannedFor}`)
    }
  }

  #makeRoom(group: Group, job: string): void {
    const [recurring, others] = [this.#recurring, this.#others]
    const isOpen = group === this.#open
    if (isOpen ? group.size < JOBS_MAX : recurring.size + others.size < RECORDS_MAX) return
    const bySize = recurring.size > others.size ? [recurring, others] : [others, recurring]
    const groups = isOpen ? [group] : bySize
    const oldest = groups.flatMap((one) => one.keys().next().value ?? [])
    const expired = oldest.find((name) => this.get(name) === undefined)
    for (const one of groups) one.delete(expired ?? oldest[0] ?? '')
    if (expired === undefined)
      warnOnce(this.#host.logger, { job }, isOpen ? OPEN_FULL : RECORDS_FULL)
  }

  // ---- for the votes (claim-messages.ts describes each) -------------------------------------

  sentWith(requests: readonly ClaimRequest[]) {
    return this.#written(jobsOf(requests, 'done'))
  }

  answerTo(requests: readonly ClaimRequest[]) {
    const open = requests.some((one) => 'openRuns' in one) ? this.#open.keys() : []
    return this.#written([...jobsOf(requests, 'tentative'), ...open])
  }

  merge(rows: readonly unknown[]): void {
    for (const row of rows) this.keep(readRecord(row, this.#host.clock.now()))
  }

  finish(key: string): void {
    const job = jobOf(key)
    const open = this.#open.get(job)?.record.runs.filter(({ isOver }) => !isOver)
    const run = open?.find(({ plannedMs }) => jobKeyOf({ job, plannedMs }) === key)
    if (run !== undefined) this.write(job, { runs: [{ ...run, isOver: true }] })
  }

  changes(since: number, upTo: number) {
    const rows = this.#rows(this.#open, this.#recurring, this.#others)
    const changed = rows.filter(({ version }) => version > since && version <= upTo)
    changed.sort((one, other) => one.version - other.version)
    return this.#written(changed.map(({ record }) => record.job))
  }

  #written(jobs: readonly string[]): readonly object[] | undefined {
    if (jobs.length === 0) return undefined
    const records = [...new Set(jobs)].flatMap((job) => this.get(job) ?? [])
    if (records.length === 0) return undefined
    return records.map((record) => writeRecord(record, this.#host.clock.now()))
  }
}

/** The jobs that these requests name, and those of their claims in this stage. */
function jobsOf(requests: readonly ClaimRequest[], stage: 'tentative' | 'done'): readonly string[] {
  return requests.flatMap((one) => {
    if ('job' in one) return one.job
    return 'put' in one && one.put.stage === stage && one.put.key.endsWith('Z')
      ? jobOf(one.put.key)
      : []
  })
}

/** Each transfer shifts the steady times a little, so members would store a record again and again if that counted. */
function differs(before: JobRecord, after: JobRecord): boolean {
  const isEarlier = (ms: number, earlierMs = ms) => ms < earlierMs - 1
  const textOf = ({ runs, dropped, skips, plan, missed }: JobRecord) =>
    JSON.stringify([
      runs.map((run) => [run.token, run.serial, run.result, run.leaves, run.isOver, run.forMs]),
      ...[runs.map(({ givenUpMs }) => givenUpMs), dropped, skips, plan, missed],
    ])
  return (
    after.untilMs > before.untilMs + RENEWED_MS ||
    isEarlier(after.sinceMs, before.sinceMs) ||
    after.runs.some((run, at) => isEarlier(run.startMs, before.runs[at]?.startMs)) ||
    textOf(before) !== textOf(after)
  )
}
