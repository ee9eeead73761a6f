// The link from a process that has left the cluster to one member. It carries messages over one stream,
// and has no timers. Unlike `link.ts`, it never closes a stream because the member is slow: the member
// would take that for the exit of the process.

import type { Address, StreamId } from '../../../core/index.ts'
import type { WireSettings } from '../../../core/wire/index.ts'
import { IGNORED } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import type { Dialler, StreamInput } from '../../base/transport.ts'
import type { Connection } from './connection.ts'
import { Handshake } from './handshake.ts'
import { MESSAGE_LIMITS } from './limits.ts'
import { Outgoing } from './outgoing.ts'
import type { Parcel } from './parcel.ts'
import { Session } from './session.ts'

export interface DepartedLinkParts {
  readonly clock: Clock
  readonly dialler: Dialler
  readonly wire: WireSettings
  readonly selfName: string
  readonly name: string
  readonly address: Address
  readonly stream: StreamId
  readonly onMessage: (message: Uint8Array) => void
  readonly onClosed: () => void
}

export class DepartedLink {
  readonly #parts: DepartedLinkParts
  readonly #handshake: Handshake
  readonly #queue: Outgoing
  #connection: Connection | undefined
  #taken = 0

  constructor(parts: DepartedLinkParts) {
    const { address, dialler, name, stream } = parts
    const session = new Session(stream, () => {})
    this.#parts = parts
    this.#queue = new Outgoing(name, MESSAGE_LIMITS)
    this.#handshake = new Handshake({
      paths: { patienceMs: 0, graceMs: 0 },
      transport: dialler,
      session: () => session,
      hangUp: () => this.close(),
      remembersMs: () => 0,
      ...parts,
    })
    this.#handshake.dial(stream, address, 1)
  }

  get isConnected(): boolean {
    return this.#connection !== undefined
  }

  /** Writes at once if the link is connected. */
  send(message: Parcel): void {
    this.#queue.add(message, IGNORED, 'control')
    this.#flush()
  }

  take(input: StreamInput): void {
    if (input.stream !== this.#parts.stream) return
    if (input.kind === 'opened') this.#handshake.opened(input.stream)
    else if (input.kind === 'closed') this.#parts.onClosed()
    else this.#receive(input.bytes)
  }

  close(): void {
    this.#parts.dialler.close(this.#parts.stream)
    this.#parts.onClosed()
  }

  #receive(bytes: Uint8Array): void {
    if (this.#connection !== undefined) this.#connection.push(bytes)
    else {
      const agreed = this.#handshake.received(this.#parts.stream, bytes)
      if (!agreed) return
      this.#connection = agreed.connection
      this.#queue.beginStream()
    }
    const connection = this.#connection
    const isGood = connection.read(this.#queue, (message, isLent) => {
      this.#taken = connection.noteTaken(message)
      this.#parts.onMessage(isLent ? new Uint8Array(message) : message)
    })
    if (isGood) this.#flush()
    else this.close()
  }

  #flush(): void {
    const { clock, dialler, stream } = this.#parts
    const head = { taken: this.#taken, refused: [], nowMs: clock.now(), always: false }
    for (;;) {
      const parts = this.#connection?.writeSome(this.#queue, head) ?? []
      if (parts.length === 0) return
      for (const bytes of parts) dialler.write(stream, bytes)
    }
  }
}
