// The owner's side of shares. A *holder* may pass a small part of each limit without the owner's answer (shares.ts).
// The parts of all holders add up to half of a limit at most, so a count in its first half needs no care.
//
// Beyond that half, the owner *recalls* the key: each holder closes it for the rest of the window, and answers once
// its hits have been counted. Invariant: the count and the shares of the holders that have not answered stay within
// the limit. So exactly the limit passes, and only the last hits before it wait for a blocked holder.
// A reset, and a refund of more than the count, wait too, since they must come after the hits that have passed.

import type { Millis } from '../../../core/index.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import type { CoordinationHost } from '../base/host.ts'
import { FEW } from '../base/roster.ts'
import { STATUS_MS } from '../base/times.ts'
import { type CountRow, leftMsOf } from './count-row.ts'
import type { Change, CountTable } from './count-table.ts'

export const GRANT_REQUEST = 'hearsay:limit-share'
export const RECALL_REQUEST = 'hearsay:limit-recall'
export const RECALL_KEYS_MAX = 1000
/** A smaller limit has no share of a whole hit. */
export const SHARED_LIMIT_MIN = 2 * FEW

export const shareOf = (limit: number, part: number): number => Math.floor(limit * part)
export const isNear = (hits: number, limit: number): boolean => hits > limit / 2

/** A holder that is blocked for this long has noticed it, and has dropped its shares by itself. */
const RECALL_WITHIN_MS = 1.5 * STATUS_MS
/** A key is closed for twice this time beyond its window, so that a longer window can be announced in time. */
const MARGIN_MS = STATUS_MS
/** A key whose recall is forgotten is recalled again. */
const RECALLS_MAX = 50_000

interface Holder {
  readonly name: string
  readonly part: number
  /** The message that still takes keys. */
  page?: Page | undefined
}

interface Page {
  readonly keys: (readonly [key: string, leftMs: Millis])[]
  readonly answered: Promise<void>
}

interface Recall {
  /** Each holder that has answered keeps the key closed until then. */
  untilMs: Millis
  readonly missing: Set<Holder>
  readonly ended: Promise<unknown>
}

export class Recalls {
  readonly #host: CoordinationHost
  readonly #table: CountTable
  readonly #holderByName = new Map<string, Holder>()
  readonly #recalls = new ExpiringRows<Recall>(RECALLS_MAX)

