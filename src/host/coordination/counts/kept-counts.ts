// The counts of rate limits that this member keeps. Two members have each count: its owner changes it, and the
// next member holds a copy, from which it goes on if the owner fails. Members without a limiter are standbys.
// The entries of lasting-counts.ts travel as wide rows of the same table.
//
// Invariant: while counts are on their way here, only a *current* row answers a hit. A row is current at the
// member that has last counted in it, until that member hands it to a new owner. A copy is not, since it may lag.
// Nor is any row after a block of this process, since the next member may have counted meanwhile.

import type { Millis } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import { fieldsOf, listOf } from '../../base/fields.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { Faults } from '../../reports/faults/faults.ts'
import type { StoredRows } from '../../state/storage/stored-rows.ts'
import type { CoordinationHost } from '../base/host.ts'
import { STATUS_MS } from '../base/times.ts'
import type { TableHandOver } from '../hand-over/hand-over.ts'
import { isWide } from '../hand-over/placement.ts'
import type { Tables } from '../hand-over/tables.ts'
import {
  type CountRow,
  hasTravelled,
  type Merged,
  mergeRow,
  readRow,
  replaceRow,
  updateShare,
  writeRow,
} from './count-row.ts'
import { type Change, type Count, CountTable, isSpent } from './count-table.ts'
import { ENTRIES_MAX, type Entry, LastingCounts, writeEntry } from './lasting-counts.ts'
import { Recalls } from './recalls.ts'

const REPLICAS = 2
const ROWS_MAX = 200_000
/**
 * A change waits for its count until rows have been expected for this long. With a row at hand, or
 * after a block, only the latest hits are at stake.
 */
const ARRIVAL_MS = 10_000
const LATEST_HITS_MS = 2000
/** A process with a limiter reads its clock this often, to notice its own blocks. */
const BEAT_MS = 250
const FULL = `this node keeps ${ROWS_MAX} counts of rate limits and forgets some, those of refused clients last; use shorter windows or more members`
const UNSTORED = `too many clients are near their rate limits to store them all (up to ${ENTRIES_MAX}), so some may pass again after a partition or a stop of all members; use shorter windows`
const UNTAKEN =
  'this node leaves, and no member that stays can keep its counts of rate limits, so refused clients may pass again; keep one member running that accepts connections'

export interface KeptParts {
  readonly tables: Tables
  readonly faults: Faults
  readonly rows: StoredRows
  /** Whether other members may pass hits behind a partition, and have the greater right to. */
  readonly isCutOff: () => boolean
}

export class KeptCounts {
  readonly handOver: TableHandOver
  readonly recalls: Recalls
  readonly lasting: LastingCounts
  readonly #host: CoordinationHost
  readonly #isCutOff: () => boolean
  readonly #table: CountTable
  readonly #onOwners: () => void
  readonly #beat: Alarm
  #awakeMs = Number.POSITIVE_INFINITY
  /** When the last block ended. */
  #wokeMs = Number.NEGATIVE_INFINITY
  /** Rises with each block. */
  #epoch = 1
  #ids = 0
  #hasNewOwners = false
  #hasStoredLowCounts = false

