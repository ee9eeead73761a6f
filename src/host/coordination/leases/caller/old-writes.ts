// Fetches the writes whose traces the seats have forgotten (protocol/traces.ts). This node may have been cut off since
// they were made, or have started among members that were. The seats that have just voted for it were not.
//
// Invariant: a holder begins only if its node has caught up with a quorum of seats within half the life of a trace,
// or if its reads throw for lack of room.

import type { Millis } from '../../../../core/index.ts'
import type { EarlierWrites } from '../../../messaging/messages/earlier-writes.ts'
import type { CoordinationHost } from '../../base/host.ts'
import type { Council } from '../../council/council.ts'
import { isQuorum } from '../../council/term.ts'
import { TRACE_KEPT_MS } from '../protocol/traces.ts'

/** A node without room never catches up, and must not delay each of its locks. */
const RETRY_MS = 60_000

export interface OldWritesParts {
  readonly host: Pick<CoordinationHost, 'clock' | 'selfName'>
  readonly council: Pick<Council, 'expectSeats' | 'term'>
  readonly writes: EarlierWrites
}

export class OldWrites {
  readonly #parts: OldWritesParts
  readonly #waitMs: Millis
  /** By the wall clock, which goes on while a machine sleeps. */
  #dueMs = Number.NEGATIVE_INFINITY
  #running: Promise<boolean> | undefined

  constructor(parts: OldWritesParts, waitMs: Millis) {
    this.#parts = parts
    this.#waitMs = waitMs
  }

  /** Undefined if no catch-up is due. Otherwise resolves with whether a holder may begin. */
  await(): Promise<boolean> | undefined {
    const { clock } = this.#parts.host
    const wallMs = clock.now() + clock.wallOffset()
    if (wallMs < this.#dueMs) return undefined
    this.#running ??= this.#catchUp(wallMs).finally(() => {
      this.#running = undefined
    })
    return this.#running
  }

  async #catchUp(beganMs: Millis): Promise<boolean> {
    const { writes } = this.#parts
    const missing = await this.askSeats()
    if (missing.length > 0 && writes.reads.lacksRoom?.() !== true) return false
    for (const name of missing) writes.reportStale(name)
    this.#dueMs = beganMs + (missing.length === 0 ? TRACE_KEPT_MS / 2 : RETRY_MS)
    return true
  }

  /** Catches up with the seats. Resolves with those that a quorum lacks. */
  askSeats(): Promise<readonly string[]> {
    const { council, host, writes } = this.#parts
    const term = council.term ?? { seats: [], tie: undefined }
    const missing = new Set(term.seats.map(({ name }) => name))
    const { promise, reject, resolve } = Promise.withResolvers<readonly string[]>()
    const ask = async (name: string) => {
      if (name === host.selfName || (await writes.catchUp(this.#waitMs, { name })))
        missing.delete(name)
      if (isQuorum(term, (seat) => !missing.has(seat.name))) resolve([])
    }
    Promise.all([...missing].map(ask)).then(() => resolve([...missing]), reject)
    return promise.finally(council.expectSeats(() => this.askSeats().then(resolve, reject)))
  }
}
