// Reports to another member that a count has reached its limit, or was lowered or set. That member may have to
// stand in for the owner. Some applications refund each hit, so the refunds of an iteration share one message.

import type { Node } from '../../host/api/node-api.ts'
import { fieldsOf, listOf, textOf } from '../../host/base/fields.ts'
import { AS_INTERNAL } from '../../host/base/reserved-names.ts'
import type { TableHost } from '../../host/coordination/hand-over/table.ts'
import { shortName } from '../short-name.ts'
import { type Count, readCount } from './count-table.ts'

export interface Report extends Count {
  readonly key: string
  readonly owner: string
}

const REQUEST = 'hearsay:limit-spent'
const REPORTS_MAX = 100

export class Reports {
  readonly #host: TableHost
  readonly #waitingByName = new Map<string, Report[]>()

  constructor(node: Node, host: TableHost, take: (report: Report) => void) {
    this.#host = host
    node.onRequest(
      REQUEST,
      ({ text }) => {
        const last = fieldsOf(JSON.parse(text))
        for (const one of [...listOf(last.before ?? [], REPORTS_MAX), last]) take(readReport(one))
        return ''
      },
      AS_INTERNAL,
    )
  }

  send(name: string, report: Report, mayWait: boolean): void {
    const waiting = this.#waitingByName.get(name) ?? []
    this.#waitingByName.set(name, waiting)
    if (waiting.push(report) >= REPORTS_MAX || !mayWait) this.#flush(name)
    else if (waiting.length === 1) this.#host.clock.soon(() => this.#flush(name))
  }

  #flush(name: string): void {
    const before = this.#waitingByName.get(name)
    const last = before?.pop()
    this.#waitingByName.delete(name)
    if (last !== undefined) this.#host.tell(name, REQUEST, JSON.stringify({ before, ...last }))
  }
}

function readReport(value: unknown): Report {
  const { key, owner } = fieldsOf(value)
  return { key: shortName(textOf(key)), owner: textOf(owner), refunded: 0, ...readCount(value) }
}
