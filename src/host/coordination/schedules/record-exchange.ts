// Exchanges the record of a job with the seats outside a vote: both sides merge the copy of the other.
//
// A round counts like that of a vote. Its quorum shares a seat with that of each other round, and the council carries
// the records into each new term. So a member that has won a round has read all that earlier ones have written.

import { backOffMs } from '../../../core/base/back-off.ts'
import type { Millis } from '../../../core/index.ts'
import type { CoordinationHost } from '../base/host.ts'
import { ASK_MS, PAUSE_MS_MAX, PAUSE_MS_MIN } from '../base/times.ts'
import type { Council } from '../council/council.ts'
import { isQuorum } from '../council/term.ts'
import type { ClaimRequest } from '../leases/protocol/claim-messages.ts'
import type { Counter, VoterClient } from '../leases/protocol/voter-client.ts'

/** `some`: seats have answered, but no quorum that votes. */
export type Reach = 'quorum' | 'some' | 'none'

export interface RecordExchangeParts {
  readonly host: Pick<CoordinationHost, 'paths'>
  readonly client: Pick<VoterClient, 'send'>
  readonly council: Pick<Council, 'doubt' | 'hasOwnRelease' | 'seatsFor' | 'term'>
  /** Resolves after this time, or when the node stops. */
  readonly pause: (ms: Millis) => Promise<unknown>
}

export class RecordExchange {
  readonly #parts: RecordExchangeParts
  #polls = 0

  constructor(parts: RecordExchangeParts) {
    this.#parts = parts
  }

  /** Sends the record to the seats, and wants no answer. */
  tell(job: string): void {
    for (const seat of this.#seatsFor(job)) this.#parts.client.send(seat, { job })
  }

  /** Repeats rounds until a quorum has answered. Resolves with false if the record is no longer wanted before that. */
  async confirm(job: string, isWanted: () => boolean): Promise<boolean> {
    for (let retries = 0; isWanted(); retries++) {
      if ((await this.round(job)) === 'quorum') return true
      await this.#parts.pause(backOffMs(retries, PAUSE_MS_MIN, PAUSE_MS_MAX))
    }
    return false
  }

  /** Awaits each seat that is not late. The first seat of a pair is a quorum alone, and the job may end its process. */
  async round(job: string): Promise<Reach> {
    const { council } = this.#parts
    const reach = await this.#ask(this.#seatsFor(job), { job })
    if (reach !== 'quorum') council.doubt()
    return reach
  }

  /** Fetches the records with open runs from one seat. The seats take turns, since each may have missed a run. */
  async poll(): Promise<void> {
    const seats = this.#seatsFor('')
    const at = this.#polls++ % Math.max(1, seats.length)
    await this.#ask(seats.slice(at, at + 1), { openRuns: true })
  }

  /** Another release may keep its records in another form. */
  #seatsFor(job: string): readonly string[] {
    const { council } = this.#parts
    return council.seatsFor(job).filter(council.hasOwnRelease)
  }

  #ask(seats: readonly string[], request: ClaimRequest): Promise<Reach> {
    const { client, council, host } = this.#parts
    const { term } = council
    const [open, prompt, voters] = [new Set(seats), new Set(seats), new Set<string>()]
    const { promise, resolve } = Promise.withResolvers<Reach>()
    let reach: Reach = 'none'
    const stopWaitingFor = (seat: string) => {
      prompt.delete(seat)
      if (term !== undefined && isQuorum(term, ({ name }) => voters.has(name))) reach = 'quorum'
      if (open.size === 0 || (reach === 'quorum' && prompt.size === 0)) resolve(reach)
    }
    const count: Counter['count'] = (seat, reply) => {
      open.delete(seat)
      if (reply !== undefined && reach === 'none') reach = 'some'
      if (reply?.votes && reply.termId === term?.id) voters.add(seat)
      stopWaitingFor(seat)
    }
    for (const seat of seats) client.send(seat, request, { askMs: ASK_MS, count })
    const cancels = seats.map((seat) => host.paths.whenLate(seat, () => stopWaitingFor(seat)))
    if (seats.length === 0) resolve(reach)
    return promise.finally(() => cancels.forEach((cancel) => void cancel()))
  }
}
