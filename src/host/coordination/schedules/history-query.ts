// Answers `jobHistory`: reads the record of a job from the seats.

import { backOffMs } from '../../../core/base/back-off.ts'
import { HearsayError, type Millis } from '../../../core/index.ts'
import type { JobHistory } from '../../api/history-api.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import { wait } from '../../base/async/waiting.ts'
import { CallTable } from '../../base/call-table.ts'
import { namedError } from '../../base/named-error.ts'
import { checkOptions } from '../../base/option-names.ts'
import { PAUSE_MS_MAX, PAUSE_MS_MIN } from '../base/times.ts'
import { isLasting, lacksVoters } from '../council/state.ts'
import { type HistoryParts, historiesOf } from './history-reports.ts'
import type { RecordExchange } from './record-exchange.ts'

/** The default time limit of a read, which includes the join. */
const READ_MS = 10_000
const CUT_OFF =
  'most voters are silent, so the runs of this job may be known only behind a partition; check the network, or ask another member'

export interface HistoryQueryParts extends HistoryParts {
  readonly exchange: RecordExchange
  readonly pause: (ms: Millis) => Promise<unknown>
}

export class HistoryQuery {
  readonly read: (job: string, options: Waiting) => Promise<JobHistory | undefined>
  readonly #parts: HistoryQueryParts

  constructor(parts: HistoryQueryParts) {
    this.#parts = parts
    this.read = new CallTable(parts.host.limits, 'jobHistory').counted(this.#read.bind(this))
  }

  #read(job: string, options: Waiting): Promise<JobHistory | undefined> {
    const { clock, ready } = this.#parts.host
    checkOptions('jobHistory', options)
    const { signal, timeoutMs = READ_MS } = options
    let isJoined = false
    return wait({
      clock,
      waiting: { signal, timeoutMs },
      what: `jobHistory ${job}`,
      late: () =>
        isJoined ? 'the voters have not answered; try again' : 'this node has not joined yet',
      begin: ({ resolve, reject }) => {
        const ended = new AbortController()
        const ask = () => {
          isJoined = true
          return this.#askSeats(job, ended.signal)
        }
        const fail = (error: unknown) => reject(namedError(error, 'jobHistory', job))
        ready({ signal: ended.signal }).then(ask).then(resolve, fail)
        return () => ended.abort()
      },
    })
  }

  /** Waits for a quorum, unless an outage makes that hopeless. Any seat that knows a run may answer then. */
  async #askSeats(job: string, signal: AbortSignal): Promise<JobHistory | undefined> {
    const { council, exchange, host, pause, records } = this.#parts
    for (let retries = 0; ; retries++) {
      const reach = await exchange.round(job)
      const record = records.get(job)
      const [named] = historiesOf(this.#parts, record ? [record] : [])
      const isOutage = lacksVoters(council.state) || isLasting(council.state)
      if (reach === 'quorum' || (isOutage && reach === 'some' && named?.last !== undefined)) {
        const { name: _, skipped: __, ...history } = named ?? {}
        return named && (history as JobHistory)
      }
      if (lacksVoters(council.state))
        throw new HearsayError('HEARSAY_TIMEOUT', CUT_OFF, { reason: 'silent' })
      await pause(backOffMs(retries, PAUSE_MS_MIN, PAUSE_MS_MAX))
      // This rejects when the call or the node has ended.
      await host.ready({ signal })
    }
  }
}
