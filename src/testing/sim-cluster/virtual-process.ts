// The process of a virtual node: a clock with virtual time, and sockets on the simulated network.
// Both run their callbacks in its event loop.

import { type Address, assert, type Millis, type StreamId } from '../../core/index.ts'
import type {
  Alarm,
  Clock,
  Transport,
  TransportInput,
  TransportListener,
} from '../../host/index.ts'
import type { Agenda, Network } from '../../sim/network/index.ts'
import { EventLoop } from './event-loop.ts'

/** Unix time at virtual time 0: 14 November 2023, 22:13:20 UTC. */
export const EPOCH_MS = 1_700_000_000_000

export interface VirtualProcessParts {
  readonly network: Network
  readonly address: Address
  /** Seed for the random choices of the node. */
  readonly seed: number
}

export class VirtualProcess {
  readonly loop: EventLoop
  readonly clock: Clock
  readonly transport: Transport
  /** Its streams outlast the transport. */
  readonly dialler: VirtualDialler
  /** How far the wall clock is ahead of the true time. */
  wallOffsetMs: Millis = 0
  readonly #agenda: Agenda

  constructor({ network, address, seed }: VirtualProcessParts) {
    this.#agenda = network.agenda
    this.loop = new EventLoop(network.agenda)
    const pass: Pass = (run, sizeBytes) => this.loop.enqueue('sockets', run, sizeBytes)
    this.transport = new VirtualTransport(network, address, pass)
    this.dialler = new VirtualDialler(network, address, pass)
    this.clock = {
      now: () => EPOCH_MS + this.#agenda.nowMs,
      wallOffset: () => this.wallOffsetMs,
      alarm: (ring) => this.#makeAlarm(ring),
      soon: (run) => this.#soon(run),
      seed: () => seed,
    }
  }

  #soon(run: () => void): void {
    this.#agenda.at(this.#agenda.nowMs, () => this.loop.enqueue('immediates', run))
  }

  #makeAlarm(ring: () => void): Alarm {
    // Agenda entries cannot be cancelled; only the latest one has an effect.
    let latest = 0
    return {
      set: (atMs: Millis) => {
        const own = ++latest
        if (atMs === Number.POSITIVE_INFINITY) return
        const run = () => {
          if (own === latest) ring()
        }
        this.#agenda.at(atMs - EPOCH_MS, () => this.loop.enqueue('timers', run))
      },
      clear: () => {
        latest++
      },
    }
  }
}

/** Runs a callback when the process can; `sizeBytes` is its size in the socket's buffer. */
type Pass = (run: () => void, sizeBytes: number) => void

/** A transport on the simulated network that passes `transportContract`. */
class VirtualTransport implements Transport {
  readonly bound: Address
  readonly #network: Network
  readonly #pass: Pass
  #listener: TransportListener | undefined
  #isShut = false
  readonly #counters = {
    packets_sent_total: 0,
    bytes_sent_total: 0,
    streams_dialled_total: 0,
    tcp_bytes_sent_total: 0,
  }

  constructor(network: Network, bound: Address, pass: Pass) {
    this.bound = bound
    this.#network = network
    this.#pass = pass
  }

  listen(listener: TransportListener): void {
    assert(this.#listener === undefined, 'a transport accepts only one listener')
    this.#listener = listener
    this.#network.attach(this.bound, this)
  }

  /** Called by the network. */
  receive(input: TransportInput): void {
    const sizeBytes = input.kind === 'packet' ? input.bytes.length : 0
    this.#pass(() => {
      if (!this.#isShut) this.#listener?.(input)
    }, sizeBytes)
  }

  send(to: Address, bytes: Uint8Array): void {
    if (this.#isShut) return
    this.#counters.packets_sent_total++
    this.#counters.bytes_sent_total += bytes.length
    this.#network.send(this.bound, to, bytes.slice())
  }

  open(stream: StreamId, to: Address): void {
    if (this.#isShut) return
    this.#counters.streams_dialled_total++
    this.#network.streams.open(this, this.bound, { stream, to })
  }

  write(stream: StreamId, bytes: Uint8Array): void {
    if (this.#isShut) return
    this.#counters.tcp_bytes_sent_total += bytes.length
    this.#network.streams.write(this, stream, bytes.slice())
  }

  close(stream: StreamId): void {
    if (!this.#isShut) this.#network.streams.close(this, stream)
  }

  shutdown(): Promise<void> {
    // A restarted node may listen at this address by now.
    if (this.#network.listener(this.bound) === this) this.#network.detach(this.bound, 'refuses')
    this.#isShut = true
    return Promise.resolve()
  }

  counters(): Readonly<Record<string, number>> {
    return { ...this.#counters }
  }
}

/** Opens streams from the machine of a process, without listening there. */
class VirtualDialler {
  readonly #network: Network
  readonly #address: Address
  readonly #pass: Pass
  readonly #streams = new Set<StreamId>()
  #listener: TransportListener | undefined

  constructor(network: Network, address: Address, pass: Pass) {
    this.#network = network
    this.#address = address
    this.#pass = pass
  }

  listen(listener: TransportListener): void {
    this.#listener = listener
  }

  /** Called by the network. */
  receive(input: TransportInput): void {
    if (input.kind === 'closed') this.#streams.delete(input.stream)
    this.#pass(() => this.#listener?.(input), 0)
  }

  open(stream: StreamId, to: Address): void {
    this.#streams.add(stream)
    this.#network.streams.open(this, this.#address, { stream, to })
  }

  write(stream: StreamId, bytes: Uint8Array): void {
    this.#network.streams.write(this, stream, bytes.slice())
  }

  close(stream: StreamId): void {
    this.#streams.delete(stream)
    this.#network.streams.close(this, stream)
  }

  /** Ends all streams behind their written bytes, as the system does when a process exits. */
  shutdown(): Promise<void> {
    this.#listener = undefined
    for (const stream of this.#streams) this.close(stream)
    return Promise.resolve()
  }
}
