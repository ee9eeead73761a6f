// Answers `jobHistory`: asks the three owners of a job for their records, and merges those with the own one.

import { HearsayError } from '../../../core/index.ts'
import type { JobHistory } from '../../api/history-api.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import { wait } from '../../base/async/waiting.ts'
import { CallTable } from '../../base/call-table.ts'
import { listOf, textOf } from '../../base/fields.ts'
import { namedError } from '../../base/named-error.ts'
import { checkOptions } from '../../base/option-names.ts'
import { FEW } from '../base/roster.ts'
import { ASK_MS } from '../base/times.ts'
import { KEY_LENGTH_MAX } from '../leases/protocol/claim-messages.ts'
import { type HistoryHost, historiesOf } from './history-reports.ts'
import type { JobRecord, Run } from './job-record.ts'
import { readRecord, writeRecord } from './record-format.ts'
import { REPLICAS } from './run-notes.ts'
import type { ScheduleTable } from './schedule-table.ts'

const REQUEST = 'hearsay:schedule-history'
/** The default time limit of a read, which includes the join. */
const READ_MS = 10_000
const CUT_OFF =
  'most voters are silent, so the runs of this job may be known only behind a partition; check the network, or ask another member'

export class HistoryQuery {
  /** Asks the owners of a job, and rejects if none answers. */
  readonly read: (job: string, options: Waiting) => Promise<JobHistory | undefined>
  readonly #host: HistoryHost
  readonly #table: ScheduleTable

  constructor(host: HistoryHost, table: ScheduleTable) {
    this.#host = host
    this.#table = table
    this.read = new CallTable(host.limits, 'jobHistory').counted(this.#read.bind(this))
    host.onRequest(REQUEST, async ({ text }) => {
      const record = await this.#readHere(textOf(JSON.parse(text), KEY_LENGTH_MAX))
      return record ? [writeRecord(record, host.clock.now())] : []
    })
  }

  #read(job: string, options: Waiting): Promise<JobHistory | undefined> {
    const { clock, ready } = this.#host
    checkOptions('jobHistory', options)
    const { signal, timeoutMs = READ_MS } = options
    let isJoined = false
    return wait({
      clock,
      waiting: { signal, timeoutMs },
      what: `jobHistory ${job}`,
      late: () =>
        isJoined ? 'its keepers have not answered; try again' : 'this node has not joined yet',
      begin: ({ resolve, reject }) => {
        const ended = new AbortController()
        const ask = () => {
          isJoined = true
          return this.#askOwners(job)
        }
        const fail = (error: unknown) => reject(namedError(error, 'jobHistory', job))
        ready({ signal: ended.signal }).then(ask).then(resolve, fail)
        return () => ended.abort()
      },
    })
  }

  /** The latest runs in the first record to be had. Empty if no owner answers. */
  async recentRuns(job: string): Promise<readonly Run[]> {
    const own = await this.#readHere(job)
    const owners = this.#ownersOf(job, own)
    const asking = owners.includes(this.#host.selfName)
      ? []
      : owners.map((one) => this.#ask(one, job))
    const [first] = await Promise.any(asking).catch(() => [])
    return [...(own?.runs ?? []), ...(first?.runs ?? [])]
  }

  async #askOwners(job: string): Promise<JobHistory | undefined> {
    // Read here first: a runner drops its copy once the owners have it, and their answers may be older than that.
    const own = await this.#readHere(job)
    const asking = this.#ownersOf(job, own).map((owner) => this.#ask(owner, job))
    const answers = await Promise.allSettled(asking)
    // If no owner has answered, this throws the error of the first.
    if (answers.every(({ status }) => status === 'rejected')) await asking[0]
    const records = answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : []))
    const [named] = historiesOf(this.#host, own ? [own, ...records] : records)
    // The members that answer may only have replaced the owners, and have no copy.
    if (named?.last === undefined && this.#host.areSeatsSilent())
      throw new HearsayError('HEARSAY_TIMEOUT', CUT_OFF, { reason: 'silent' })
    if (named === undefined) return undefined
    const { name: _, skipped: __, ...history } = named
    return history
  }

  /** The members to ask. The placement would leave out silent ones, so this looks at the `FEW` nearest. */
  #ownersOf(job: string, own: JobRecord | undefined): readonly string[] {
    const { handOver } = this.#table
    const nearest = this.#host.roster.nearest(job, FEW)
    const stateOf = (name: string) => handOver.membership.keeperOf(name)?.state ?? 'silent'
    const owners = nearest.filter((name) => stateOf(name) === 'keeps')
    // A new member may have no status from the others yet. If it asked none, it would say that the job has never run.
    const hasSource =
      Boolean(own?.runs.length) || owners.some((name) => name !== this.#host.selfName)
    const silent = hasSource ? [] : nearest.filter((name) => stateOf(name) === 'silent')
    return [...owners, ...silent].slice(0, REPLICAS)
  }

  async #ask(owner: string, job: string): Promise<readonly JobRecord[]> {
    const { clock, request, selfName } = this.#host
    if (owner === selfName) return []
    try {
      const { text } = await request(owner, REQUEST, JSON.stringify(job), { timeoutMs: ASK_MS })
      return listOf(JSON.parse(text), 1).map((one) => readRecord(one, clock.now()))
    } catch (error) {
      this.#table.handOver.membership.passOver(owner)
      throw error
    }
  }

  async #readHere(job: string): Promise<JobRecord | undefined> {
    await this.#table.arrived()
    return this.#table.records.get(job, this.#host.clock.now())
  }
}
