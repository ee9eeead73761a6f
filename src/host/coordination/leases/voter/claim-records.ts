// The claims, traces and job records of this node in the form in which the council copies them to the seats of a new term.

import { fieldsOf } from '../../../base/fields.ts'
import type { CoordinationHost } from '../../base/host.ts'
import type { Records } from '../../council/envoy.ts'
import { PAGE_ROWS_MAX, type Page, type Rows } from '../../council/messages.ts'
import { type JobRows, readClaim, writeClaim } from '../protocol/claim-messages.ts'
import type { Claim, Claims } from '../protocol/claims.ts'
import type { Runs } from '../protocol/runs.ts'
import { readAge, readBucket, readTrace, type Traces } from '../protocol/traces.ts'
import type { UnreportedRuns } from './unreported-runs.ts'

export interface ClaimRecordsParts {
  readonly host: CoordinationHost
  readonly claims: Claims
  readonly jobs: JobRows
  readonly runs: Runs
  readonly traces: Traces
  readonly unreported: UnreportedRuns
}

export class ClaimRecords implements Records {
  readonly #parts: ClaimRecordsParts

  constructor(parts: ClaimRecordsParts) {
    this.#parts = parts
  }

  /** A claim that has ended is not copied, so its loss must be noted before. */
  get version(): number {
    this.#parts.unreported.checkAll()
    return this.#parts.claims.version
  }

  /** A job that has never run is no work that a leave could leave unfinished. */
  get isEmpty(): boolean {
    return this.version === this.#parts.jobs.idleVersions
  }

  page(since: number): Page {
    const nowMs = this.#parts.host.clock.now()
    const { claims } = this.#parts.claims.changes(since, PAGE_ROWS_MAX, nowMs)
    const { jobs, traces } = this.#parts
    const changed = [...claims, ...traces.changes(since)]
      .sort((one, other) => one.version - other.version)
      .slice(0, PAGE_ROWS_MAX)
    const rows = changed.map((row) => {
      if (!('trace' in row)) return writeClaim(row, nowMs)
      return { bucket: row.bucket, trace: row.trace, ageMs: traces.ageOf(row) }
    })
    const version = changed[PAGE_ROWS_MAX - 1]?.version ?? this.#parts.claims.version
    return { rows, jobs: jobs.changes(since, version), version }
  }

  merge({ rows, jobs = [] }: Rows): void {
    this.#parts.jobs.merge(jobs)
    const nowMs = this.#parts.host.clock.now()
    for (const row of rows) {
      const { bucket, trace, ageMs } = fieldsOf(row)
      if (trace === undefined) this.#keep(readClaim(row, nowMs), nowMs)
      else this.#parts.traces.keep(readBucket(bucket), readTrace(trace), readAge(ageMs))
    }
  }

  #keep(claim: Claim, nowMs: number): boolean {
    this.#parts.unreported.follow(claim)
    return this.#parts.claims.keep(claim, nowMs)
  }

  keepOwnRuns(): void {
    const { clock, selfName } = this.#parts.host
    for (const { claim, recipients } of this.#parts.runs.open)
      if (claim !== undefined && this.#keep(claim, clock.now())) recipients.add(selfName)
  }
}
