// Sends rows to their keepers. A *copy* follows each change, and nothing waits for it. A *move* follows a change of the
// placement: one loop checks all rows, a batch at a time.
//
// Invariant: a row is dropped only after each member that it was sent to has confirmed it, in a placement that still holds.
// A row counts as placed as soon as its copy is planned. That is safe, because a copy that fails changes the placement.

import { nextIteration } from '../../base/async/waiting.ts'
import { Deadline } from '../../base/deadline.ts'
import { invariant } from '../../base/invariant.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { CountRow } from './count-row.ts'
import type { CountTable } from './count-table.ts'
import type { Keepers } from './keepers.ts'
import type { Placement } from './placement.ts'

/** The most rows that travel in one message, and that are looked at in one iteration of the event loop. */
export const BATCH_ROWS = 2000
/** With the time that a store collects its writes, a change is stored after about a second. */
const GATHER_MS = 750

export interface TransfersParts {
  readonly host: CoordinationHost
  readonly keepers: Keepers
  readonly table: CountTable
  /** Resolves with whether the member has taken the rows. If not, the placement has changed. */
  readonly send: (to: string, keys: readonly string[], isMove: boolean) => Promise<boolean>
  /** Called for each row before its copies leave. */
  readonly onCopy: (key: string, row: CountRow) => void
  /** Whether the owner lacks what only this member can give it. */
  readonly isCurrent: (row: CountRow) => boolean
  readonly onIdle: () => void
}

export class Transfers {
  /** Whether rows are being moved. */
  isBusy = false
  readonly #parts: TransfersParts
  readonly #gathered = new Set<string>()
  readonly #urgent = new Set<string>()
  readonly #gathering: Deadline
  /** The keys that the loop must check next; `all` after a change of the placement. */
  #unchecked: Set<string> | 'all' = new Set()
  /** The rows of the present batch that have not changed since they were sent. */
  readonly #sent = new Map<string, CountRow>()
  /** The rows of a leaver that at least one member has confirmed. That one passes them on. */
  readonly #taken = new WeakSet<CountRow>()
  #isClosed = false

  constructor(parts: TransfersParts) {
    this.#parts = parts
    this.#gathering = new Deadline(parts.host.clock, () => this.flush())
  }

  // ---- copies -----------------------------------------------------------------------------

