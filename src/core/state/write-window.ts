// How many bytes of a writer one neighbour may leave unconfirmed. Without a limit, a burst would fill the
// sockets of busy members, where pings would wait behind it.
//
// The window has a fixed part for that socket, and a part for the bytes that are on the network: those that
// the neighbour has confirmed within the last round trip. So it grows in each round trip while the neighbour
// keeps up. A late receipt counts for less, since its bytes have spent the extra time in a queue.

/** The smallest socket buffers hold this much. */
export const SOCKET_BYTES = 98_304
/** This part of a round trip passes in the two processes. */
const HANDLING_MS = 2

export class WriteWindow {
  /** When the neighbour last confirmed a delta of any writer. */
  confirmedMs = 0
  /** The shortest round trip so far, without the handling. Longer ones include queues. */
  #pathMs = Number.POSITIVE_INFINITY
  /** The receipts of the last round trip, the oldest first. */
  readonly #receipts: { readonly atMs: number; readonly bytes: number }[] = []

  sizeBytes(nowMs: number): number {
    this.#expire(nowMs)
    return this.#receipts.reduce((sum, { bytes }) => sum + bytes, SOCKET_BYTES)
  }

  /** Records the receipt for bytes of this node. `pingMs` is the round trip of the last ping, if there was one. */
  confirm(bytes: number, sentMs: number, nowMs: number, pingMs = Number.POSITIVE_INFINITY): void {
    const tookMs = nowMs - sentMs
    this.#pathMs = Math.min(this.#pathMs, Math.min(tookMs, pingMs) - HANDLING_MS)
    this.#expire(nowMs)
    if (this.#pathMs > 0)
      this.#receipts.push({ atMs: nowMs, bytes: (bytes * this.#pathMs) / tookMs })
  }

  #expire(nowMs: number): void {
    while (this.#receipts[0] && this.#receipts[0].atMs + this.#pathMs <= nowMs)
      this.#receipts.shift()
  }
}
