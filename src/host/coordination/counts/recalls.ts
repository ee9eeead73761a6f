// The owner's side of shares. A *share* is the part of each limit that a process may pass without the owner's answer
// (shares.ts), and that process is its *holder*. All shares add up to half of a limit at most, so a count in its first half needs no care.
//
// Beyond that half, the owner *recalls* the key: each holder closes it for the rest of the window, and answers once
// its hits have been counted. Invariant: the count and the shares of the holders that have not answered stay within
// the limit. So exactly the limit passes, and only the last hits before it wait for a blocked holder.
// A read, a reset, and a refund of more than the count wait too, since they must come after the hits that have passed.

import type { Millis } from '../../../core/index.ts'
import { waitAtMost } from '../../base/async/waiting.ts'
import { NEVER } from '../../base/deadline.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import { invariant } from '../../base/invariant.ts'
import type { CoordinationHost } from '../base/host.ts'
import { FEW } from '../base/roster.ts'
import type { Change } from './changes.ts'
import { type CountRow, leftMsOf } from './count-row.ts'
import { type CountTable, isNear } from './count-table.ts'
import { type Courier, QUIET_MS } from './courier.ts'

export const RECALL_KEYS_MAX = 1000
/** A smaller limit has no share of a whole hit. */
export const SHARED_LIMIT_MIN = 2 * FEW
export const SHARE_MAX = 1 / SHARED_LIMIT_MIN

export const hitsOfShare = (limit: number, share: number): number => Math.floor(limit * share)

/** A holder that was passed over gets this much more time. After it, the holder has noticed its block, and dropped its shares. */
const LAST_CALL_MS = QUIET_MS / 2
/** A key is closed for twice this time beyond its window, so that a longer window can be announced in time. */
const MARGIN_MS = 1000
/** Within this time, the holders of a former owner have learned of the new one, and their hits have arrived. */
const INHERITED_MS = 5000
/** A key whose recall is forgotten is recalled again. */
const RECALLS_MAX = 50_000

interface Holder {
  readonly name: string
  readonly share: number
  /** NEVER, unless the holder has its share from another owner. */
  readonly untilMs: Millis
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
  readonly #courier: Courier
  readonly #holderByName = new Map<string, Holder>()
  readonly #recalls = new ExpiringRows<Recall>(RECALLS_MAX)

  constructor(host: CoordinationHost, table: CountTable, courier: Courier) {
    this.#host = host
    this.#table = table
    this.#courier = courier
  }