  /** An urgent copy leaves before the next step of the application can block the event loop. */
  copy(key: string, row: CountRow, isUrgent: boolean): void {
    const { host, keepers } = this.#parts
    this.markPlaced(key, row, keepers.placement)
    if (isUrgent) {
      if (this.#urgent.size === 0) void Promise.resolve().then(() => this.#copyAll(this.#urgent))
      this.#urgent.add(key)
    } else if (keepers.placement.size > 1 || row.stamp > 0) {
      if (this.#gathered.size === 0) this.#gathering.by(host.clock.now() + GATHER_MS)
      this.#gathered.add(key)
    }
  }

  /** Whether an urgent copy of this key has yet to leave. */
  owesCopy(key: string): boolean {
    return this.#urgent.has(key)
  }

  /** Sends all copies now. Resolves when their members have answered. */
  flush(): Promise<unknown> {
    return this.#copyAll(this.#gathered)
  }

  /** The same for some keys. */
  flushKeys(keys: readonly string[]): Promise<unknown> {
    return this.#copyAll(new Set(keys.filter((key) => this.#gathered.has(key))))
  }

  #copyAll(keys: Set<string>): Promise<unknown> {
    const { host, keepers, onCopy, send, table } = this.#parts
    const keysByName = new Map<string, string[]>()
    for (const key of keys) {
      const row = table.get(key)
      this.#gathered.delete(key)
      if (row === undefined) continue
      onCopy(key, row)
      for (const name of keepers.placement.keepersOf(key, row.isWide))
        if (name !== host.selfName) keysByName.getOrInsert(name, []).push(key)
    }
    keys.clear()
    const sending: Promise<unknown>[] = []
    for (const [name, all] of keysByName)
      for (let at = 0; at < all.length; at += BATCH_ROWS)
        sending.push(send(name, all.slice(at, at + BATCH_ROWS), false))
    return Promise.all(sending)
  }

  // ---- moves ------------------------------------------------------------------------------

  /** Checks all rows against the present placement. */
  scan(): void {
    this.#unchecked = 'all'
    void this.#run()
  }

  /** Sends a row to all its keepers. */
  move(key: string, row: CountRow): void {
    this.markPlaced(key, row, undefined)
    if (this.#unchecked !== 'all') this.#unchecked.add(key)
    void this.#run()
  }

  /** Says which placement has a row that has changed. No confirmation of its old value counts. */
  markPlaced(key: string, row: CountRow, placed: Placement | undefined): void {
    if (this.#sent.size > 0) this.#sent.delete(key)
    if (placed === undefined) this.#taken.delete(row)
    row.placed = placed
  }

  isTaken(row: CountRow): boolean {
    return this.#taken.has(row)
  }

  close(): void {
    this.#isClosed = true
    this.#gathering.stop()
  }

  async #run(): Promise<void> {
    const { host, onIdle, table } = this.#parts
    if (this.isBusy) return
    this.isBusy = true
    await nextIteration(host.clock)
    while (this.#unchecked === 'all' || this.#unchecked.size > 0) {
      const keys = this.#unchecked === 'all' ? table.keys() : [...this.#unchecked]
      this.#unchecked = new Set()
      for (let at = 0; at < keys.length && !this.#isClosed; at += BATCH_ROWS) {
        await this.#moveBatch(keys.slice(at, at + BATCH_ROWS))
        await nextIteration(host.clock)
      }
    }
    this.isBusy = false
    onIdle()
  }

  async #moveBatch(keys: readonly string[]): Promise<void> {
    const { host, keepers, send, table } = this.#parts
    const { placement } = keepers
    if (placement.size === 0) return
    invariant(this.#sent.size === 0, 'one batch of counts moves at a time')
    const refused = new Set<string>()
    const moves = [...this.#planBatch(keys, placement)].map(async ([name, moved]) => {
      const isTaken = await send(name, moved, true)
      for (const key of moved) {
        const row = this.#sent.get(key)
        if (!isTaken) refused.add(key)
        else if (row && keepers.self.role === 'none') this.#taken.add(row)
      }
    })
    await Promise.all(moves)
    for (const [key, row] of this.#sent) {
      if (refused.has(key) || table.get(key) !== row) continue
      row.placed = placement
      if (placement !== keepers.placement) this.#unchecked = 'all'
      else if (!placement.keepersOf(key, row.isWide).includes(host.selfName)) table.drop(key)
    }
    if (refused.size > 0) this.#unchecked = 'all'
    this.#sent.clear()
  }

  /** Notes the rows as sent, and returns the keys that each member must receive. */
  #planBatch(keys: readonly string[], placement: Placement): ReadonlyMap<string, string[]> {
    const { host, table } = this.#parts
    const keysByName = new Map<string, string[]>()
    for (const key of keys) {
      const row = table.get(key)
      if (row === undefined || row.placed === placement) continue
      this.#sent.set(key, row)
      for (const name of this.#receiversOf(key, row, placement))
        if (name !== host.selfName) keysByName.getOrInsert(name, []).push(key)
    }
    return keysByName
  }

  #receiversOf(key: string, row: CountRow, placement: Placement): Iterable<string> {
    const { host, isCurrent } = this.#parts
    const { isWide, placed } = row
    const isLast = placed?.lifeByName.has(host.selfName) && !placement.lifeByName.has(host.selfName)
    // A leaver serves all keepers, so that those need not send the row to each other.
    if (placed === undefined || (isLast && !isWide)) return placement.keepersOf(key, isWide)
    const lacking = new Set(placement.newKeepersOf(key, isWide, placed))
    const owner = placement.ownerOf(key) ?? host.selfName
    // The former owner may have ended after its copy to this member, and before that to the next owner.
    const mayBeAhead = isCurrent(row) || (isWide && placed.ownerOf(key) !== owner)
    return mayBeAhead ? lacking.add(owner) : lacking
  }
}
