// Sends one batch of rows to those of their owners that may lack them, and notes what those confirm.
//
// A row is unplaced, sent or placed; `row.placed` is the placement whose owners have it. Invariant:
// a row is dropped only after each member that it was sent to has confirmed it. The row may change
// while it is under way. That takes it out of `#sent`, so that the confirmation of the old value
// neither places nor drops the new one.

import type { CoordinationHost } from '../base/host.ts'
import type { Keepers } from './keepers.ts'
import { isWide, type Placed, type Placement } from './placement.ts'
import type { Table } from './table.ts'

export interface BatchParts {
  readonly host: Pick<CoordinationHost, 'selfName'>
  readonly table: Table<Placed>
  readonly keepers: Keepers
  /** Resolves with whether the member took the rows. If not, the placement has changed. */
  readonly send: (to: string, keys: readonly string[]) => Promise<boolean>
}

interface Sent {
  readonly row: Placed
  /** If not, this node drops the row once its receivers have confirmed it. */
  readonly isOwnedHere: boolean
}

export class Batches {
  readonly #parts: BatchParts
  /** The rows of the present batch that have not changed since they were sent. */
  readonly #sent = new Map<string, Sent>()
  /** The rows that at least one owner has confirmed since this node stopped keeping rows. */
  #taken = new WeakSet<Placed>()

  constructor(parts: BatchParts) {
    this.#parts = parts
  }

  isTaken(row: Placed): boolean {
    return this.#taken.has(row)
  }

  /** The row has changed, so no confirmation of its old value counts. */
  forget(key: string, row: Placed | undefined): void {
    this.#sent.delete(key)
    if (row !== undefined) this.#taken.delete(row)
  }

  async send(keys: readonly string[]): Promise<void> {
    const { host, keepers, send, table } = this.#parts
    const { placement } = keepers
    if (placement.size === 0) return
    const isKeeper = placement.has(host.selfName)
    // A leaf may become a keeper again. Its earlier confirmations then say nothing about a later leave.
    if (isKeeper) this.#taken = new WeakSet()
    const refused = new Set<string>()
    const sending = [...this.#beginBatch(keys, placement)].map(async ([owner, moved]) => {
      if (!(await send(owner, moved))) for (const key of moved) refused.add(key)
      else if (!isKeeper) for (const key of moved) this.#noteTaken(key)
    })
    await Promise.all(sending)
    // Rows that have changed during the wait are no longer in `#sent`.
    for (const [key, { row, isOwnedHere }] of this.#sent) {
      if (refused.has(key)) continue
      row.placed = placement
      if (!isOwnedHere) table.drop(key)
    }
    this.#sent.clear()
  }

  /** Notes the rows as sent, and returns the keys that each owner must receive. */
  #beginBatch(keys: readonly string[], placement: Placement): ReadonlyMap<string, string[]> {
    const { host, table } = this.#parts
    const { selfName } = host
    const keysByOwner = new Map<string, string[]>()
    for (const key of keys) {
      const row = table.get(key)
      if (row === undefined || row.placed === placement) continue
      const owners = placement.owners(key, table.replicas)
      const { placed } = row
      // A node that leaves has no second chance, so it sends the row to all owners. A wide row has enough of them.
      const isLast = placed?.has(selfName) && !placement.has(selfName) && !isWide(key)
      const goesToAll = placed === undefined || isLast
      this.#sent.set(key, { row, isOwnedHere: owners.includes(selfName) })
      for (const owner of goesToAll ? owners : placement.newOwners(key, table.replicas, placed)) {
        if (owner === selfName) continue
        if (!keysByOwner.has(owner)) keysByOwner.set(owner, [])
        keysByOwner.get(owner)?.push(key)
      }
    }
    return keysByOwner
  }

  #noteTaken(key: string): void {
    const sent = this.#sent.get(key)
    if (sent !== undefined) this.#taken.add(sent.row)
  }
}
