// UDP packets by node:dgram. Sending needs no name look-up and keeps no state. Received packets are
// passed on in limited numbers per event loop iteration, so that a flood cannot delay timers. If
// the node cannot keep up, it drops the oldest ones.

import type dgram from 'node:dgram'
import { setImmediate } from 'node:timers'
import { BoundedMap } from '../core/base/bounded-map.ts'
import { Address, isMappedIpv4 } from '../core/index.ts'
import type { TransportListener } from '../host/index.ts'
import { parseIp } from './address-text.ts'
import { nodeDgram } from './builtins.ts'
import { type SendBuffer, sendBufferOf } from './send-buffer.ts'

/** Packets within a millisecond that count as a burst. */
const BURST_PACKETS = 16
const QUIET_ITERATION_MS = 1
/** Limits of packets passed on in one event loop iteration: their number, and the time. */
const ITERATION_PACKETS_MAX = 256
const ITERATION_MS_MAX = 5
/** Packets that may wait for a later iteration; beyond that the oldest are dropped. */
const WAITING_MAX = 4096
/** The size that memberlist asks for; the system may give less. */
const RECEIVE_BUFFER_BYTES = 2 * 1024 * 1024
/** Sender addresses that are remembered, so that not every packet needs parsing. */
const KNOWN_MAX = 8192

interface Packet {
  readonly from: Address
  readonly bytes: Uint8Array
}

/** Opens a socket of one family; rejects with the system's error. */
export function bindUdp(host: string, port: number): Promise<dgram.Socket> {
  const isIpv6 = host.includes(':')
  const socket = nodeDgram().createSocket({
    type: isIpv6 ? 'udp6' : 'udp4',
    ipv6Only: isIpv6,
    // Hosts are IP addresses already; an immediate answer avoids the resolver for each packet.
    lookup: (host, _options, callback) => callback(null, host, isIpv6 ? 6 : 4),
  })
  return new Promise((resolve, reject) => {
    const fail = (error: Error) => {
      socket.close()
      reject(error)
    }
    socket.once('error', fail)
    socket.bind({ address: host, port, exclusive: true }, () => {
      socket.off('error', fail)
      widen(socket)
      resolve(socket)
    })
  })
}

/** The sockets of a node: one for each address family that it supports. */
export interface UdpSockets {
  readonly ipv4: dgram.Socket | undefined
  readonly ipv6: dgram.Socket | undefined
}

/** Tries smaller and smaller sizes, since some systems refuse one beyond their limit. */
function widen(socket: dgram.Socket): void {
  for (let bytes = RECEIVE_BUFFER_BYTES; bytes >= 65_536; bytes /= 2) {
    try {
      socket.setRecvBufferSize(bytes)
      return
    } catch {
      // Try half the size. If none works, the default is good enough.
    }
  }
}

/** A socket with what each send needs. */
interface Outlet {
  readonly socket: dgram.Socket
  readonly buffer: SendBuffer | undefined
  readonly onSent: (error: Error | null) => void
}

export class Udp {
  readonly #ipv4: Outlet | undefined
  readonly #ipv6: Outlet | undefined
  readonly #now: () => number
  readonly #onIteration: () => void
  #listener: TransportListener | undefined
  #closed = false
  #handedInIteration = 0
  #iterationStartMs = 0
  #isIterationPending = false
  #waiting: Packet[] = []
  #waitingFrom = 0
  #sent = 0
  #sentBytes = 0
  #failed = 0
  #received = 0
  #dropped = 0

  /** `now`: milliseconds of a monotonic clock. */
  constructor(sockets: UdpSockets, now: () => number) {
    this.#now = now
    this.#onIteration = () => this.#beginIteration()
    this.#ipv4 = sockets.ipv4 && this.#attach(sockets.ipv4)
    this.#ipv6 = sockets.ipv6 && this.#attach(sockets.ipv6)
  }

