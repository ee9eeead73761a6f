// Sends the changes that the first owner makes to a row to its other owners. No caller waits for that, and the
// changes of 50 ms share a message. Each member has its own messages, so a blocked one delays no other copy.
//
// A row counts as placed as soon as it changes. That is safe, because a copy that fails changes the placement:
// its receiver is silent, leaving or gone, and the rebalancer then sends the row to the next owner.

import type { Alarm } from '../../base/clock.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { BatchParts } from './batches.ts'
import { BATCH_ROWS } from './exchange.ts'

const GATHER_MS = 50

export interface CopiesParts extends BatchParts {
  readonly host: Pick<CoordinationHost, 'clock' | 'selfName'>
}

export class Copies {
  readonly #parts: CopiesParts
  readonly #changed = new Set<string>()
  readonly #alarm: Alarm
  #isHurried = false

  constructor(parts: CopiesParts) {
    this.#parts = parts
    this.#alarm = parts.host.clock.alarm(() => this.flush())
  }

  /** An urgent copy leaves before the caller's next step can block the event loop. */
  send(key: string, isUrgent: boolean): void {
    const { host, keepers } = this.#parts
    if (keepers.placement.size < 2) return
    if (this.#changed.size === 0) this.#alarm.set(host.clock.now() + GATHER_MS)
    this.#changed.add(key)
    if (!isUrgent || this.#isHurried) return
    this.#isHurried = true
    void Promise.resolve().then(() => this.flush())
  }

  close(): void {
    this.#changed.clear()
    this.#alarm.clear()
  }

  flush(): void {
    const { host, keepers, send, table } = this.#parts
    const keysByOwner = new Map<string, string[]>()
    for (const key of this.#changed) {
      for (const owner of keepers.placement.owners(key, table.replicas)) {
        if (owner === host.selfName) continue
        if (!keysByOwner.has(owner)) keysByOwner.set(owner, [])
        keysByOwner.get(owner)?.push(key)
      }
    }
    this.#isHurried = false
    this.close()
    for (const [owner, keys] of keysByOwner)
      for (let at = 0; at < keys.length; at += BATCH_ROWS)
        void send(owner, keys.slice(at, at + BATCH_ROWS))
  }
}
