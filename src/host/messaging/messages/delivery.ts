// Sends something to several members, and collects who took it. One object for each member must do,
// since a message to many costs little else.

import type { Delivery, Refusal } from '../../api/messages-api.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import type { Settle } from '../../base/async/waiting.ts'
import { type Budget, COST_BYTES } from '../../base/budget.ts'
import { namedError } from '../../base/named-error.ts'

/** Accepts an outcome with and without a value. */
export type Ended = Settle<boolean> & Settle<void>

/**
 * `send` must settle once for each name: without a value if the member took it, with false if that member is
 * not concerned, or with an error.
 */
export function deliver(
  names: readonly string[],
  { calls, waiting }: { readonly calls: Budget; readonly waiting: Waiting },
  send: (to: string, settle: Ended) => void,
): Promise<Delivery> {
  return new Promise((resolve) => {
    if (names.length === 0) return resolve({ taken: [], failed: [] })
    const costBytes = callBytes(names.length, waiting)
    const round: Round = { left: names.length, taken: [], failed: [], calls, costBytes, resolve }
    calls.add(costBytes)
    for (const name of names) send(name, new Reply(round, name))
  })
}

/** Names the call in the error of each member. */
export function withNamedErrors(delivery: Delivery, call: string, name: string, waiting: Waiting) {
  if (delivery.failed.length === 0) return delivery
  const named = (one: Refusal) => ({ ...one, error: namedError(one.error, call, name, waiting) })
  return { taken: delivery.taken, failed: delivery.failed.map(named) }
}

/** The heap that a call takes while it waits for so many members. Their queues count its messages. */
export function callBytes(members: number, { signal, timeoutMs }: Waiting): number {
  const isLimited = signal !== undefined || timeoutMs !== undefined
  return COST_BYTES.call + (isLimited ? members * COST_BYTES.limit : 0)
}

interface Round {
  left: number
  readonly taken: string[]
  readonly failed: Refusal[]
  readonly calls: Budget
  readonly costBytes: number
  readonly resolve: (delivery: Delivery) => void
}

/** What becomes of the message at one member. */
class Reply implements Ended {
  readonly #round: Round
  readonly #name: string

  constructor(round: Round, name: string) {
    this.#round = round
    this.#name = name
  }

  resolve(isTaken?: unknown): void {
    if (isTaken !== false) this.#round.taken.push(this.#name)
    this.#end()
  }

  reject(error: unknown): void {
    this.#round.failed.push({ name: this.#name, error: error as Error })
    this.#end()
  }

  #end(): void {
    const { taken, failed, calls, costBytes, resolve } = this.#round
    if (--this.#round.left > 0) return
    calls.remove(costBytes)
    resolve({ taken, failed })
  }
}
