// Finds out whether datagrams wait for this process. libuv reads at most 32 datagrams of a socket in a turn
// of the event loop, so a process with turns of 100 ms reads 320 a second, however little each one costs.
// A turn with that many datagrams has probably left others in the socket, which may also have overflowed.

import type { Millis } from '../../core/index.ts'
import type { Clock } from '../base/clock.ts'
import type { Transport } from '../base/transport.ts'

interface BacklogParts {
  readonly clock: Clock
  readonly transport: Transport
}

const DATAGRAMS_A_TURN = 32
/** Waiting for the end of a turn costs more than a datagram, so it begins only after so many. */
const WATCH_AFTER = 16
/** A backlog lasts once it is too old for a short burst, and a single pause cannot be the cause. */
const LASTING_MS = 1500
const LASTING_TURNS = 3
/** With shorter turns the processor is the limit, and no other protocol is quicker. */
const LONG_TURN_MS = 10

export class Backlog {
  readonly #parts: BacklogParts
  #datagrams = 0
  /** The turns in a row that have left datagrams waiting, and the end of the first. */
  #turns = 0
  #sinceMs: Millis = 0

  constructor(parts: BacklogParts) {
    this.#parts = parts
  }

  get exists(): boolean {
    return this.#turns > 0 || this.#isTurnFull
  }

  /** Whether long turns keep this process from catching up. */
  get isLasting(): boolean {
    if (this.#turns < LASTING_TURNS) return false
    const ageMs = this.#parts.clock.now() - this.#sinceMs
    return ageMs >= Math.max(LASTING_MS, this.#turns * LONG_TURN_MS)
  }

  datagramArrived(): void {
    if (++this.#datagrams === WATCH_AFTER && this.#turns === 0) this.#awaitEndOfTurn()
  }

  get #isTurnFull(): boolean {
    return this.#datagrams >= DATAGRAMS_A_TURN || this.#parts.transport.holdsPackets?.() === true
  }

  #awaitEndOfTurn(): void {
    const { clock } = this.#parts
    clock.soon(() => {
      this.#turns = this.#isTurnFull ? this.#turns + 1 : 0
      this.#datagrams = 0
      if (this.#turns === 1) this.#sinceMs = clock.now()
      if (this.#turns > 0) this.#awaitEndOfTurn()
    })
  }
}
