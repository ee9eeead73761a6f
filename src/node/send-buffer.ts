// Keeps datagrams for lost hosts from blocking a UDP socket. Linux holds a datagram for 3 s while it
// asks for the link address of a neighbour (ARP), and charges it to the socket's send buffer. Once
// that is full, datagrams for living hosts wait too.
//
// A socket normally uses less than half of the largest buffer that the system allows. If it stalls,
// it gets the whole buffer for a minute, which wakes it. Meanwhile silent hosts get only a few
// datagrams a second. Invariant: no datagram is dropped without a stall, or for a host that has just
// sent one.

import type dgram from 'node:dgram'
import { BoundedMap } from '../core/base/bounded-map.ts'
import { TokenBucket } from '../core/base/token-bucket.ts'
import { isNodeJs } from './runtime.ts'

export type BufferedSocket = Pick<
  dgram.Socket,
  'getSendBufferSize' | 'setSendBufferSize' | 'getSendQueueCount'
>

/** The size to ask for; the system may give less. */
const WANTED_BYTES = 2 * 1024 * 1024
/** Linux wakes a writer only below half of the buffer, and the last datagram exceeds the limit. */
const MARGIN_BYTES = 16 * 1024
/** A busy network card takes some of the waiting datagrams within this time. */
const STALL_MS = 100
/** Long enough for lost members to fail, and for the gossip to them to end. */
const RATIONED_MS = 60_000
/** Linux gives up a known neighbour after 8 s without an answer at the earliest. */
const SILENT_MS = 5000
const RATION_BURST = 4
const RATION_PER_SECOND = 3
const HOSTS_MAX = 16_384

/** Undefined where the system or the runtime has no such buffer to manage. */
export function sendBufferOf(socket: BufferedSocket, now: () => number): SendBuffer | undefined {
  if (process.platform !== 'linux' || !isNodeJs(process.versions)) return undefined
  try {
    return new SendBuffer(socket, now)
  } catch {
    // A sandbox may forbid the option. The socket works without it.
    return undefined
  }
}

export class SendBuffer {
  readonly #socket: BufferedSocket
  readonly #now: () => number
  readonly #usualBytes: number
  readonly #heardMsByHost = new BoundedMap<string, number>(HOSTS_MAX)
  /** Defined after a stall. */
  #rationByHost: BoundedMap<string, TokenBucket> | undefined
  #timer: NodeJS.Timeout | undefined
  #hasProgressed = false

  constructor(socket: BufferedSocket, now: () => number) {
    this.#socket = socket
    this.#now = now
    const defaultBytes = socket.getSendBufferSize()
    socket.setSendBufferSize(WANTED_BYTES)
    const halfBytes = socket.getSendBufferSize() / 2
    this.#usualBytes = Math.min(defaultBytes, Math.max(MARGIN_BYTES, halfBytes - MARGIN_BYTES))
    this.#useUsualSize()
  }

  /** Notes a datagram from a host. */
  heard(host: string): void {
    this.#heardMsByHost.set(host, this.#now())
  }

  /** Whether a datagram to a host may be sent. */
  admits(host: string): boolean {
    const rations = this.#rationByHost
    if (rations === undefined) return true
    const nowMs = this.#now()
    if (nowMs - (this.#heardMsByHost.get(host) ?? -Infinity) < SILENT_MS) return true
    const ration = rations.get(host) ?? new TokenBucket(RATION_BURST, RATION_PER_SECOND)
    rations.set(host, ration)
    return ration.spend(nowMs)
  }

  /** Notes that the system has taken a datagram. */
  progressed(): void {
    this.#hasProgressed = true
  }

  /** Begins to look for a stall if datagrams wait in the process. Called after each send. */
  watch(): void {
    if (this.#timer !== undefined || this.#socket.getSendQueueCount() === 0) return
    this.#hasProgressed = false
    // Two timers in a row have an event loop iteration between them, however busy the process is.
    this.#after(STALL_MS, () => this.#after(1, () => this.#judge()))
  }

  close(): void {
    clearTimeout(this.#timer)
  }

  #judge(): void {
    if (this.#hasProgressed) return this.watch()
    this.#rationByHost = new BoundedMap(HOSTS_MAX)
    this.#socket.setSendBufferSize(WANTED_BYTES)
    this.#after(RATIONED_MS, () => {
      this.#rationByHost = undefined
      this.#useUsualSize()
    })
  }

  /** Linux doubles the size that it is given. */
  #useUsualSize(): void {
    this.#socket.setSendBufferSize(Math.floor(this.#usualBytes / 2))
  }

  #after(ms: number, action: () => void): void {
    this.#timer = setTimeout(() => {
      this.#timer = undefined
      action()
    }, ms).unref()
  }
}
