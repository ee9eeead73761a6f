// The claims of this node in the form in which the council copies them to the seats of a new term.

import type { Records } from '../../council/envoy.ts'
import { PAGE_ROWS_MAX, type Page } from '../../council/messages.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { readClaim, writeClaim } from '../protocol/claim-messages.ts'
import type { Claims } from '../protocol/claims.ts'
import type { Runs } from '../protocol/runs.ts'

export class ClaimRecords implements Records {
  readonly #host: TableHost
  readonly #claims: Claims
  readonly #runs: Runs

  constructor(host: TableHost, claims: Claims, runs: Runs) {
    this.#host = host
    this.#claims = claims
    this.#runs = runs
  }

  get version(): number {
    return this.#claims.version
  }

  page(since: number): Page {
    const nowMs = this.#host.clock.now()
    const { claims, version } = this.#claims.changes(since, PAGE_ROWS_MAX, nowMs)
    return { rows: claims.map((claim) => writeClaim(claim, nowMs)), version }
  }

  merge(rows: readonly unknown[]): void {
    const nowMs = this.#host.clock.now()
    for (const row of rows) this.#claims.keep(readClaim(row, nowMs), nowMs)
  }

  keepOwnRuns(): void {
    const { clock, selfName } = this.#host
    for (const { claim, recipients } of this.#runs.open)
      if (claim !== undefined && this.#claims.keep(claim, clock.now())) recipients.add(selfName)
  }
}
