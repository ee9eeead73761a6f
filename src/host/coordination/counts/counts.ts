// The counts of rate limits, as the limiters and the node use them. It connects the parts, answers the requests of other
// members, and turns events into the role of this node. docs/internals/counts.md shows how the parts work together.
//
// Invariant: a node whose role is `none` takes no rows and says so, so their sender keeps them. Otherwise two leaving
// members could hand a row to each other.

import { HearsayError, isLiving, MARK, type MemberView, type Millis } from '../../../core/index.ts'
import type { Node } from '../../api/node-api.ts'
import type { Commands } from '../../base/async/commands.ts'
import { WaitGroup, waitAtMost } from '../../base/async/waiting.ts'
import { requiredPart } from '../../base/copies.ts'
import { NEVER } from '../../base/deadline.ts'
import { listOf, numberOf, textOf } from '../../base/fields.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { Faults } from '../../reports/faults/faults.ts'
import type { StoredRows } from '../../state/storage/stored-rows.ts'
import type { CoordinationHost } from '../base/host.ts'
import { FEW, mayKeep } from '../base/roster.ts'
import type { Council } from '../council/council.ts'
import { Arrivals } from './arrivals.ts'
import { Blocks } from './blocks.ts'
import type { Change, Count } from './changes.ts'
import { CountTable } from './count-table.ts'
import { type Body, Courier, HOLD_MS } from './courier.ts'
import { isMarked, type Keeper, Keepers, type Role, readStatus } from './keepers.ts'
import { KeptCounts } from './kept-counts.ts'
import { LastAnswers } from './last-answers.ts'
import { RECALL_KEYS_MAX, Recalls } from './recalls.ts'
import { Router } from './router.ts'
import { Shares } from './shares.ts'
import { STORED_MAX, StoredCounts } from './stored-counts.ts'
import { BATCH_ROWS, Transfers } from './transfers.ts'

/** The property of a node with its counts. A bundler may give an adapter another copy of this file. */
export const COUNTS: unique symbol = Symbol.for('hearsay.counts.2')

const ROWS_MAX = 200_000
const HOLDERS_MAX = 4096
const JOIN_WITHIN_MS = 10_000
/** A node that was too slow owns counts again after this time without a block. */
const CALM_MS = 2000

const CUT_OFF =
  'rate limit: this node is cut off from the members that count, and has not counted the hit; check its network'
const NO_KEEPER =
  'rate limit: this node only dials out, and no member that could count has answered; check that the members in `join` run'
const ALL_LEAVE =
  'rate limit: this node leaves, and no member that has the count stays; stop taking requests before leave()'
const UNREPORTED =
  'hits of rate limits have passed, and no member has counted them, so their clients may pass that many more; check the network, and call leave() before a process ends'
const FULL = `this node keeps ${ROWS_MAX} counts of rate limits and forgets some, those of refused clients last; use shorter windows or more members`
const UNSTORED = `over ${STORED_MAX} counts of rate limits have a window of more than a minute, so some are not stored, and begin again after a stop of all members; refused clients come first; use shorter windows`
const UNTAKEN =
  'this node leaves, and no member that stays can keep its counts of rate limits, so refused clients may pass again; keep one member running that accepts connections'

export interface CountsParts {
  readonly host: CoordinationHost
  readonly council: Pick<Council, 'isSilent' | 'onState'>
  readonly commands: Commands
  readonly faults: Faults
  readonly rows: StoredRows
  readonly quietMs: (name: string) => Millis
  /** Whether the stored state is here. It is when `ready` resolves. */
  readonly isRestored: () => boolean
  readonly ready: CoordinationHost['ready']
}

export class Counts {
  readonly kept: KeptCounts
  readonly #parts: CountsParts
  readonly #host: CoordinationHost
  readonly #table: CountTable
  readonly #keepers: Keepers
  readonly #courier: Courier
  readonly #arrivals: Arrivals
  readonly #transfers: Transfers
  readonly #recalls: Recalls
  readonly #shares: Shares
  readonly #router: Router
  readonly #blocks: Blocks
  /** The meetings that wait until this node has moved its rows. */
  readonly #moved: WaitGroup
  #placementChange: PromiseWithResolvers<void> | undefined
  /** Until a limiter or a row opens the table, it sends nothing and has no timer. */
  #isOpen = false
  #limiter: 'none' | 'awaits-store' | 'used' = 'none'
  /** `alone`: no other member was there when the leave began. */
  #leave: 'alone' | 'among-others' | undefined
  #isCutOff = false
  #isSlow = false
  #passedOverMs = -NEVER
  #ended: Error | undefined

