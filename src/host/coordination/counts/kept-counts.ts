// The counts that this member keeps: it changes those that it owns, and holds copies of others.
//
// A change goes through three steps. `waitOf` says whether it must wait: for the count to arrive (arrivals.ts), for a
// refusal to be stored, or for shares to return (recalls.ts). `apply` changes the row. The row then goes to the other
// keepers and to the storage: at once if losing the change would cost more than a share, and else with the next group.

import type { Millis } from '../../../core/index.ts'
import { fieldsOf, listOf } from '../../base/fields.ts'
import { invariant } from '../../base/invariant.ts'
import type { StoredRows } from '../../state/storage/stored-rows.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Arrivals } from './arrivals.ts'
import type { Change, Count } from './changes.ts'
import {
  areRelated,
  type CountRow,
  type Merged,
  mergeRow,
  readRow,
  replaceRow,
  seal,
  sumOf,
  writeRow,
} from './count-row.ts'
import { type CountTable, isSpent, widen } from './count-table.ts'
import type { Keepers } from './keepers.ts'
import { REPLICAS } from './placement.ts'
import { type Recalls, SHARE_MAX } from './recalls.ts'
import type { StoredCounts } from './stored-counts.ts'
import type { Transfers } from './transfers.ts'

export interface KeptParts {
  readonly host: CoordinationHost
  readonly rows: StoredRows
  readonly table: CountTable
  readonly keepers: Keepers
  readonly arrivals: Arrivals
  readonly transfers: Transfers
  readonly recalls: Recalls
  readonly stored: StoredCounts
}

export class KeptCounts {
  readonly #parts: KeptParts
  #tallies = 0

  constructor(parts: KeptParts) {
    this.#parts = parts
  }

  isCurrent(row: CountRow | undefined): boolean {
    return row?.currentIn === this.#parts.arrivals.epoch
  }

  // ---- changes ----------------------------------------------------------------------------

