// The holder's side of shares: passes hits that are far from their limit without the answer of their owner.
// recalls.ts has the owner's side, and the reason why the limit stays exact.
//
// A hit is *covered* if the hits of its key that the owner has not confirmed fit into the share. It gets the owner's
// answer if that comes in time, and else an estimate. The hits for an owner that is late already pass at once, and are
// added up and reported later, so that they cannot pile up in its queue.
// Invariant: a grant holds only for the process that gave it, and only until this process may have missed a recall.

import type { Millis } from '../../../core/index.ts'
import { nextIteration } from '../../base/async/waiting.ts'
import { Deadline, NEVER } from '../../base/deadline.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import { numberOf } from '../../base/fields.ts'
import { invariant } from '../../base/invariant.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Change, Count } from './changes.ts'
import { leftMsOf } from './count-row.ts'
import { isNear } from './count-table.ts'
import type { Courier } from './courier.ts'
import type { Keepers } from './keepers.ts'
import type { LastAnswers } from './last-answers.ts'
import { hitsOfShare, SHARE_MAX, SHARED_LIMIT_MIN } from './recalls.ts'
import type { Call, Router } from './router.ts'

const REPORT_MS = 100
/** The pause after a refused grant. */
const RETRY_MS = 400
/** Further keys wait for their owners, so that a loop cannot pile up hits. */
const OPEN_KEYS_MAX = 20_000
const CLOSED_KEYS_MAX = 50_000

export interface SharesParts {
  readonly host: CoordinationHost
  readonly keepers: Keepers
  readonly courier: Courier
  readonly router: Router
  readonly answers: LastAnswers
  /** Called for hits that have passed, and that no owner has taken. */
  readonly onLost: (hits: number) => void
}

interface Grant {
  /** The life of the owner. */
  readonly life: number
  share: number
  /** When to ask again. */
  retryMs: Millis
}

/** The covered hits of one key that are not confirmed. */
interface Open {
  hits: number
  calls: number
  /** Those that are not sent yet. */
  unsent: Change | undefined
  confirmed: PromiseWithResolvers<void> | undefined
}

export class Shares {
  readonly #parts: SharesParts
  readonly #grantByOwner = new Map<string, Grant>()
  readonly #openByKey = new Map<string, Open>()
  readonly #closed = new ExpiringRows<{ readonly untilMs: Millis }>(CLOSED_KEYS_MAX)
  readonly #report: Deadline
  /** All keys are closed until then: the table had no room for one, or this node stops. */
  #closedUntilMs = 0

  constructor(parts: SharesParts) {
    this.#parts = parts
    this.#report = new Deadline(parts.host.clock, () => this.reportAll())
  }

  get isIdle(): boolean {
    return this.#openByKey.size === 0
  }

  /** Undefined unless the change is covered. */
  take(change: Change, owner: string, reportsLater: boolean, now: Millis) {
    const { key, hits, limit, windowMs } = change
    if (limit < SHARED_LIMIT_MIN && this.isIdle) return undefined
    const open = this.#openByKey.get(key)
    const last = this.#parts.answers.get(key, now)
    const openHits = (open?.hits ?? 0) + hits
    const room = isNear(last?.hits ?? 0, limit) ? 0 : this.#roomFor(change, owner, now)
    if (room === 0 || openHits > room) return void this.#sendUnsent(open)
    const leftMs = last ? leftMsOf(last.untilMs, now) : windowMs || -1
    const estimate: Count = { hits: (last?.hits ?? 0) + openHits, leftMs }
    if (reportsLater && hits === 0) return estimate
    const mine = open ?? { hits: 0, calls: 0, unsent: undefined, confirmed: undefined }
    if (open === undefined) this.#openByKey.set(key, mine)
    mine.hits = openHits
    change.isCovered = true
    const { clock, paths } = this.#parts.host
    if (!reportsLater && (mine.calls === 0 || !paths.isLate(owner)))
      return new Promise<Count>((resolve, reject) =>
        this.#send(mine, change, { estimate, resolve, reject }),
      )
    mine.unsent = { ...change, hits: hits + (mine.unsent?.hits ?? 0) }
    // The first hit begins the window, the last ones belong to it, and half a share must be free again in time.
    const lasts = last !== undefined && last.untilMs > now + 2 * REPORT_MS
    if (lasts && 2 * mine.unsent.hits <= room) this.#report.by(now + REPORT_MS)
    else this.#sendUnsent(mine)
    // A loop of awaited hits must let the event loop read the owner's answer.
    return reportsLater ? estimate : nextIteration(clock).then(() => estimate)
  }

