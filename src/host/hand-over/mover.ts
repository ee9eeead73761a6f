// Sends rows to those of their owners that may lack them, one batch at a time. Keepers are the members
// that have the table, and the owners of a row are the keepers nearest to its key. A placement is the
// set of keepers at one moment. Each change makes a new object, so `===` compares placements.
//
// A row is unplaced, sent or placed; `row.placed` is the placement whose owners have it. Invariant:
// the mover drops a row only after each member that it was sent to has confirmed it. The row may
// change while it is under way. `changed` then takes it out of `#sent`, so that the confirmation of
// the old value neither places nor drops the new one.

import { nextIteration } from '../async/waiting.ts'
import { type Keepers, ownersIn, type Placement } from './keepers.ts'
import { FEW } from './roster.ts'
import type { Placed, Table, TableHost } from './table.ts'

/** The most rows that are looked at in one iteration of the event loop, and travel in one message. */
export const BATCH_ROWS = 2000

export interface MoverParts<Row extends Placed> extends Pick<TableHost, 'clock' | 'selfName'> {
  readonly table: Table<Row>
  readonly keepers: Keepers
  /** Resolves with whether the member took the rows. If not, the placement has changed. */
  readonly send: (to: string, keys: readonly string[]) => Promise<boolean>
  /** Called after each batch, and when no work is left. */
  readonly onProgress: () => void
}

export class Mover<Row extends Placed> {
  readonly #parts: MoverParts<Row>
  readonly #changed = new Set<string>()
  /** The rows of the present batch that have not changed since they were sent. */
  readonly #sent = new Map<string, Row>()
  /** The rows that this node has sent to all their owners. */
  readonly #sentToAll = new WeakSet<Row>()
  /** The rows that at least one owner has confirmed since this node stopped keeping rows. */
  #taken = new WeakSet<Row>()
  #needsScan = false
  /** Some of `#changed` came from the scan of another member. */
  #continuesScan = false
  #isInScan = false
  #isBusy = false
  #isClosed = false

  constructor(parts: MoverParts<Row>) {
    this.#parts = parts
  }

  get isBusy(): boolean {
    return this.#isBusy
  }

  /** Whether rows must still move because the placement has changed, here or at the member that sent them. */
  get isScanning(): boolean {
    return this.#needsScan || this.#continuesScan || this.#isInScan
  }

  /** Whether all owners have a row, and this node no longer keeps rows. */
  isHandedOver(key: string): boolean {
    const { selfName, table } = this.#parts
    const row = table.get(key)
    return row === undefined || row.placed?.keeperByName.has(selfName) === false
  }