  /** Resolves when the change may be tried again. Undefined if it may be applied now. */
  waitOf(change: Change, now: Millis): Promise<unknown> | undefined {
    const { arrivals, recalls, table } = this.#parts
    const row = table.get(change.key, now)
    const arrival = this.isCurrent(row) ? undefined : arrivals.wait()
    return arrival ?? (row && this.#refusalStored(change.key, row)) ?? recalls.before(change, row)
  }

  apply(change: Change, now: Millis): Count {
    const { arrivals, host, keepers, recalls, rows, table, transfers } = this.#parts
    const { key, how } = change
    const count = table.apply(change, now)
    const row = table.get(key, now)
    if (row?.isChanged !== true) return count
    const copied = sumOf(row.tallies)
    const hasTurned =
      how === 'set' || how === 'delete' || isRefusing(row) !== isSpent(copied, row.limit)
    const lagMax = isRefusing(row) ? Number.POSITIVE_INFINITY : (row.limit || row.hits) * SHARE_MAX
    row.source = undefined
    row.currentIn = arrivals.epoch
    transfers.copy(key, row, hasTurned || Math.abs(row.hits - copied) > lagMax)
    // A node that leaves may have counted because no other member seemed to stay.
    if (keepers.self.role === 'none') transfers.move(key, row)
    // The members with the copies must notice a quick restart of this process, to send them back.
    if (host.roster.hasOthers) host.roster.announceBootId()
    if (hasTurned && row.stamp > 0) {
      row.flush = undefined
      this.save(key, row)
      void (isRefusing(row) ? this.#refusalStored(key, row) : rows.flush())
    }
    if (change.over === undefined) recalls.after(key, row)
    return count
  }

  /** Changes a row that may be a copy, and sends it to its keepers. Returns false without that row. */
  undo(change: Change, now: Millis): boolean {
    const { table, transfers } = this.#parts
    const row = table.get(change.key, now)
    if (row === undefined) return false
    table.apply(change, now)
    row.source = row.flush = undefined
    this.save(change.key, row)
    transfers.move(change.key, row)
    return true
  }

  /** The changes of a spent count wait until the storage has it, unless that fails or is behind. */
  #refusalStored(key: string, row: CountRow): Promise<unknown> | undefined {
    if (row.flush === true || row.stamp === 0 || !isRefusing(row)) return undefined
    if (row.flush === undefined) {
      this.save(key, row)
      const flush = this.#parts.rows.flush()?.then(() => {
        if (row.flush === flush) row.flush = true
      })
      row.flush = flush ?? true
    }
    return row.flush === true ? undefined : row.flush
  }

  save(key: string, row: CountRow): void {
    this.#seal(row)
    this.#parts.stored.save(key, row)
  }

  #seal(row: CountRow): void {
    const { clock, processId } = this.#parts.host
    seal(row, () => `${processId}-${++this.#tallies}`, clock.now() + clock.wallOffset())
  }

  // ---- rows of other members --------------------------------------------------------------

  /** A current row that goes to its owner is current there from now on. `keepers` names the first two that receive or have the row. */
  write(key: string, row: CountRow, to: string): object {
    const { host, keepers } = this.#parts
    const { placement } = keepers
    const isCurrent = (this.isCurrent(row) && to === placement.ownerOf(key)) || undefined
    if (isCurrent) row.currentIn = 0
    this.save(key, row)
    const names = placement.keepersOf(key, false)
    return { isCurrent, keepers: names, ...writeRow(key, row, host.clock.now()) }
  }

  /**
   * The urgent copies of wide rows that travel in the answer to these changes too. Their own message may be lost while
   * the answer arrives, and the member would then begin at zero after it has passed most of a limit.
   */
  copiesFor(to: string, changes: readonly Change[]): object[] | undefined {
    const { keepers, table, transfers } = this.#parts
    let copyByKey: Map<string, object> | undefined
    for (const { key } of changes) {
      const row = transfers.owesCopy(key) && !copyByKey?.has(key) ? table.get(key) : undefined
      if (!row?.isWide || !keepers.placement.keepersOf(key, true).includes(to)) continue
      copyByKey ??= new Map()
      copyByKey.set(key, this.write(key, row, to))
    }
    return copyByKey && [...copyByKey.values()]
  }

  /** Takes what `write` has made. */
  receive(written: unknown, from: string): void {
    const { arrivals, host, keepers, transfers } = this.#parts
    const { placement } = keepers
    const [key, other] = readRow(written, host.clock.now())
    const { isCurrent, keepers: served } = fieldsOf(written)
    const source = from === placement.ownerOf(key) ? keepers.get(from)?.process : undefined
    const [row, merged] = this.#merge(key, other, source)
    if (isCurrent === true) row.currentIn = arrivals.epoch
    else if (source !== undefined && merged === 'equal') row.currentIn = 0
    if (merged === 'ahead' && row.placed === placement) return
    const isServed = (name: string) => listOf(served, REPLICAS).includes(name)
    const isPlaced =
      placement.keepersOf(key, row.isWide).includes(host.selfName) &&
      placement.keepersOf(key, false).every(isServed)
    if (merged !== 'equal' || !isPlaced) transfers.move(key, row)
    // The sender may not know all keepers of a wide row, so a move that this member owes goes on.
    else if (row === other || !row.isWide) transfers.markPlaced(key, row, placement)
  }

  /** Takes a row from the storage. */
  restore(key: string, other: CountRow): void {
    widen(other, this.#parts.host.clock.now())
    const known = this.#parts.table.get(key)
    const before = known?.tallies
    if (
      known &&
      !areRelated(known, other) &&
      other.state !== 'counting' &&
      known.stamp > other.stamp
    )
      return
    const [row] = this.#merge(key, other, undefined)
    if (row === other) row.flush = true
    if (row.tallies !== before) this.#parts.transfers.move(key, row)
  }

  /** `source` is the process of the owner, if the row is its copy. */
  #merge(key: string, other: CountRow, source: string | undefined): [CountRow, Merged] {
    const { host, keepers, recalls, table } = this.#parts
    const row = table.get(key) ?? other
    let merged: Merged = 'equal'
    this.#seal(row)
    if (row === other) table.put(key, row)
    // The copy of a window that has ended at its owner lasts a moment longer here, and must not add to the next one.
    else if (source && source === row.source && !areRelated(row, other)) replaceRow(row, other)
    else merged = mergeRow(row, other)
    invariant(Number.isFinite(row.stamp) && !Number.isNaN(row.untilMs), 'a count has its times')
    if (merged !== 'ahead') row.source = merged === 'equal' ? source : undefined
    if (!isRefusing(row)) row.flush = undefined
    this.save(key, row)
    if (keepers.placement.ownerOf(key) === host.selfName) recalls.after(key, row)
    if (host.roster.hasOthers) host.roster.announceBootId()
    return [row, merged]
  }
}

const isRefusing = ({ hits, limit }: CountRow) => isSpent(hits, limit)