  /** Resolves when a change may be applied. Undefined if it need not wait. */
  before(change: Change, row: CountRow | undefined): Promise<unknown> | undefined {
    const { key, how, hits, isCovered, isSigned, limit, over } = change
    if (isCovered || over || limit < SHARED_LIMIT_MIN || this.#holderByName.size === 0) return
    const count = row === undefined || row.endMs <= this.#host.clock.now() ? 0 : row.hits
    const mustFollow = how !== 'add' || (hits < 0 && !isSigned && count + hits < 0)
    if (!mustFollow && (hits <= 0 || count >= limit || !isNear(count + hits, limit))) return
    const { missing, ended } = this.#recallOf(key, limit, row)
    let reserved = 0
    for (const { share } of missing) reserved += hitsOfShare(limit, share)
    return reserved > 0 && (mustFollow || count + hits + reserved > limit) ? ended : undefined
  }

  /** Recalls a count that is near its limit, and announces a window that has become longer. */
  after(key: string, row: CountRow): void {
    if (!isClosed(row) || this.#holderByName.size === 0) return
    const recall = this.#recallOf(key, row.limit, row)
    if (recall.untilMs >= row.endMs + MARGIN_MS) return
    recall.untilMs = closedUntilMs(row.endMs)
    for (const holder of this.#holders(row.limit)) void this.#send(holder, key, recall.untilMs)
  }

  #recallOf(key: string, limit: number, row: CountRow | undefined): Recall {
    const now = this.#host.clock.now()
    const known = this.#recalls.get(key, now + MARGIN_MS)
    if (known !== undefined) return known
    const untilMs = closedUntilMs(Math.max(now, row && isClosed(row) ? row.endMs : 0))
    const missing = new Set(this.#holders(limit))
    const answers = [...missing].map((holder) =>
      this.#send(holder, key, untilMs).then(() => missing.delete(holder)),
    )
    const recall = { untilMs, missing, ended: Promise.all(answers) }
    this.#recalls.setEvicting(key, recall, now)
    return recall
  }

  // ---- holders ----------------------------------------------------------------------------

  /** The holders whose share of this limit is a hit or more. */
  #holders(limit = NEVER): readonly Holder[] {
    const { clock, roster } = this.#host
    for (const { name, untilMs } of this.#holderByName.values())
      if (untilMs <= clock.now() || roster.isGone(name)) this.#holderByName.delete(name)
    return [...this.#holderByName.values()].filter(({ share }) => hitsOfShare(limit, share) > 0)
  }

  /** A member that uses a share of this owner without holding one misses its recalls. An inherited share is another owner's. */
  holds(name: string): boolean {
    return this.#holderByName.get(name)?.untilMs === NEVER
  }

  /** The members to which this owner has granted a share. */
  grantees(): readonly string[] {
    return this.#holders().flatMap(({ name, untilMs }) => (untilMs === NEVER ? name : []))
  }

  /** The grantees of another owner may have passed hits of the counts that it hands over. An idle worker learns of this owner only if it is told. */
  inherit(names: readonly string[]): void {
    const untilMs = this.#host.clock.now() + INHERITED_MS
    const { roster } = this.#host
    for (const name of names) {
      const before = this.#holderByName.get(name)
      if (roster.isSelf(name) || before?.untilMs === NEVER) continue
      this.#holderByName.set(name, { name, share: this.#nextShare(), untilMs })
      if (before === undefined && roster.leaves.has(name))
        void this.#courier.ask(name, 'recall', { keys: [] }, () => {})
    }
  }

  #nextShare(): number {
    const { leaves, names } = this.#host.roster
    return 1 / 2 ** Math.ceil(Math.log2(2 * Math.max(FEW, names.size + leaves.size)))
  }

  /** Resolves with the share of a member, once it has closed the keys that are near their limits; 0 if it gets none. */
  async grant(name: string): Promise<number> {
    const holders = this.#holderByName
    const holder: Holder = { name, share: this.#nextShare(), untilMs: NEVER }
    const others = this.#holders().filter((one) => one.name !== name && one.untilMs === NEVER)
    if (others.reduce((sum, { share }) => sum + share, holder.share) > 1 / 2) return 0
    invariant(holder.share <= SHARE_MAX, 'a share is a 32nd of a limit at most')
    holders.set(name, holder)
    let keys = 0
    let answered: Promise<void> | undefined
    for (const key of this.#table.keys()) {
      const row = this.#table.get(key)
      if (row === undefined || !isClosed(row)) continue
      answered = this.#send(holder, key, closedUntilMs(row.endMs))
      if (++keys % RECALL_KEYS_MAX === 0) await answered
      if (holders.get(name) !== holder) return 0
    }
    await answered
    return holders.get(name) === holder ? holder.share : 0
  }

  /** The keys of one step share a message. */
  #send(holder: Holder, key: string, untilMs: Millis): Promise<void> {
    const keys = holder.page?.keys ?? []
    const page = holder.page ?? { keys, answered: this.#ask(holder, keys) }
    keys.push([key, leftMsOf(untilMs, this.#host.clock.now())])
    holder.page = keys.length < RECALL_KEYS_MAX ? page : undefined
    return page.answered
  }

  /** A holder that does not answer loses its shares, and must ask for them again. */
  async #ask(holder: Holder, keys: Page['keys']): Promise<void> {
    await Promise.resolve()
    if (holder.page?.keys === keys) holder.page = undefined
    const ask = () => this.#courier.ask(holder.name, 'recall', { keys }, ({ isOpen }) => !!isOpen)
    const askLast = () => waitAtMost(this.#host.clock, { timeoutMs: LAST_CALL_MS }, ask())
    let isOpen: unknown = true
    while (isOpen === true) isOpen = (await ask()) ?? (await askLast())
    if (isOpen !== false && this.#holderByName.get(holder.name) === holder)
      this.#holderByName.delete(holder.name)
  }
}

/** Whether no holder may pass hits of this count. */
function isClosed({ hits, limit }: CountRow): boolean {
  return limit >= SHARED_LIMIT_MIN && isNear(hits, limit)
}

const closedUntilMs = (endMs: Millis) => endMs + 2 * MARGIN_MS