  constructor(parts: CountsParts) {
    const { council, host, quietMs, rows } = parts
    const { clock } = host
    const table = new CountTable(clock.now, ROWS_MAX, this.#overflow(FULL, 'counts of rate limits'))
    const keepers = new Keepers(host, (name, before) => this.#keeperChanged(name, before))
    const isSilent = (name: string) => council.isSilent(name)
    const onPassedOver = (by: string) => this.#onPassedOver(by)
    const courier = new Courier({ host, keepers, isSilent, quietMs, onPassedOver })
    const onNews = (from: string, answer: Body) => this.#takeNews(from, answer)
    const onMet = (name: string, isWhole: boolean) => this.#onMet(name, isWhole)
    const arrivals = new Arrivals({ host, keepers, courier, onNews, onMet })
    const transfers = new Transfers({
      ...{ host, keepers, table },
      send: (to, keys, isMove) => this.#sendRows(to, keys, isMove),
      onCopy: (key, row) => kept.save(key, row),
      isCurrent: (row) => kept.isCurrent(row),
      onIdle: () => this.#moved.check(),
    })
    const recalls = new Recalls(host, table, courier)
    const stored = new StoredCounts({
      ...{ clock, rows },
      onRestored: (key, row) => {
        this.#open()
        kept.restore(key, row)
      },
      onFull: this.#overflow(UNSTORED, 'stored counts of rate limits'),
    })
    const kept: KeptCounts = new KeptCounts({
      host,
      rows,
      table,
      keepers,
      arrivals,
      transfers,
      recalls,
      stored,
    })
    const answers = new LastAnswers(keepers)
    const router = new Router({
      ...{ host, keepers, courier, kept, answers, quietMs },
      refusalOf: (change, owner, hasPassed) => this.#refusalOf(change, owner, hasPassed),
      onApply: (now) => this.#blocks.check(now),
      onAnswer: onNews,
      onDispute: (owner) => this.#onDispute(owner),
    })
    this.#parts = parts
    this.#host = host
    this.#table = table
    this.#keepers = keepers
    this.#courier = courier
    this.#arrivals = arrivals
    this.#transfers = transfers
    this.#recalls = recalls
    this.kept = kept
    this.#router = router
    this.#shares = new Shares({
      host,
      keepers,
      courier,
      router,
      answers,
      onLost: this.#overflow(UNREPORTED),
    })
    this.#moved = new WaitGroup(clock, () => !transfers.isBusy)
    const onBlock = (isRepeated: boolean) => this.#onBlock(isRepeated)
    this.#blocks = new Blocks({ host, onBlock, onBeat: () => this.#onBeat() })
    council.onState(({ kind }) => (this.#isCutOff = kind === 'cut-off'))
    this.#serve()
  }

  /** Returns a function that counts what has found no room, and logs its total. */
  #overflow(message: string, fault?: string): (count: number) => void {
    let total = 0
    return (count) => {
      total += count
      warnEachMinute(this.#host, { total }, message)
      if (fault !== undefined) this.#parts.faults.count('limit', fault, count)
    }
  }

  // ---- for the limiters -------------------------------------------------------------------

  /** Called for each limiter of this process. It owns no count before it has the stored ones. */
  use(): void {
    if (this.#ended !== undefined) return
    this.#limiter = this.#parts.isRestored() ? 'used' : 'awaits-store'
    if (this.#limiter === 'used') {
      this.#updateRole()
      this.#open()
      return this.#blocks.watch()
    }
    // Only the end of the node rejects this.
    this.#parts.ready({}).then(
      () => this.use(),
      () => {},
    )
  }

  /** Changes a count at its owner. Throws or rejects if this node cannot know the count. */
  apply(change: Change, reportsLater = false): Count | Promise<Count> {
    if (this.#ended !== undefined) throw this.#ended
    if (this.#limiter !== 'used' || !this.#arrivals.hasJoined) {
      const { ready } = this.#limiter === 'used' ? this.#host : this.#parts
      return ready({ timeoutMs: JOIN_WITHIN_MS }).then(() => this.#apply(change, reportsLater))
    }
    return this.#apply(change, reportsLater)
  }

  #apply(change: Change, reportsLater: boolean): Count | Promise<Count> {
    const now = this.#host.clock.now()
    this.#blocks.check(now)
    const owner = this.#keepers.placement.ownerOf(change.key)
    const refusal = this.#refusalOf(change, owner, false)
    if (refusal !== undefined) throw refusal
    const covered = this.#shares.take(change, owner ?? this.#host.selfName, reportsLater, now)
    return covered ?? this.#router.apply(change, owner, now)
  }

  /** Without an owner, this node has the role `none`. It counts if no other member can have the count. */
  #refusalOf({ key }: Change, owner: string | undefined, hasPassed: boolean): Error | undefined {
    if (this.#ended !== undefined) return this.#ended
    if (this.#isCutOff && !hasPassed) return unreachable(CUT_OFF)
    if (owner !== undefined) return undefined
    const { roster, selfName } = this.#host
    if (roster.leaves.has(selfName))
      return Number.isFinite(roster.metMs) ? unreachable(NO_KEEPER) : undefined
    const knows = hasPassed || this.#leave === 'alone' || this.kept.isCurrent(this.#table.get(key))
    return knows ? undefined : new HearsayError('HEARSAY_LEFT', ALL_LEAVE)
  }

  // ---- the role of this node --------------------------------------------------------------

  #open(): void {
    if (this.#isOpen || this.#ended !== undefined) return
    const { ready, roster } = this.#host
    this.#isOpen = true
    for (const view of [...roster.names].map((name) => roster.view(name)))
      if (view !== undefined) this.#keepers.memberChanged(view, false)
    this.#updateRole()
    const announce = () => this.#arrivals.announce()
    ready({}).then(announce, announce)
  }

  #updateRole(): void {
    const { roster, selfName } = this.#host
    const wantsCounts = this.#limiter === 'used' && !this.#isSlow
    const mayKeep = this.#leave === undefined && !roster.leaves.has(selfName)
    const needsMark = () => !roster.isFew && !isMarked(roster.view(selfName))
    if (wantsCounts && mayKeep && needsMark())
      this.#parts.commands.tell({ kind: 'add-marks', marks: MARK.counts })
    const role: Role = !mayKeep ? 'none' : wantsCounts && !needsMark() ? 'owner' : 'standby'
    if (role === this.#keepers.self.role) return
    this.#keepers.setOwnRole(role)
    if (this.#arrivals.hasJoined) this.#arrivals.announce()
  }

  /** An owner that blocks in each turn would be passed over again and again, so it steps down. */
  #onBlock(isRepeated: boolean): void {
    const { clock, paths } = this.#host
    this.#shares.drop()
    if (isRepeated && clock.now() < this.#passedOverMs + 2 * CALM_MS) {
      this.#isSlow = true
      this.#arrivals.epoch++
      return this.#updateRole()
    }
    // The questions of a member that is behind would keep it so. A member that has passed it over says that.
    if (isRepeated || paths.graceMs > 0 || this.#keepers.self.role === 'none') return
    this.#arrivals.epoch++
    this.#arrivals.meetAll(true)
  }

  #onBeat(): void {
    if (this.#host.clock.now() > this.#blocks.wokeMs + CALM_MS) this.#isSlow = false
    this.#updateRole()
    if (this.#arrivals.hasJoined) this.#shares.askOwners()
  }

  #onPassedOver(by: string): void {
    this.#blocks.check(this.#host.clock.now())
    this.#passedOverMs = this.#host.clock.now()
    this.#shares.drop(by)
    if (!this.#keepers.placement.lifeByName.has(this.#host.selfName)) return
    this.#arrivals.epoch++
    void this.#arrivals.meet(by, true)
  }

  // ---- other members ----------------------------------------------------------------------

  memberChanged(member: MemberView, hasRestarted: boolean): void {
    const { roster } = this.#host
    const { name } = member
    const known = this.#keepers.get(name)
    if (this.#ended !== undefined || (!this.#isOpen && known === undefined)) return
    if (roster.isSelf(name)) return this.#updateRole()
    this.#keepers.memberChanged(member, hasRestarted)
    if (!isLiving(member) || roster.view(name) === undefined)
      return this.#courier.memberGone(name, member.status === 'dead' && !member.hasCrashed)
    if (this.#limiter === 'used') this.#blocks.watch()
    if (known?.isPassedOver) return this.#arrivals.pollNow(name)
    if (!this.#arrivals.hasJoined || !mayKeep(member)) return
    const mayDiffer = known?.process
      ? hasRestarted ||
        !roster.showsRestarts(name) ||
        (isMarked(member) && known.role === 'standby')
      : roster.isFew
    if (mayDiffer) void this.#arrivals.meet(name, this.#arrivals.isNew)
  }

  #keeperChanged(name: string, before: Keeper | undefined): void {
    const keeper = this.#keepers.get(name)
    this.#placementChange?.resolve()
    this.#placementChange = undefined
    if (keeper === undefined) this.#shares.drop(name)
    else if (keeper.isPassedOver) this.#arrivals.planPoll()
    if (!this.#isOpen) return
    const isLeaver = keeper?.role === 'none' && keeper.process !== '' && before?.role !== 'none'
    // A leaver sends each row to all its keepers. If those did so too, each pair of members would exchange rows.
    if (isLeaver && this.#keepers.self.role !== 'none' && !this.#host.roster.leaves.has(name))
      void this.#arrivals.meet(name, true)
    else this.#transfers.scan()
    // Hits that have passed under the share of a former owner must reach the new one before it nears the limit.
    if (!this.#shares.isIdle) this.#host.clock.soon(() => this.#shares.reportAll())
  }

  /** A leaver that has ended early may have reached only one keeper of a row. */
  #onMet(name: string, isWhole: boolean): void {
    if ((this.#keepers.get(name)?.role ?? 'none') !== 'none') return
    for (const key of isWhole ? [] : this.#table.keys()) {
      const row = this.#table.get(key)
      if (row !== undefined && !row.isWide) this.#transfers.move(key, row)
    }
    this.#transfers.scan()
  }

  /** The status of the other owner shows who is right. */
  #onDispute(owner: string): Promise<unknown> {
    this.#arrivals.meetOnce(owner, false)
    this.#placementChange ??= Promise.withResolvers()
    return this.#placementChange.promise
  }

  // ---- messages ---------------------------------------------------------------------------

  #serve(): void {
    const [courier, { clock }] = [this.#courier, this.#host]
    const held = (event: Promise<unknown> | undefined) =>
      waitAtMost(clock, { timeoutMs: event === undefined ? 0 : HOLD_MS }, event)
    courier.handle('changes', (from, body) => {
      this.#open()
      return this.#router.answer(from, body, { isHolder: this.#recalls.holds(from) })
    })
    courier.handle('undo', (_, body) => this.#router.answerUndo(body))
    courier.handle('rows', (from, body) => this.#takeRows(from, body))
    courier.handle('meet', (_, { awaitsRows }) => {
      const answer = () => ({ isSending: this.#transfers.isBusy, ...this.#news() })
      return (
        (awaitsRows === true && this.#moved.until(clock.now() + HOLD_MS)?.then(answer)) || answer()
      )
    })
    courier.handle('grant', async (from) => {
      const arrival = this.#arrivals.wait()
      if (arrival !== undefined) await held(arrival)
      return { share: this.#arrivals.wait() ? 0 : await this.#recalls.grant(from) }
    })
    courier.handle('recall', async (_, body) => {
      const entries = listOf(body.keys, RECALL_KEYS_MAX).map((entry) => listOf(entry, 2))
      const endOf = (leftMs: unknown) => (leftMs === -1 ? NEVER : clock.now() + numberOf(leftMs))
      const closing = entries.map(([key, leftMs]) => this.#shares.close(textOf(key), endOf(leftMs)))
      // This node may have been the owner until it was passed over, so its copies are hits that have passed too.
      const copies = this.#transfers.flushKeys(entries.map(([key]) => textOf(key)))
      return { isOpen: (await held(Promise.all([...closing, copies]).then(() => true))) !== true }
    })
  }

  /** What a member may not know yet: the other owners, and the holders that may have passed hits of its new counts. */
  #news() {
    // An owner that is in no member table must not go from one member to the next, or its counts would move without end.
    const listed = this.#keepers.fewOwners().filter((name) => this.#host.roster.names.has(name))
    const others = listed.map((name) => this.#keepers.statusOf(name))
    return { others, holders: this.#recalls.grantees() }
  }

  #takeNews(from: string, { others, holders, isHolder }: Body): void {
    if (isHolder === false) this.#shares.dropGranted(from)
    if (holders) this.#recalls.inherit(listOf(holders, HOLDERS_MAX).map((name) => textOf(name)))
    for (const status of others ? listOf(others, FEW * FEW * FEW).map(readStatus) : []) {
      const [name] = status
      const before = this.#keepers.get(name)?.life
      this.#keepers.noteHearsay(status)
      if (this.#keepers.passedOver.has(name)) this.#courier.suggestDetour(name, from)
      else if (this.#keepers.get(name)?.life !== before && this.#arrivals.isNew)
        this.#arrivals.meetOnce(name, true)
    }
  }

  async #sendRows(to: string, keys: readonly string[], isMove: boolean): Promise<boolean> {
    const rows = keys.flatMap((key) => {
      const row = this.#table.get(key)
      return row === undefined ? [] : this.kept.write(key, row, to)
    })
    const body = isMove ? { rows, isMove, holders: this.#recalls.grantees() } : { rows }
    const isTaken = await this.#courier.ask(to, 'rows', body, (answer) => {
      this.#takeNews(to, answer)
      return answer.isTaken === true
    })
    return isTaken === true
  }

  #takeRows(from: string, body: Body): object {
    this.#open()
    if (this.#keepers.self.role === 'none') return {}
    this.#takeNews(from, body)
    for (const row of listOf(body.rows, BATCH_ROWS)) this.kept.receive(row, from)
    if (body.isMove !== true) return { isTaken: true }
    if (this.#arrivals.isNew) this.#arrivals.meetOnce(from, true)
    return { isTaken: true, others: this.#news().others }
  }

  // ---- the end ----------------------------------------------------------------------------
  //
  // `leave()` waits until `isHandedOver`, or until its time limit. Each count then has one of three outcomes:
  // - At least one keeper has it, and passes it on to the others.
  // - Its keepers have not answered. It is `unconfirmed`, and `leave()` reports unfinished work.
  // - No member that could keep it stays. Only the storage has it then.

  /** Stores the last changes, and begins to send all counts to members that stay. */
  leave(): void {
    this.#leave ??= this.#host.roster.hasOthers ? 'among-others' : 'alone'
    this.#shares.stop()
    void this.#transfers.flush()
    this.#updateRole()
  }

  get isHandedOver(): boolean {
    return this.#isPlaced && this.#shares.isIdle
  }

  /** Without a keeper, rows wait only while an answer may still bring one. */
  get #isPlaced(): boolean {
    if (!this.#isOpen) return true
    if (this.#transfers.isBusy) return false
    const mayAnswer = (name: string) => this.#host.roster.names.has(name)
    const awaitsAnswers = this.#arrivals.isAsking || [...this.#keepers.passedOver].some(mayAnswer)
    return this.#keepers.placement.size > 0 || !awaitsAnswers || this.#table.keys().length === 0
  }

  get unconfirmed(): number {
    const isOwed = (key: string) => {
      const row = this.#table.get(key)
      return row !== undefined && !this.#transfers.isTaken(row)
    }
    return this.#isPlaced ? 0 : this.#table.keys().filter(isOwed).length
  }

  close(error: Error): void {
    const { logger, roster, selfName } = this.#host
    const members = [...roster.leaves].filter((name) => name !== selfName).length
    const isUntaken =
      this.#leave && members > 0 && this.#isPlaced && this.#keepers.placement.size === 0
    const counts = isUntaken ? this.#table.keys().length : 0
    if (counts > 0) logger.warn({ counts, members }, UNTAKEN)
    this.#ended = error
    this.#shares.stop()
    for (const part of [this.#blocks, this.#arrivals, this.#transfers, this.#courier]) part.close()
    // The process may exit before its next iteration.
    this.#router.flush()
  }
}

const unreachable = (text: string) =>
  new HearsayError('HEARSAY_NOT_TAKEN', text, { reason: 'unreachable' })

export function countsOf(node: Node): Counts {
  return requiredPart(node, COUNTS)
}
