// Logical time (Lamport 1978; Serf `lamport.go`): a counter that is always past all times seen. It
// has 64 bits on the wire, so it is a bigint everywhere.

const WRAP = 1n << 64n

export class LamportClock {
  /** Serf's clocks start at 1. */
  #time = 1n

  get time(): bigint {
    return this.#time
  }

  isPast(other: LamportClock): boolean {
    return this.#time > other.time
  }

  /** Returns the present time and moves past it, so that no other event gets it. */
  take(): bigint {
    const time = this.#time
    this.#time = (time + 1n) % WRAP
    return time
  }

  /** Moves past a time seen elsewhere. */
  witness(seen: bigint): void {
    if (seen >= this.#time) this.#time = (seen + 1n) % WRAP
  }
}