  #attach(socket: dgram.Socket): Outlet {
    const buffer = sendBufferOf(socket, this.#now)
    socket.on('message', (message, from) => this.#arrived(message, from, buffer))
    // A receive error (ICMP on Windows) does not concern our socket, so it stays open.
    socket.on('error', () => this.#failed++)
    const onSent = (error: Error | null) => {
      buffer?.progressed()
      if (error) this.#sendFailed(error)
    }
    return { socket, buffer, onSent }
  }

  get holdsPackets(): boolean {
    return this.#waiting.length > 0
  }

  listen(listener: TransportListener): void {
    this.#listener = listener
  }

  /** Sends a packet. All packets leave here, so they are counted here. */
  send(to: Address, bytes: Uint8Array): void {
    // Only a forged sender has port 0, for which Node would throw an error.
    if (this.#closed || to.port === 0) return
    const isMapped = !to.isIpv4 && isMappedIpv4(to.ip)
    const host = isMapped ? to.host.slice('::ffff:'.length) : to.host
    const outlet = to.isIpv4 || isMapped ? this.#ipv4 : this.#ipv6
    // To the core this is a lost packet: after a failed send, silence would not count against the host.
    if (outlet?.buffer?.admits(host) === false) return void this.#failed++
    this.#sent++
    this.#sentBytes += bytes.length
    if (outlet === undefined) return void setImmediate(() => this.#cannotSend(to, 'EAFNOSUPPORT'))
    outlet.socket.send(bytes, to.port, host, outlet.onSent)
    outlet.buffer?.watch()
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#waiting = []
    await Promise.all([this.#ipv4, this.#ipv6].map((outlet) => outlet && closed(outlet)))
  }

  counters(): Readonly<Record<string, number>> {
    return {
      packets_sent_total: this.#sent,
      bytes_sent_total: this.#sentBytes,
      packets_send_failed_total: this.#failed,
      packets_received_total: this.#received,
      packets_overflowed_total: this.#dropped,
    }
  }

  #sendFailed(error: Error): void {
    const { address, port, code } = describe(error)
    const to = address === undefined ? undefined : addressOf(address, port)
    this.#cannotSend(to, code)
  }

  #cannotSend(to: Address | undefined, reason: string): void {
    this.#failed++
    if (!this.#closed && to !== undefined) this.#listener?.({ kind: 'sendFailed', to, reason })
  }

  #arrived(message: Uint8Array, from: dgram.RemoteInfo, buffer: SendBuffer | undefined): void {
    this.#received++
    const address = addressOf(from.address, from.port)
    if (address === undefined || this.#closed) return
    buffer?.heard(address.isIpv4 ? from.address : address.host)
    // Pass on a plain Uint8Array: `slice` of a Buffer shares memory instead of copying it.
    const bytes = new Uint8Array(message.buffer, message.byteOffset, message.byteLength)
    const packet = { kind: 'packet', from: address, bytes } as const
    if (this.#mayHandOver()) this.#listener?.(packet)
    else this.#keep(packet)
  }

  #mayHandOver(): boolean {
    if (this.holdsPackets) return false
    if (!this.#isIterationPending) this.#noteQuietIteration()
    return this.#hasBudget()
  }

  /**
   * Begins a new iteration if the present one is over a millisecond old. Waiting for the real end of a
   * iteration wakes the event loop, which costs more than a packet, so that happens only in a burst.
   */
  #noteQuietIteration(): void {
    const now = this.#now()
    if (now - this.#iterationStartMs > QUIET_ITERATION_MS) {
      this.#iterationStartMs = now
      this.#handedInIteration = 0
    }
    if (this.#handedInIteration >= BURST_PACKETS) this.#endIterationLater()
  }

  #hasBudget(): boolean {
    if (this.#handedInIteration >= ITERATION_PACKETS_MAX) return false
    if (this.#handedInIteration > 0 && this.#now() - this.#iterationStartMs > ITERATION_MS_MAX)
      return false
    this.#handedInIteration++
    return true
  }

  #endIterationLater(): void {
    if (this.#isIterationPending) return
    this.#isIterationPending = true
    setImmediate(this.#onIteration)
  }

  #keep(packet: Packet): void {
    this.#waiting.push(packet)
    this.#endIterationLater()
    if (this.#waiting.length - this.#waitingFrom > WAITING_MAX) {
      this.#waitingFrom++
      this.#dropped++
    }
  }

  /** Begins an iteration: passes on waiting packets first, and leaves the rest for the next iteration. */
  #beginIteration(): void {
    this.#isIterationPending = false
    this.#handedInIteration = 0
    if (this.#waiting.length === 0) return
    this.#iterationStartMs = this.#now()
    while (this.#waitingFrom < this.#waiting.length && this.#hasBudget()) {
      const packet = this.#waiting[this.#waitingFrom++]
      if (packet !== undefined) this.#listener?.({ kind: 'packet', ...packet })
    }
    this.#compact()
    this.#endIterationLater()
  }

  #compact(): void {
    if (this.#waitingFrom < this.#waiting.length && this.#waitingFrom < WAITING_MAX) return
    this.#waiting = this.#waiting.slice(this.#waitingFrom)
    this.#waitingFrom = 0
  }
}

function closed({ socket, buffer }: Outlet): Promise<void> {
  buffer?.close()
  return new Promise((resolve) => socket.close(resolve))
}

/** Reads address, port and code from the error of a failed send. */
function describe(error: Error): { address: string | undefined; port: number; code: string } {
  const at = 'address' in error && typeof error.address === 'string' ? error.address : undefined
  const port = 'port' in error && typeof error.port === 'number' ? error.port : 0
  const code = 'code' in error && typeof error.code === 'string' ? error.code : error.message
  return { address: at, port, code }
}

const knownSenders = new BoundedMap<string, Address>(KNOWN_MAX)

/** Parses the address of each sender only once. */
function addressOf(host: string, port: number): Address | undefined {
  const known = knownSenders.get(host)
  if (known !== undefined) return known.port === port ? known : new Address(known.ip, port)
  const ip = parseIp(host)
  const address = ip && new Address(isMappedIpv4(ip) ? ip.slice(12) : ip, port)
  if (address !== undefined) knownSenders.setNewest(host, address)
  return address
}
