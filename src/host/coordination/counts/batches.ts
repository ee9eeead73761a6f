// Collects the changes of one iteration of the event loop, so that each owner receives them in one request.
// Each HTTP request brings one change in a callback of its own, so batches that leave in a microtask, as those
// of claims do (leases/protocol/claim-batches.ts), would hold one change each.

import type { Clock } from '../../base/clock.ts'
import { listOf } from '../../base/fields.ts'
import { type Change, type Count, readCount } from './count-table.ts'

export const BATCH_CHANGES_MAX = 1000

/** The answer of an owner that still waits for the count. It has not applied the change. */
export const MOVING = 'moving'

/** Null: the owner has not applied the change. Undefined: the owner did not answer. */
export type Outcome = Count | typeof MOVING | null | undefined

export const readOutcome = (value: unknown): Outcome =>
  value === null || value === MOVING ? value : readCount(value)
export const readOutcomes = (value: unknown) => listOf(value, BATCH_CHANGES_MAX).map(readOutcome)

type Send = (owner: string, changes: readonly Change[]) => Promise<readonly Outcome[] | undefined>

interface Batch {
  readonly changes: Change[]
  readonly resolves: ((outcome: Outcome) => void)[]
}

export class Batches {
  readonly #clock: Pick<Clock, 'soon'>
  readonly #send: Send
  readonly #batchByOwner = new Map<string, Batch>()
  readonly #unsent = new Set<Batch>()

  /** `send` must not reject. */
  constructor(clock: Pick<Clock, 'soon'>, send: Send) {
    this.#clock = clock
    this.#send = send
  }

  add(owner: string, change: Change): Promise<Outcome> {
    const batch = this.#batchByOwner.get(owner) ?? this.#begin(owner)
    if (batch.changes.push(change) === BATCH_CHANGES_MAX) this.#batchByOwner.delete(owner)
    return new Promise((resolve) => batch.resolves.push(resolve))
  }

  /** Ends the batches that have not left. The process may exit before its next iteration. */
  close(): void {
    for (const { resolves } of this.#unsent) for (const resolve of resolves) resolve(undefined)
    this.#unsent.clear()
  }

  #begin(owner: string): Batch {
    const batch: Batch = { changes: [], resolves: [] }
    this.#batchByOwner.set(owner, batch)
    this.#unsent.add(batch)
    this.#clock.soon(async () => {
      if (!this.#unsent.delete(batch)) return
      this.#batchByOwner.delete(owner)
      const outcomes = await this.#send(owner, batch.changes)
      for (const [i, resolve] of batch.resolves.entries()) resolve(outcomes?.[i])
    })
    return batch
  }
}