  /** `onOwners` is called in a process with a limiter: at each beat, and when the owners change. */
  constructor({ faults, isCutOff, rows, tables }: KeptParts, onOwners: () => void) {
    const { clock, logger } = tables.host
    const warnOfEvicted = tables.overflow(FULL)
    const table = new CountTable(clock.now, ROWS_MAX, (rows) => {
      warnOfEvicted(rows)
      faults.count('limit', 'counts of rate limits', rows)
    })
    const lasting = new LastingCounts({
      ...{ clock, rows, table, newId: this.newId },
      onRestored: () => {
        this.handOver.open()
        this.handOver.rebalancer.scan()
      },
      onFull: () => {
        warnEachMinute(tables.host, {}, UNSTORED)
        faults.count('limit', 'stored counts of rate limits')
      },
    })
    this.lasting = lasting
    this.#isCutOff = isCutOff
    this.#host = tables.host
    this.#table = table
    this.recalls = new Recalls(tables.host, table)
    this.#onOwners = onOwners
    this.#beat = clock.alarm(() => this.#onBeat())
    this.handOver = tables.add<CountRow | Entry>({
      name: 'hearsay:limit-rows',
      replicas: REPLICAS,
      hasStandbys: true,
      trustsLeavers: true,
      keys: () => table.keys().concat(lasting.keys()),
      get: (key) => (isWide(key) ? lasting.get(key) : table.get(key)),
      write: (key, row, to) => ('stamp' in row ? this.#writeEntry(row) : this.#write(key, row, to)),
      merge: (written, from) => {
        const { entry } = fieldsOf(written)
        return entry === undefined ? this.#merge(written, from) : this.#mergeEntry(entry)
      },
      // An entry stays, since this member may write the store.
      drop: (key) => table.drop(key),
      isOptional: isWide,
      onLeave: () => this.handOver.copies.flush(),
      onOwners: () => this.#ownersChanged(),
      onUntaken: (counts, members) => logger.warn({ counts, members }, UNTAKEN),
    })
  }

  readonly newId = (): string => `${this.#host.processId}-${++this.#ids}`

  /** Makes this member an owner of counts. */
  use(): void {
    this.handOver.use()
    this.#onBeat()
  }

  close(): void {
    this.#beat.clear()
  }

  ownerOf(key: string): string {
    return this.handOver.placement.ranking.first(key) ?? this.#host.selfName
  }

  /** When the last block of this process ended. */
  lastWakeMs(nowMs: Millis): Millis {
    this.#noticeBlock(nowMs)
    return this.#wokeMs
  }

  /** Resolves when the count has arrived, its shares are back, or its refusal is stored. Undefined if a change need not wait. */
  waitOf(change: Change): Promise<unknown> | undefined {
    const { key } = change
    return this.#arrivalOf(key) ?? this.lasting.revive(key)?.storing ?? this.recalls.before(change)
  }

  #arrivalOf(key: string): Promise<void> | undefined {
    const nowMs = this.#host.clock.now()
    const wokeMs = this.lastWakeMs(nowMs)
    const row = this.#table.get(key)
    if (row?.currentIn === this.#epoch) return undefined
    const lacksAll = row === undefined && nowMs > wokeMs + ARRIVAL_MS
    return this.handOver.arrivals.wait(lacksAll ? ARRIVAL_MS : LATEST_HITS_MS)
  }

  /** Changes a count, and sends it to its other owners. */
  apply(change: Change): Count {
    const { key, how, hits, limit } = change
    const count = this.#rationed(change, this.#table.apply(change))
    const row = this.#table.get(key)
    if (row === undefined) return count
    if (row.isChanged) {
      row.source = undefined
      const hasCrossed = isSpent(row.hits, limit) && !isSpent(row.hits - hits, limit)
      this.#spread(key, row, hasCrossed || how !== 'add')
      this.#follow(key, row, hasCrossed || how !== 'add')
      if (change.over === undefined) this.recalls.after(key, row)
    }
    return hasTravelled(row) ? { hasTravelled: true, ...count } : count
  }

  /**
   * A side that is cut off refuses hits beyond the first half of a limit. The other side passes the whole limit,
   * since it cannot tell a partition from a lost host. Limiters block a client at the first hit over its limit, so the answer is higher.
   */
  #rationed({ how, hits, limit = 0 }: Change, count: Count): Count {
    const isInSecondHalf = count.hits > Math.ceil(limit / 2) && count.hits <= limit
    if (how !== 'add' || hits <= 0 || !isInSecondHalf || !this.#isCutOff()) return count
    return { hits: limit + hits + 1, leftMs: count.leftMs }
  }

  #follow(key: string, row: CountRow, isUrgent: boolean): void {
    const wideKey = this.lasting.follow(key, row)
    if (wideKey === undefined) return
    const { copies, placement, rebalancer } = this.handOver
    if (!placement.has(this.#host.selfName)) return rebalancer.replicate(wideKey)
    rebalancer.markPlaced(wideKey)
    copies.send(wideKey, isUrgent)
  }

  #writeEntry(entry: Entry): object {
    return { entry: writeEntry(entry, this.#host.clock.now()) }
  }

  /** The sender gives an entry to all its owners. */
  #mergeEntry(written: unknown): undefined {
    const wideKey = this.lasting.merge(written)
    if (wideKey !== undefined) this.handOver.rebalancer.markPlaced(wideKey)
    this.#host.roster.announceBootId()
  }

  /** A copy is urgent if a client has reached its limit, or was blocked or reset. */
  #spread(key: string, row: CountRow, isUrgent: boolean): void {
    const { copies, rebalancer } = this.handOver
    const { roster, selfName } = this.#host
    if (this.ownerOf(key) !== selfName) return rebalancer.replicate(key)
    // The holder of the copy must notice a quick restart of this process, to send the copy back.
    if (roster.hasOthers) roster.announceBootId()
    row.currentIn = this.#epoch
    rebalancer.markPlaced(key)
    copies.send(key, isUrgent)
  }

  #write(key: string, row: CountRow, to: string): object {
    const { isLeaving, placement } = this.handOver
    const isCopy = row.currentIn !== this.#epoch || to !== this.ownerOf(key)
    const receivers = isLeaving ? placement.owners(key, REPLICAS) : undefined
    if (!isCopy) row.currentIn = 0
    updateShare(row, this.newId)
    return { isCopy, receivers, ...writeRow(key, row, this.#host.clock.now()) }
  }

  /** Returns the key if an owner may lack something of the row. */
  #merge(written: unknown, from: string): string | undefined {
    const { clock, roster, selfName } = this.#host
    const { leavers, membership, placement, rebalancer } = this.handOver
    const [key, other] = readRow(written, clock.now())
    const { isCopy, receivers = [] } = fieldsOf(written)
    const owner = this.ownerOf(key)
    const source = from === owner ? membership.keeperOf(from)?.processId : undefined
    const row = this.#table.get(key) ?? other
    let merged: Merged = 'equal'
    if (row === other) this.#table.put(key, row)
    // The copy of a window that has ended at its owner lasts a moment longer here, and must not add to the next one.
    else if (source !== undefined && source === row.source) replaceRow(row, other)
    else merged = mergeRow(row, other)
    if (merged !== 'ahead') row.source = merged === 'equal' ? source : undefined
    if (isCopy !== true) row.currentIn = this.#epoch
    else if (owner !== selfName) row.currentIn = 0
    if (owner === selfName) {
      this.#follow(key, row, false)
      this.recalls.after(key, row)
    }
    roster.announceBootId()
    const owners = placement.owners(key, REPLICAS)
    if (!owners.includes(selfName) || merged === 'both') return key
    if (merged === 'ahead') return row.placed === placement ? undefined : key
    const holders = leavers.has(from) ? listOf(receivers, REPLICAS) : [from]
    if (owners.some((name) => name !== selfName && !holders.includes(name))) return key
    rebalancer.markPlaced(key)
    return undefined
  }

  /** A node that joins learns of all members in one step. */
  #ownersChanged(): void {
    // Each read of the placement after a change ranks all members anew.
    const { isLeaving } = this.handOver
    if (isLeaving && !this.#hasStoredLowCounts && this.handOver.placement.size === 0) {
      this.#hasStoredLowCounts = true
      this.lasting.storeLowCounts()
    }
    if (this.#hasNewOwners || this.handOver.isStandby) return
    this.#hasNewOwners = true
    void Promise.resolve().then(() => {
      this.#hasNewOwners = false
      this.#onOwners()
    })
  }

  #onBeat(): void {
    const nowMs = this.#host.clock.now()
    this.#noticeBlock(nowMs)
    this.#awakeMs = nowMs
    this.#beat.set(nowMs + BEAT_MS)
    // The verdict takes a dial, so it must not begin with the hit that needs it.
    this.#isCutOff()
    this.#onOwners()
  }

  /** Other members pass over an owner that is silent for `STATUS_MS`. */
  #noticeBlock(nowMs: Millis): void {
    if (nowMs < this.#awakeMs + STATUS_MS) return
    // On a member whose turns are all that long, a wait that began anew in each of them would never end.
    const isSteady = this.#awakeMs < this.#wokeMs + BEAT_MS
    this.#awakeMs = this.#wokeMs = nowMs
    // The questions of a member that is behind would keep it so. The others send their hits anyway.
    if (isSteady || this.#host.paths.graceMs > 0) return
    this.#epoch++
    this.handOver.collectAgain()
  }
}
