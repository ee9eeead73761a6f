// Decides when rows are sent to their owners: after a change of a row, and in a scan of all rows after a change of
// the placement. One loop does both, a batch at a time. batches.ts sends each batch, and handles its confirmations.

import { nextIteration } from '../../base/async/waiting.ts'
import type { CoordinationHost } from '../base/host.ts'
import { Batches, type BatchParts } from './batches.ts'
import { BATCH_ROWS } from './exchange.ts'
import type { Placement } from './placement.ts'

export interface RebalancerParts extends BatchParts {
  readonly host: Pick<CoordinationHost, 'clock' | 'selfName'>
  /** Called after each batch, and when no work is left. */
  readonly onProgress: () => void
}

export class Rebalancer {
  readonly #parts: RebalancerParts
  readonly #batches: Batches
  /** The keys of the rows that have changed, and wait for the loop. */
  readonly #changed = new Set<string>()
  /** The placement has changed since the last scan began. */
  #needsScan = false
  #isBusy = false
  #isClosed = false

  constructor(parts: RebalancerParts) {
    this.#parts = parts
    this.#batches = new Batches(parts)
  }

  get isBusy(): boolean {
    return this.#isBusy
  }

  /** Whether at least one owner has taken over a row. It passes the row on to the owners that still lack it. */
  isTaken(key: string): boolean {
    const row = this.#parts.table.get(key)
    if (row === undefined || this.#batches.isTaken(row)) return true
    return row.placed?.has(this.#parts.host.selfName) === false
  }

  /** Checks all rows against the present placement. */
  scan(): void {
    this.#needsScan = true
    void this.#run()
  }

  /** Sends a changed row to all its owners. */
  replicate(key: string): void {
    if (!this.#noteChange(key, undefined)) return
    this.#changed.add(key)
    void this.#run()
  }

  /** Sends a row at once, beside the batches, for a process that may be about to end. Nothing repeats it. */
  sendNow(key: string): void {
    const { host, keepers, send, table } = this.#parts
    if (table.get(key) === undefined || this.#isClosed) return
    for (const owner of keepers.placement.owners(key, table.replicas))
      if (owner !== host.selfName) void send(owner, [key])
  }

  /** Notes a change of a row that its other owners have, or receive as a copy. Sends nothing. */
  markPlaced(key: string): void {
    this.#noteChange(key, this.#parts.keepers.placement)
  }

  close(): void {
    this.#isClosed = true
  }

  /** Forgets the confirmations of a changed row, and sets where it is placed. Returns whether the row exists. */
  #noteChange(key: string, placed: Placement | undefined): boolean {
    const row = this.#parts.table.get(key)
    this.#batches.forget(key, row)
    if (row === undefined) return false
    row.placed = placed
    return true
  }

  async #run(): Promise<void> {
    const { host, onProgress, table } = this.#parts
    if (this.#isBusy) return
    this.#isBusy = true
    if (!table.sendsAtOnce?.()) await nextIteration(host.clock)
    while (this.#needsScan || this.#changed.size > 0) {
      const keys = this.#needsScan ? table.keys() : [...this.#changed]
      this.#needsScan = false
      this.#changed.clear()
      for (let at = 0; at < keys.length && !this.#isClosed; at += BATCH_ROWS) {
        await this.#batches.send(keys.slice(at, at + BATCH_ROWS))
        onProgress()
        await nextIteration(host.clock)
      }
    }
    this.#isBusy = false
    onProgress()
  }
}
