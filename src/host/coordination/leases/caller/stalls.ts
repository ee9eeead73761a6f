// Reports the jobs that cannot run because too few members vote: in the log, and to `hearsay doctor`.

import { MINUTE_MS } from '../../../../core/base/log-gate.ts'
import type { Millis } from '../../../../core/index.ts'
import { ExpiringRows } from '../../../base/expiring-rows.ts'
import { warnEachMinute } from '../../../base/warning-limit.ts'
import { jobNameOf, type Stall } from '../../../reports/activity/jobs.ts'
import { NAMES_MAX } from '../../../reports/activity/rows.ts'
import type { CoordinationHost } from '../../base/host.ts'
import type { Council } from '../../council/council.ts'
import type { Outcome } from './attempt.ts'
import type { Call } from './call.ts'
import { type NoQuorum, noQuorumText } from './misses.ts'

/** A nightly job is still reported on the next day, unless the members have changed. */
const KEPT_MS = 86_400_000

const WORDS: Partial<Record<Call['kind'], readonly [what: string, effect: string]>> = {
  lock: ['lock', 'is not granted'],
  request: ['shard key', 'has no owner'],
}

interface StallRow {
  readonly stall: Stall
  readonly untilMs: Millis
  /** The council had an obstacle. */
  readonly hadCause: boolean
  /** The cluster as it was then. */
  readonly living: number
  readonly size: number
}

export class Stalls {
  readonly #host: CoordinationHost
  readonly #council: Pick<Council, 'state'>
  readonly #rows = new ExpiringRows<StallRow>(NAMES_MAX)

  constructor(host: CoordinationHost, council: Pick<Council, 'state'>) {
    this.#council = council
    this.#host = host
  }

  note(call: Call, outcome: Outcome): void {
    if (outcome.kind === 'too-few') this.#add(call, outcome)
    else if (outcome.kind === 'won' && this.#rows.size > 0)
      this.#rows.delete(jobNameOf(call.kind, call.name))
  }

  list(): readonly Stall[] {
    const { clock, roster } = this.#host
    const nowMs = clock.now()
    const lasts = ({ living, size, stall }: StallRow) =>
      roster.size >= size && (roster.names.size <= living || roster.names.size < stall.needed)
    const rows = this.#rows.keys(nowMs).flatMap((name) => this.#rows.get(name, nowMs) ?? [])
    const hasCause = this.#council.state.obstacle !== undefined
    return rows.filter((row) => lasts(row) && (hasCause || !row.hadCause)).map(({ stall }) => stall)
  }

  #add(call: Call, { reached, needed, why }: NoQuorum): void {
    const name = jobNameOf(call.kind, call.name)
    const { clock, roster } = this.#host
    const nowMs = clock.now()
    const stall = { name, reached, needed }
    const living = roster.names.size
    const fields = { job: name, why: noQuorumText({ reached, needed, why }) }
    const [what, effect] = WORDS[call.kind] ?? ['job', 'does not run']
    warnEachMinute(this.#host, fields, `a ${what} lacks its quorum, and ${effect}`, name)
    // The council reports its own obstacles for as long as they last.
    const lacksMembers = typeof call.quorum === 'number' && living < call.quorum
    const untilMs = nowMs + (lacksMembers ? KEPT_MS : MINUTE_MS)
    this.#rows.setEvicting(
      name,
      { stall, untilMs, living, size: roster.size, hadCause: why !== undefined && !lacksMembers },
      nowMs,
    )
  }
}
