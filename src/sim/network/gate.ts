// The message buffer of a stalled process: messages wait in order until the process continues. The
// buffer is as large as a socket's; datagrams that do not fit are lost.

import type { Input } from '../../core/index.ts'

/** Size of the socket buffer of a process that does not read (Linux's default). */
export const HELD_BYTES_MAX = 212_992

/** Bytes that an input takes in the socket buffer; only datagrams count, as only they get lost. */
export function packetBytes(input: Input): number {
  return input.kind === 'packet' ? input.bytes.length : 0
}

/** Holds messages back while it is shut, and drops those that do not fit into `HELD_BYTES_MAX`. */
export class Gate<T> {
  readonly #sizeOf: (message: T) => number
  #held: T[] | undefined
  #heldBytes = 0

  /** `sizeOf` returns the buffer bytes of a message; 0 for messages that are never lost. */
  constructor(sizeOf: (message: T) => number) {
    this.#sizeOf = sizeOf
  }

  get isShut(): boolean {
    return this.#held !== undefined
  }

  shut(): void {
    this.#held ??= []
  }

  /** Returns false if open: the caller then passes the message on. If shut, buffers or drops it. */
  holds(message: T): boolean {
    if (this.#held === undefined) return false
    const size = this.#sizeOf(message)
    if (this.#heldBytes + size > HELD_BYTES_MAX) return true
    this.#heldBytes += size
    this.#held.push(message)
    return true
  }

  /** Opens the gate and returns the held messages, oldest first. */
  open(): readonly T[] {
    const held = this.#held ?? []
    this.#held = undefined
    this.#heldBytes = 0
    return held
  }
}