  constructor(host: CoordinationHost, table: CountTable) {
    this.#host = host
    this.#table = table
    host.onRequest(GRANT_REQUEST, ({ from }) => this.#grant(from).then(String))
  }

  /** Resolves when a change may be applied. Undefined if it need not wait. */
  before(change: Change): Promise<unknown> | undefined {
    const { key, how, hits, isCovered, isSigned, limit = 0, over } = change
    if (isCovered || over || limit < SHARED_LIMIT_MIN || this.#holderByName.size === 0) return
    const row = this.#table.get(key)
    const count = row?.hits ?? 0
    const mustFollow = how !== 'add' || (hits < 0 && !isSigned && count + hits < 0)
    if (!mustFollow && (hits <= 0 || count >= limit || !isNear(count + hits, limit))) return
    const { missing, ended } = this.#recallOf(key, limit, row)
    let reserved = 0
    for (const { part } of missing) reserved += shareOf(limit, part)
    return reserved > 0 && (mustFollow || count + hits + reserved > limit) ? ended : undefined
  }

  /** Recalls a count that is near its limit, and announces a window that has become longer. */
  after(key: string, row: CountRow): void {
    const limit = nearLimitOf(row)
    if (limit === undefined || this.#holderByName.size === 0) return
    const recall = this.#recallOf(key, limit, row)
    if (recall.untilMs >= row.untilMs + MARGIN_MS) return
    recall.untilMs = closedUntilMs(row)
    for (const holder of this.#holders(limit)) void this.#send(holder, key, recall.untilMs)
  }

  #recallOf(key: string, limit: number, row: CountRow | undefined): Recall {
    const now = this.#host.clock.now()
    const known = this.#recalls.get(key, now + MARGIN_MS)
    if (known !== undefined) return known
    const untilMs = row && nearLimitOf(row) ? closedUntilMs(row) : closedUntilMs({ untilMs: now })
    const missing = new Set(this.#holders(limit))
    const answers = [...missing].map((holder) =>
      this.#send(holder, key, untilMs).then(() => missing.delete(holder)),
    )
    const recall = { untilMs, missing, ended: Promise.all(answers) }
    this.#recalls.setEvicting(key, recall, now)
    return recall
  }

  #holders(limit: number): readonly Holder[] {
    this.#forgetGone()
    return [...this.#holderByName.values()].filter(({ part }) => shareOf(limit, part) > 0)
  }

  /** Tells a member that uses a share without being a holder. It may have missed its revocation in a partition. */
  checkHolder(name: string): void {
    if (this.#holderByName.has(name)) return
    this.#host.tell(name, RECALL_REQUEST, JSON.stringify({ keys: [], isRevoked: true }))
  }

  #revoke(holder: Holder): void {
    if (this.#holderByName.get(holder.name) !== holder) return
    this.#holderByName.delete(holder.name)
    this.checkHolder(holder.name)
  }

  #lives(name: string): boolean {
    return this.#host.roster.names.has(name) || this.#host.roster.leaves.has(name)
  }

  #forgetGone(): void {
    for (const holder of this.#holderByName.values())
      if (!this.#lives(holder.name)) this.#revoke(holder)
  }

  /** Resolves with the part of each limit that a member may pass, once it has closed the keys that are near theirs. */
  async #grant(name: string): Promise<number> {
    const { roster } = this.#host
    const holders = this.#holderByName
    this.#forgetGone()
    holders.delete(name)
    if (!this.#lives(name)) return 0
    const members = Math.max(FEW, roster.names.size + roster.leaves.size)
    const holder: Holder = { name, part: 1 / 2 ** Math.ceil(Math.log2(2 * members)) }
    if ([...holders.values()].reduce((sum, { part }) => sum + part, holder.part) > 1 / 2) return 0
    holders.set(name, holder)
    let keys = 0
    let answered: Promise<void> | undefined
    for (const key of this.#table.keys()) {
      const row = this.#table.get(key)
      if (row === undefined || shareOf(nearLimitOf(row) ?? 0, holder.part) === 0) continue
      answered = this.#send(holder, key, closedUntilMs(row))
      if (++keys % RECALL_KEYS_MAX === 0) await answered
      if (holders.get(name) !== holder) return 0
    }
    await answered
    return holders.get(name) === holder ? holder.part : 0
  }

  /** The keys of one step share a message. */
  #send(holder: Holder, key: string, untilMs: Millis): Promise<void> {
    const keys = holder.page?.keys ?? []
    const page = holder.page ?? { keys, answered: this.#ask(holder, keys) }
    keys.push([key, leftMsOf({ untilMs }, this.#host.clock.now())])
    holder.page = keys.length < RECALL_KEYS_MAX ? page : undefined
    return page.answered
  }

  /** A holder that does not answer loses its shares, and must ask for them again. */
  async #ask(holder: Holder, keys: Page['keys']): Promise<void> {
    const { request } = this.#host
    await Promise.resolve()
    if (holder.page?.keys === keys) holder.page = undefined
    try {
      await request(holder.name, RECALL_REQUEST, { keys }, { timeoutMs: RECALL_WITHIN_MS })
    } catch {
      this.#revoke(holder)
    }
  }
}

/** The limit of a count that no holder may pass hits of. */
function nearLimitOf({ hits, limit = 0 }: CountRow): number | undefined {
  return limit >= SHARED_LIMIT_MIN && isNear(hits, limit) ? limit : undefined
}

const closedUntilMs = ({ untilMs }: Pick<CountRow, 'untilMs'>) => untilMs + 2 * MARGIN_MS