  /** How many hits of this key may be open. */
  #roomFor({ key, how, hits, isSigned, limit, over }: Change, owner: string, now: Millis): number {
    // A window that each hit extends would outlast its recall.
    if (how !== 'add' || hits < 0 || over || limit < SHARED_LIMIT_MIN) return 0
    if (now < this.#closedUntilMs || this.#closed.get(key, now) !== undefined) return 0
    if (this.#openByKey.size >= OPEN_KEYS_MAX || (hits === 0 && isSigned)) return 0
    return hitsOfShare(limit, this.#shareFrom(owner, now))
  }

  // ---- reports ----------------------------------------------------------------------------

  reportAll(): void {
    this.#report.clear()
    for (const open of this.#openByKey.values()) this.#sendUnsent(open)
  }

  /** From now on each hit waits for its owner. */
  stop(): void {
    this.#closedUntilMs = NEVER
    this.reportAll()
  }

  #sendUnsent(open: Open | undefined): void {
    const change = open?.unsent
    if (open === undefined || change === undefined) return
    open.unsent = undefined
    this.#send(open, change, undefined)
  }

  #send(open: Open, change: Change, caller: Call['caller']): void {
    const onEnd = (isCounted: boolean) => {
      open.hits -= change.hits
      invariant(--open.calls >= 0, 'each covered hit ends once')
      if (!isCounted && call.caller === undefined) this.#parts.onLost(change.hits)
      if (open.calls > 0 || open.unsent !== undefined) return
      this.#openByKey.delete(change.key)
      open.confirmed?.resolve()
    }
    const call: Call = { change, caller, onEnd, sinceMs: undefined }
    open.calls++
    this.#parts.router.send(call)
  }

  // ---- grants and recalls -----------------------------------------------------------------

  /** Among few members, this node asks each owner ahead, since it may be blocked when the first hit comes. */
  askOwners(): void {
    const { host, keepers } = this.#parts
    if (!host.roster.isFew || this.#closedUntilMs === NEVER) return
    for (const owner of keepers.placement.lifeByName.keys())
      if (keepers.get(owner)?.role === 'owner') this.#shareFrom(owner, host.clock.now())
  }

  /** Forgets the grant of an owner, or all grants. */
  drop(owner?: string): void {
    if (owner === undefined) this.#grantByOwner.clear()
    else this.#grantByOwner.delete(owner)
  }

  /** Forgets a grant that its owner denies. The denial may be older than a question that is still open. */
  dropGranted(owner: string): void {
    if (this.#grantByOwner.get(owner)?.share) this.drop(owner)
  }

  /** The share that an owner has granted. Asks for it if there is none. */
  #shareFrom(owner: string, now: Millis): number {
    const { courier, host, keepers } = this.#parts
    const keeper = keepers.get(owner)
    if (owner === host.selfName || !keeper?.process) return 0
    const known = this.#grantByOwner.get(owner)
    if (known?.life === keeper.life && now < known.retryMs) return known.share
    // A member that is behind loses its grants in each long turn, and the questions would keep it behind.
    if (host.paths.graceMs > 0) return 0
    const grant = { life: keeper.life, share: 0, retryMs: NEVER }
    this.#grantByOwner.set(owner, grant)
    void courier
      .ask(owner, 'grant', {}, ({ share }) => numberOf(share, 0, SHARE_MAX))
      .then((share = 0) => {
        grant.share = share
        if (share === 0) grant.retryMs = host.clock.now() + RETRY_MS
      })
    return 0
  }

  /** Closes a key. Resolves when its hits have been counted; undefined if none are open. */
  close(key: string, untilMs: Millis): Promise<void> | undefined {
    const now = this.#parts.host.clock.now()
    const isLonger = untilMs > (this.#closed.get(key, now)?.untilMs ?? 0)
    if (isLonger && !this.#closed.set(key, { untilMs }, now))
      this.#closedUntilMs = Math.max(this.#closedUntilMs, untilMs)
    this.#sendUnsent(this.#openByKey.get(key))
    const open = this.#openByKey.get(key)
    if (open !== undefined) open.confirmed ??= Promise.withResolvers()
    return open?.confirmed?.promise
  }
}
