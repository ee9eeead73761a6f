// Keeps the rows of one table at the owners of their keys, while members join, leave and restart. It has three jobs:
//
// - Membership: which members keep this table (membership.ts).
// - Placement: which of those keepers own a row (placement.ts).
// - Rebalancing: sending rows to new owners (rebalancer.ts) and changes to the other owners (copies.ts),
//   and waiting for the rows of others (arrivals.ts).
//
// This file connects them, answers the messages of exchange.ts, and has the phases: unused, joining, open, closed.
// Invariant: a node that leaves takes no rows and says so, so their sender keeps them. Otherwise two leaving
// members could hand a row to each other.

import type { Millis } from '../../../core/index.ts'
import type { Message } from '../../api/messages-api.ts'
import type { CoordinationHost } from '../base/host.ts'
import { ASK_MS, SETTLE_MS } from '../base/times.ts'
import { Arrivals } from './arrivals.ts'
import { Copies } from './copies.ts'
import { exchange, readRequest, type Status, writeStatus } from './exchange.ts'
import { type Keeper, Keepers } from './keepers.ts'
import { LeaveReports } from './leave-reports.ts'
import { Membership } from './membership.ts'
import { isWide, type Placed, type Placement } from './placement.ts'
import { Rebalancer } from './rebalancer.ts'
import type { Table } from './table.ts'

/** The part of a hand-over that its table may use. */
export interface TableHandOver
  extends Pick<
    HandOver,
    | 'open'
    | 'use'
    | 'collectAgain'
    | 'isJoining'
    | 'isLeaving'
    | 'isLeaf'
    | 'isStandby'
    | 'isUnconfirmed'
  > {
  readonly membership: Pick<
    Membership,
    'keeperOf' | 'hasSilent' | 'confirmedOwner' | 'passOver' | 'meet'
  >
  readonly placement: Placement
  readonly rebalancer: Pick<Rebalancer, 'scan' | 'replicate' | 'sendNow' | 'markPlaced'>
  readonly leavers: ReadonlySet<string>
  readonly copies: Pick<Copies, 'send' | 'flush'>
  readonly arrivals: Pick<Arrivals, 'wait'>
}

export class HandOver {
  readonly keepers: Keepers
  readonly membership: Membership
  readonly rebalancer: Rebalancer
  readonly copies: Copies
  readonly arrivals: Arrivals
  /** The members that know this node as a standby. They keep the rows that belong here once it uses the table. */
  readonly askers = new Set<string>()
  /** The trusted leavers that still send rows. */
  readonly leavers = new Set<string>()
  readonly #host: CoordinationHost
  readonly #table: Table<Placed>
  readonly #reports: LeaveReports
  #phase: 'unused' | 'joining' | 'open' | 'closed' = 'unused'
  isLeaving = false
  isLeaf = false
  isStandby: boolean

