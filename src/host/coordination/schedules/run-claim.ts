// The claim of this member to one planned time, while it has the key. It reads what earlier holders have left in the
// job's record, which came with the votes, and writes the steps of its own run there.
//
// A start counts at a quorum before the job begins, so the next holder of the key finds it. The end needs no message
// of its own, since the record travels with the finished key.

import type { Millis } from '../../../core/index.ts'
import { Deadlines, type Expiring } from '../../base/deadline.ts'
import { invariant } from '../../base/invariant.ts'
import { isObject } from '../../base/texts.ts'
import { isError } from '../../base/thrown.ts'
import type { CoordinationHost } from '../base/host.ts'
import {
  dueRow,
  ERROR_TYPE,
  emptyRecord,
  isSameRun,
  isShown,
  type JobRecord,
  latestAttempt,
  nextSerial,
  type PlannedRun,
  RECENT_MAX,
  type RunRow,
} from './job-record.ts'
import type { JobRecords } from './job-records.ts'
import type { RecordExchange } from './record-exchange.ts'

/** How often a run at work gives a sign of life. */
const RENEW_MS = 60_000

export type EndRun = (result: 'succeeded' | 'failed' | 'interrupted', error?: unknown) => void

/** What earlier holders of the key have left. */
export interface RunStatus {
  /** The latest attempt; undefined if the record has none. */
  readonly latest: RunRow | undefined
  /** The record has so many later runs that it would have dropped a finished one. */
  readonly mayBeDropped: boolean
}

export interface RunClaimParts {
  readonly host: Pick<CoordinationHost, 'clock' | 'selfName'>
  readonly records: JobRecords
  readonly exchange: RecordExchange
  /** The claims whose starts are counted, and whose runs have not ended. */
  readonly running: Set<RunClaim>
  readonly isLeaving: () => boolean
  /** Resolves when a working storage has what was written. */
  readonly flush: () => Promise<unknown> | undefined
}

export class RunClaim implements Expiring {
  heapIndex = -1
  /** When the run gives its next sign of life. */
  deadlineMs: Millis = 0
  readonly run: PlannedRun
  readonly #parts: RunClaimParts
  readonly #token: number
  #own: RunRow | undefined

  constructor(parts: RunClaimParts, run: PlannedRun, token: number) {
    this.run = run
    this.#parts = parts
    this.#token = token
  }

  get #record(): JobRecord {
    const { host, records } = this.#parts
    return records.get(this.run.job) ?? emptyRecord(this.run.job, host.clock.now())
  }

  get status(): RunStatus {
    const [{ runs }, { plannedMs }] = [this.#record, this.run]
    const later = runs.filter((run) => isShown(run) && run.plannedMs > plannedMs)
    return { latest: latestAttempt(runs, plannedMs), mayBeDropped: later.length >= RECENT_MAX }
  }

  /** Resolves when a quorum has this start and it is stored, since the job may end this process with its first statement. */
  async countStart(isWanted: () => boolean): Promise<boolean> {
    const { exchange, flush, host, isLeaving, running } = this.#parts
    invariant(this.#own === undefined, 'a grant of a key counts one start')
    const { attempt = 0, leaves = 0 } = this.status.latest ?? {}
    const counts = { attempt: attempt + 1, leaves: leaves + Number(isLeaving()) }
    const start = { member: host.selfName, token: this.#token, result: 'counted' } as const
    running.add(this)
    // After a long delay, the seats take the start for that of a run which they have dropped.
    for (let isKept = false; !isKept;) {
      const row = dueRow(this.run, nextSerial(this.#record), host.clock.now())
      const own = this.#write({ ...row, ...start, ...counts })
      const [isConfirmed] = await Promise.all([exchange.confirm(this.run.job, isWanted), flush()])
      if (!isConfirmed) return false
      isKept = this.#record.runs.some((run) => isSameRun(run, own))
    }
    return true
  }

  /** Notes that the job has not begun after the start that was counted here, so that the next holder records no loss. */
  async decline(): Promise<void> {
    if (this.#withdraw()) await this.#parts.exchange.round(this.run.job)
  }

  /** This node begins to leave, so the end of its process will be no crash. */
  leave(): void {
    if (this.#own !== undefined) this.#tell({ ...this.#own, leaves: this.#own.leaves + 1 })
  }

  /** Records that the job begins. */
  begin(basis?: string): EndRun {
    const { host, exchange, running } = this.#parts
    invariant(this.#own?.result === 'counted', 'a scheduled run begins after its start is counted')
    const startMs = host.clock.now()
    this.#tell({ ...this.#own, result: 'started', basis, startMs, forMs: 0 })
    this.#planRenewal()
    return (result, error) => {
      invariant(this.#own?.result === 'started', 'a scheduled run ends once')
      const errorType = result === 'failed' ? typeOf(error) : undefined
      const forMs = Math.round(host.clock.now() - startMs)
      running.delete(this)
      this.stop()
      this.#write({ ...(this.#own as RunRow), result, forMs, errorType })
      if (result === 'interrupted') exchange.tell(this.run.job)
    }
  }

  /** Records the run of an earlier holder as lost. `runner` had the key, if the record knows of no run. */
  recordLoss(runner: string | undefined, isGivenUp: boolean): void {
    const { host, records } = this.#parts
    const nowMs = host.clock.now()
    const unknown = { ...dueRow(this.run, nextSerial(this.#record), nowMs), member: runner ?? '' }
    const run = this.status.latest ?? unknown
    const result = run.member === '' ? run.result : 'lost'
    const givenUpMs = isGivenUp ? Math.round(nowMs + host.clock.wallOffset()) : undefined
    records.write(this.run.job, { runs: [{ ...run, result, givenUpMs }] })
  }

  /** Marks the planned time as over. The caller then finishes the key. */
  close(): void {
    this.#withdraw()
    const { latest } = this.status
    if (latest) this.#parts.records.write(this.run.job, { runs: [{ ...latest, isOver: true }] })
  }

  stop(): void {
    Deadlines.of(this.#parts.host.clock).remove(this)
  }

  /** Writes a sign of life. */
  renew(): void {
    const own = this.#own
    const nowMs = this.#parts.host.clock.now()
    if (own?.result === 'started') this.#write({ ...own, forMs: Math.floor(nowMs - own.startMs) })
  }

  expire(): void {
    this.renew()
    this.#parts.exchange.tell(this.run.job)
    this.#planRenewal()
  }

  #planRenewal(): void {
    const { clock } = this.#parts.host
    this.deadlineMs = clock.now() + RENEW_MS
    Deadlines.of(clock).add(this)
  }

  #withdraw(): boolean {
    if (this.#own?.result !== 'counted') return false
    this.#parts.running.delete(this)
    this.#write({ ...this.#own, result: 'declined' })
    return true
  }

  #tell(own: RunRow): void {
    this.#write(own)
    this.#parts.exchange.tell(this.run.job)
  }

  #write(own: RunRow): RunRow {
    this.#own = own
    this.#parts.records.write(this.run.job, { runs: [own] })
    return own
  }
}

/** The code of an error, or else its name. Any other text may hold a secret. */
function typeOf(error: unknown): string | undefined {
  if (!isObject(error)) return undefined
  try {
    const { code, name } = error as { readonly code?: unknown; readonly name?: unknown }
    // The name of another object may be that of a customer.
    const types = isError(error) ? [code, name] : [code]
    return types.find((type): type is string => typeof type === 'string' && ERROR_TYPE.test(type))
  } catch {
    // The scheduler must get the job's own error, not that of a getter.
    return undefined
  }
}