  /** Whether at least one owner has taken over a row. It passes the row on to the owners that still lack it. */
  isTaken(key: string): boolean {
    const row = this.#parts.table.get(key)
    return (row !== undefined && this.#taken.has(row)) || this.isHandedOver(key)
  }

  /** Checks all rows against the present placement. */
  scan(): void {
    this.#needsScan = true
    void this.#run()
  }

  /** Notes that a row has changed here. With `isAtOwners`, its other owners get that change in another way. */
  changed(key: string, isAtOwners: boolean): void {
    const { keepers, table } = this.#parts
    this.#sent.delete(key)
    const row = table.get(key)
    if (row === undefined) return
    this.#taken.delete(row)
    row.placed = isAtOwners ? keepers.placement : undefined
    if (isAtOwners) return
    this.#changed.add(key)
    void this.#run()
  }

  /** Counts the changed rows as part of a scan. */
  continueScan(): void {
    this.#continuesScan ||= this.#changed.size > 0
  }

  close(): void {
    this.#isClosed = true
  }

  async #run(): Promise<void> {
    const { clock, onProgress, table } = this.#parts
    if (this.#isBusy) return
    this.#isBusy = true
    if (!table.sendsAtOnce?.()) await nextIteration(clock)
    while (this.#needsScan || this.#changed.size > 0) {
      const keys = this.#needsScan ? table.keys() : [...this.#changed]
      this.#isInScan = this.#needsScan || this.#continuesScan
      this.#needsScan = false
      this.#continuesScan = false
      this.#changed.clear()
      for (let at = 0; at < keys.length && !this.#isClosed; at += BATCH_ROWS) {
        await this.#move(keys.slice(at, at + BATCH_ROWS))
        onProgress()
        await nextIteration(clock)
      }
    }
    this.#isInScan = false
    this.#isBusy = false
    onProgress()
  }

  async #move(keys: readonly string[]): Promise<void> {
    const { keepers, selfName, send, table } = this.#parts
    const { placement } = keepers
    if (placement.keeperByName.size === 0) return
    const keysByOwner = new Map<string, string[]>()
    const foreign = new Set<string>()
    const completed = new Set<string>()
    for (const key of keys) {
      const row = table.get(key)
      if (row === undefined || row.placed === placement) continue
      const owners = this.#ownersOf(key, row, placement)
      if (!owners.includes(selfName)) foreign.add(key)
      this.#sent.set(key, row)
      const others = owners.filter((owner) => owner !== selfName)
      const lacking = this.#lacking(key, row, others, placement)
      if (lacking === others && table.sharers !== undefined) completed.add(key)
      for (const owner of lacking) {
        if (!keysByOwner.has(owner)) keysByOwner.set(owner, [])
        keysByOwner.get(owner)?.push(key)
      }
    }
    const isKeeper = placement.keeperByName.has(selfName)
    if (isKeeper) this.#taken = new WeakSet()
    const refused = new Set<string>()
    const sending = [...keysByOwner].map(async ([owner, moved]) => {
      if (!(await send(owner, moved))) for (const key of moved) refused.add(key)
      else if (!isKeeper) this.#noteTaken(moved)
    })
    await Promise.all(sending)
    // Rows that have changed during the wait are no longer in `#sent`.
    for (const [key, row] of this.#sent) {
      if (refused.has(key)) continue
      if (completed.has(key)) this.#sentToAll.add(row)
      row.placed = placement
      if (foreign.has(key)) table.drop?.(key)
    }
    this.#sent.clear()
  }

  #noteTaken(keys: readonly string[]): void {
    for (const key of keys) {
      const row = this.#sent.get(key)
      if (row !== undefined) this.#taken.add(row)
    }
  }

  #ownersOf(key: string, row: Row, placement: Placement): readonly string[] {
    const { copies, spares } = this.#parts.table
    const owners = ownersIn(placement, key, copies(row))
    return spares ? [...owners, ...spares(row, placement.rendezvous)] : owners
  }

  /** The owners that may not have a row. A node that leaves has no second chance, and sends it to all. */
  #lacking(key: string, row: Row, others: readonly string[], now: Placement): readonly string[] {
    const { selfName, table } = this.#parts
    const { placed } = row
    if (placed === undefined) return others
    // If many members have the row, only the nearest ones pass it on.
    const isCommon = Math.min(table.copies(row), placed.keeperByName.size) > FEW
    if (isCommon && !ownersIn(placed, key, FEW).includes(selfName)) return []
    if (!isCommon && placed.keeperByName.has(selfName) && !now.keeperByName.has(selfName))
      return others
    const before = new Set(this.#ownersOf(key, row, placed))
    // A member that has restarted has another keeper object, and none of its rows.
    const isSame = (name: string) => placed.keeperByName.get(name) === now.keeperByName.get(name)
    // The writer may have missed an owner, which matters as soon as other members can form a majority.
    const { sharers } = table
    if (sharers !== undefined && !isCommon && !this.#sentToAll.has(row))
      if (![placed, now].every((one) => ownersIn(one, key, sharers).every(isSame))) return others
    return others.filter((owner) => !before.has(owner) || !isSame(owner))
  }
}