  constructor(host: CoordinationHost, table: Table<Placed>) {
    this.#host = host
    this.#table = table
    this.isStandby = table.hasStandbys === true
    const keepers = new Keepers(table, host.selfName, this.#asKeeper(), (name) =>
      this.#onChange(name),
    )
    const status = () => this.#status()
    const onProgress = () => this.#reports.update()
    const parts = { host, table, keepers, onProgress, send: this.#send.bind(this) }
    this.keepers = keepers
    this.rebalancer = new Rebalancer(parts)
    this.copies = new Copies(parts)
    this.arrivals = new Arrivals(host.clock, onProgress, (name, last) =>
      this.#onLastRow(name, last),
    )
    this.#reports = new LeaveReports(host, table.name, status)
    this.membership = new Membership({ self: this, reports: this.#reports, status, ...parts })
    host.onRequest(table.name, (message) => this.#answer(message))
  }

  get placement(): Placement {
    return this.keepers.placement
  }

  /** A leaver sends each row to all its owners. If those did so too, each pair of members would exchange rows. */
  #onChange(name: string): void {
    const isLeaver = this.keepers.get(name)?.state === 'leaving' && !this.isLeaving
    if (isLeaver && this.#table.trustsLeavers) this.leavers.add(name)
    else this.rebalancer.scan()
    this.#table.onOwners?.()
  }

  /** A leaver that has not reported its end may have reached only one owner of a row. */
  #onLastRow(name: string, status: Status | undefined): void {
    if (!this.leavers.delete(name)) return
    if (status?.keeper.state !== 'leaving') this.keepers.doubtAll(this.#host.selfName)
    this.rebalancer.scan()
  }

  // ---- joining ----------------------------------------------------------------------------

  /** Begins to collect the rows of this node. Until then the table sends nothing and has no timer. */
  open(): void {
    if (this.#phase !== 'unused') return
    const { ready, roster } = this.#host
    this.#phase = 'joining'
    this.arrivals.beginJoin()
    this.selfChanged()
    const collect = () => this.#collectRows(roster.metMs)
    ready({}).then(collect, collect)
  }

  /** Makes a standby a keeper, which owns its share of the rows. */
  use(): void {
    if (!this.isStandby) return
    this.isStandby = false
    if (!this.isLeaving && !this.isLeaf) this.keepers.set(this.#host.selfName, this.#asKeeper())
    this.collectAgain()
    this.open()
  }

  #asKeeper(): Keeper {
    return { state: this.isStandby ? 'standby' : 'keeps' }
  }

  /** Waits for the rows that others have kept in place of this node, as while it was blocked. */
  collectAgain(): void {
    if (this.#phase === 'open') this.#collectRows(this.#host.roster.metMs)
  }

  get isJoining(): boolean {
    return this.#phase === 'joining'
  }

  get isOpen(): boolean {
    return this.#phase === 'joining' || this.#phase === 'open'
  }

  /** A node gives its rows away when it becomes a leaf, and collects them when it accepts connections again. */
  selfChanged(): void {
    const { clock, roster, selfName } = this.#host
    const isLeaf = roster.leaves.has(selfName)
    if (this.isLeaving || isLeaf === this.isLeaf) return
    this.isLeaf = isLeaf
    this.keepers.set(selfName, isLeaf ? undefined : this.#asKeeper())
    if (this.#phase === 'open') this.#collectRows(clock.now())
  }

  /** Among few members, this node asks each for its rows. Among many, it waits: they send rows when they learn of its join. */
  #collectRows(joinedMs: Millis): void {
    const { clock, roster, selfName } = this.#host
    if (!this.isOpen) return
    this.#phase = 'open'
    const waitMs = roster.isFew ? 0 : joinedMs + SETTLE_MS - clock.now()
    this.arrivals.waitForUnasked(waitMs)
    // Among few members, `meet` asks for a status. Among many, it only presumes one.
    for (const name of roster.names) this.membership.meet(name)
    for (const name of [...this.askers, ...this.keepers.confirmed()])
      if (name !== selfName) this.membership.askStatus(name)
    if (!this.isStandby) this.askers.clear()
    this.arrivals.endJoin()
  }

  // ---- leaving ----------------------------------------------------------------------------
  //
  // `leave()` waits until `isDone`, or until its time limit. Each row then has one of three outcomes:
  // - At least one owner has it, and passes it on to the others. All is well.
  // - Its owners have not answered. `isUnconfirmed` holds, and `leave()` reports unfinished work.
  // - Only leaves stay. The row is lost, and the table's `onUntaken` reports that.

  /** Begins to send all rows to members that stay. */
  leave(): void {
    this.#table.onLeave?.()
    this.isLeaving = true
    this.keepers.set(this.#host.selfName, undefined)
    this.membership.announceLeave()
  }

  /** Whether all rows are at their owners, or no member is left to take them. */
  get isDone(): boolean {
    if (!this.isOpen) return true
    if (this.rebalancer.isBusy) return false
    if (this.placement.size > 0) return true
    // No keeper is left. Rows wait only while an answer may still bring one.
    return !this.membership.awaitsAnswers || this.#table.keys().length === 0
  }

  /** Whether a row that must still move has reached no member. */
  get isUnconfirmed(): boolean {
    const isOwed = (key: string) => !this.rebalancer.isTaken(key) && !this.#table.isOptional?.(key)
    return !this.isDone && this.#table.keys().some(isOwed)
  }

  close(): void {
    if (this.isLeaving && this.isOpen) this.#reportUntaken()
    this.#phase = 'closed'
    this.#reports.close()
    this.membership.close()
    this.rebalancer.close()
    this.copies.close()
    this.arrivals.close()
  }

  /** Reports the rows that are lost because all other members are leaves. The last member reports none. */
  #reportUntaken(): void {
    const { roster, selfName } = this.#host
    if (!this.isDone || this.placement.size > 0) return
    const members = [...roster.leaves].filter((name) => name !== selfName).length
    const rows = members > 0 ? this.#table.keys().filter((key) => !isWide(key)).length : 0
    if (rows > 0) this.#table.onUntaken?.(rows, members)
  }

  // ---- messages ---------------------------------------------------------------------------

  /** Sends rows with the own status, and resolves with whether the member has taken them. */
  async #send(to: string, keys: readonly string[], timeoutMs = ASK_MS): Promise<boolean> {
    // If this member turns out not to use the table, the rows need their next owner quickly.
    if (keys.length > 0) this.membership.searchOwnersAhead(to, keys)
    const hasChangedSince = this.keepers.watch(to)
    // A member that is only presumed must refuse rows if it is a standby, since keepers may come before it.
    const isForStandby = this.keepers.get(to)?.state === 'standby' || undefined
    const transfer = { to, keys, timeoutMs, ownStatus: { isForStandby, ...this.#status() } }
    // The member answers with its state. Or it is silent, or gone (undefined).
    const status = await exchange(this.#host, this.#table, transfer)
    const state = status?.keeper.state
    const isTaken = state === 'keeps' || (state === 'standby' && isForStandby === true)
    // If the member has changed meanwhile, an earlier process may have answered, so its status is ignored.
    // A scan then sends the refused rows again; it skips all that are placed.
    if (!hasChangedSince()) this.membership.update(to, status?.keeper)
    else if (!isTaken) this.rebalancer.scan()
    return isTaken
  }

  /**
   * Each request has the status of its sender, and perhaps rows. When L leaves, its status makes S expect rows, and
   * S delays its callers until all have arrived. Instead of polling L, S asks for a report (`awaitsReport`), which
   * L sends (`isReport`) once it has no rows left.
   */
  #answer({ from, text }: Message): object {
    const { status, isReport, awaitsReport, isForStandby, rows } = readRequest(text)
    if (isReport) {
      this.#onReport(from, status)
      return {}
    }
    if (this.isStandby) this.#noteAsker(from)
    const refuses = this.isLeaving || this.isLeaf || (this.isStandby && !isForStandby)
    this.#onRows(from, status, refuses ? [] : rows)
    return this.isLeaving && awaitsReport ? this.#reports.answer(from) : this.#status()
  }

  /** A restart would forget the askers, so it must be visible to them. */
  #noteAsker(name: string): void {
    this.askers.add(name)
    if (!this.isLeaving) this.#host.roster.announceBootId()
  }

  #onReport(from: string, status: Status): void {
    const isKnownProcess = this.keepers.get(from)?.processId === status.keeper.processId
    if (isKnownProcess) this.arrivals.noteProgress(from, status)
  }

  #onRows(from: string, status: Status, rows: readonly unknown[]): void {
    if (rows.length > 0) this.open()
    if (this.isOpen) this.membership.update(from, status.keeper)
    for (const row of rows) {
      const key = this.#table.merge(row, from)
      if (key !== undefined) this.rebalancer.replicate(key)
    }
  }

  #status() {
    const isSending = this.rebalancer.isBusy
    const isReceiving = this.arrivals.hasSources
    return writeStatus(this.#host.processId, this, { isSending, isReceiving })
  }
}
