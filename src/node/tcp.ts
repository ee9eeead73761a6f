// TCP streams by node:net. It limits accepted streams, in all and for each address, the time of a
// dial, and the bytes that wait to be written. A closed stream is flushed before it ends, but not
// for ever. The core sets the deadlines of the exchange itself.

import { AsyncResource } from 'node:async_hooks'
import type net from 'node:net'
import { ACCEPTED_PER_HOST_MAX, ACCEPTED_STREAMS_MAX } from '../core/base/limits.ts'
import { streamIds } from '../core/base/stream-ids.ts'
import { Address, type CloseReason, isMappedIpv4, type StreamId } from '../core/index.ts'
import type { TransportListener } from '../host/index.ts'
import { parseIp } from './address-text.ts'
import { nodeNet } from './builtins.ts'
import type { FileWatch } from './files.ts'
import { dial, readAccepted } from './socket-reading.ts'

/** Bytes that may wait to be written: more than the largest message that a peer accepts. */
const WRITE_BYTES_MAX = 32 * 1024 * 1024
/** A link, which lends its buffers, limits its bytes itself. It writes more to get an urgent message out. */
const LINK_WRITE_BYTES_MAX = 64 * 1024 * 1024
/** How long a closed stream may take until it is flushed and the peer has ended it. */
const LINGER_MS = 5_000
/** All members of a cluster may join one seed at once. Beyond this queue, they wait for TCP's ever rarer retries. */
const BACKLOG = 4096

export interface TcpOptions {
  readonly dialTimeoutMs: number
  /** Its streams do not keep the process from ending, once they are open. */
  readonly isIdle?: boolean
  /** Receives connections and errors, to notice a lack of descriptors; closed with this object. */
  readonly files?: FileWatch | undefined
}

/** Listens in one address family; rejects with the system's error. Port 0 means any free one. */
export function bindTcp(host: string, port: number): Promise<net.Server> {
  const server = nodeNet().createServer({ noDelay: true, pauseOnConnect: true })
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    const ipv6Only = host.includes(':')
    server.listen({ host, port, backlog: BACKLOG, exclusive: true, ipv6Only }, () => {
      server.off('error', reject)
      resolve(server)
    })
  })
}

interface Link {
  readonly stream: StreamId
  readonly socket: net.Socket
  /** The remote IP of an accepted stream that counts; undefined for a dialled or kept one. */
  acceptedFrom: string | undefined
  timer: NodeJS.Timeout | undefined
  /** The listener needs no copy of received bytes. */
  isLending?: boolean
}

export class Tcp {
  readonly #servers: readonly net.Server[]
  readonly #dialTimeoutMs: number
  readonly #isIdle: boolean
  readonly #files: FileWatch | undefined
  /** The async context in which the transport was bound. */
  readonly #context = new AsyncResource('HEARSAY_TRANSPORT')
  /** Streams that the core knows; a stream that is only being flushed is in `#links` alone. */
  readonly #linkByStream = new Map<StreamId, Link>()
  readonly #links = new Set<Link>()
  /** Accepted streams that the system has taken over whole, and whose peers have yet to close them. */
  readonly #answered = new Set<Link>()
  readonly #acceptedByIp = new Map<string, number>()
  #accepted = 0
  readonly #nextAccepted = streamIds('accepted')
  #listener: TransportListener | undefined
  #closing: Promise<void> | undefined
  #dialled = 0
  #acceptedTotal = 0
  #refused = 0

  /** `servers` has one server for each address family. */
  constructor(
    servers: readonly net.Server[],
    { dialTimeoutMs, files, isIdle = false }: TcpOptions,
  ) {
    this.#isIdle = isIdle
    this.#servers = servers
    this.#dialTimeoutMs = dialTimeoutMs
    this.#files = files
    for (const server of servers) {
      server.on('connection', (socket) => this.#arrived(socket))
      // For example, no descriptor is free. Then the system closes that connection.
      server.on('error', (error) => {
        this.#refused++
        files?.failed(error)
      })
    }
  }

  listen(listener: TransportListener): void {
    this.#listener = listener
  }

  open(stream: StreamId, to: Address): void {
    if (this.#closing !== undefined) return
    // A socket keeps the context of its creator, and outlives the request that caused the dial.
    this.#context.runInAsyncScope(() => this.#dial(stream, to))
  }

  #dial(stream: StreamId, to: Address): void {
    this.#dialled++
    const socket = dial(to.host, to.port, (bytes) => this.#read(link, bytes))
    const link = this.#attach({ stream, socket, acceptedFrom: undefined, timer: undefined })
    link.timer = setTimeout(() => this.#end(link, 'timeout'), this.#dialTimeoutMs)
    if (this.#isIdle) socket.unref()
    socket.once('connect', () => {
      clearTimeout(link.timer)
      if (this.#isLive(link)) this.#listener?.({ kind: 'opened', stream, peer: to })
    })
  }

  write(stream: StreamId, bytes: Uint8Array): void {
    const link = this.#linkByStream.get(stream)
    if (link === undefined) return
    link.socket.write(bytes)
    const bytesMax = link.isLending ? LINK_WRITE_BYTES_MAX : WRITE_BYTES_MAX
    if (link.socket.writableLength > bytesMax) setImmediate(() => this.#end(link, 'limit'))
  }

  writeAll(stream: StreamId, parts: readonly Uint8Array[]): void {
    const socket = this.#linkByStream.get(stream)?.socket
    socket?.cork()
    for (const bytes of parts) this.write(stream, bytes)
    socket?.uncork()
  }

  /** The stream no longer counts against the limits of accepted streams. */
  keep(stream: StreamId): void {
    const link = this.#linkByStream.get(stream)
    if (link !== undefined) this.#uncount(link)
  }

  lend(stream: StreamId): void {
    const link = this.#linkByStream.get(stream)
    if (link !== undefined) link.isLending = true
  }

  close(stream: StreamId): void {
    const link = this.#linkByStream.get(stream)
    if (link === undefined) return
    this.#linkByStream.delete(stream)
    clearTimeout(link.timer)
    if (link.socket.connecting) link.socket.destroy()
    else this.#linger(link)
  }

  shutdown(): Promise<void> {
    this.#closing ??= this.#closeAll()
    return this.#closing
  }

  async #closeAll(): Promise<void> {
    this.#files?.close()
    const closed = this.#servers.map(closeServer)
    this.#linkByStream.clear()
    for (const link of this.#links) link.socket.destroy()
    await Promise.all(closed)
  }

  counters(): Readonly<Record<string, number>> {
    return {
      streams_dialled_total: this.#dialled,
      streams_accepted_total: this.#acceptedTotal,
      streams_refused_total: this.#refused,
      streams_open: this.#links.size,
    }
  }

  #arrived(socket: net.Socket): void {
    this.#files?.checkSoon()
    const peer = addressOf(socket)
    if (peer !== undefined) this.#makeRoom(peer.host)
    if (peer === undefined || this.#listener === undefined || !this.#hasRoom(peer.host)) {
      this.#refused++
      // A reset while the socket closes would otherwise be an unhandled error.
      socket.on('error', () => {})
      socket.destroy()
      return
    }
    this.#acceptedTotal++
    this.#count(peer.host, 1)
    const stream = this.#nextAccepted()
    const reading = readAccepted(socket, (bytes) => this.#read(link, bytes))
    const link = this.#attach({
      stream,
      socket: reading,
      acceptedFrom: peer.host,
      timer: undefined,
    })
    this.#listener({ kind: 'opened', stream, peer })
  }

  /** Closes an answered stream early, so that slow readers of answers keep no other caller out. */
  #makeRoom(ip: string): void {
    if (this.#hasRoom(ip)) return
    const isFullForIp = this.#acceptedByIp.get(ip) === ACCEPTED_PER_HOST_MAX
    const oldest = this.#answered.values().find((one) => !isFullForIp || one.acceptedFrom === ip)
    if (oldest === undefined) return
    oldest.socket.destroy()
    this.#uncount(oldest)
  }

  #hasRoom(ip: string): boolean {
    if (this.#closing !== undefined || this.#accepted >= ACCEPTED_STREAMS_MAX) return false
    return (this.#acceptedByIp.get(ip) ?? 0) < ACCEPTED_PER_HOST_MAX
  }

  #uncount(link: Link): void {
    if (link.acceptedFrom === undefined) return
    this.#count(link.acceptedFrom, -1)
    this.#answered.delete(link)
    link.acceptedFrom = undefined
  }

  #count(ip: string, change: 1 | -1): void {
    this.#accepted += change
    const count = (this.#acceptedByIp.get(ip) ?? 0) + change
    if (count === 0) this.#acceptedByIp.delete(ip)
    else this.#acceptedByIp.set(ip, count)
  }

  #attach(link: Link): Link {
    const { stream, socket } = link
    this.#links.add(link)
    this.#linkByStream.set(stream, link)
    socket.once('end', () => this.#report(link, 'end'))
    socket.on('error', (error) => {
      this.#files?.failed(error)
      this.#report(link, reasonOf(error))
    })
    socket.once('close', () => this.#gone(link))
    return link
  }

  #read(link: Link, read: Uint8Array): void {
    if (!this.#isLive(link)) return
    const bytes = link.isLending === true ? read : read.slice()
    this.#listener?.({ kind: 'received', stream: link.stream, bytes })
  }

  #isLive(link: Link): boolean {
    return this.#linkByStream.get(link.stream) === link
  }

  /** Reports once that a stream is closed; data that the core has written is still flushed. */
  #report(link: Link, reason: CloseReason): void {
    if (!this.#isLive(link)) return
    this.#linkByStream.delete(link.stream)
    clearTimeout(link.timer)
    if (reason === 'end') this.#linger(link)
    this.#listener?.({ kind: 'closed', stream: link.stream, reason })
  }

  /** Closes a stream at once, without flushing it. */
  #end(link: Link, reason: CloseReason): void {
    this.#report(link, reason)
    link.socket.destroy()
  }

  #linger(link: Link): void {
    link.socket.end(() => {
      if (link.acceptedFrom !== undefined) this.#answered.add(link)
    })
    link.timer = setTimeout(() => link.socket.destroy(), LINGER_MS)
    if (this.#isIdle) link.timer.unref()
  }

  #gone(link: Link): void {
    this.#report(link, 'reset')
    clearTimeout(link.timer)
    this.#links.delete(link)
    this.#uncount(link)
  }
}

/** Resolves once the server and all its connections have closed. */
export function closeServer(server: net.Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve())
  })
}

function addressOf(socket: net.Socket): Address | undefined {
  const ip = parseIp(socket.remoteAddress ?? '')
  if (ip === undefined) return undefined
  return new Address(isMappedIpv4(ip) ? ip.slice(12) : ip, socket.remotePort ?? 0)
}

const REASON_BY_CODE: Readonly<Record<string, CloseReason>> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'reset',
  ECONNABORTED: 'reset',
  EPIPE: 'reset',
  ETIMEDOUT: 'timeout',
  EMFILE: 'limit',
  ENFILE: 'limit',
  ENOBUFS: 'limit',
}

/** Converts the system's error code; any unknown error counts as an unreachable peer. */
function reasonOf(error: Error): CloseReason {
  const code = 'code' in error && typeof error.code === 'string' ? error.code : ''
  return REASON_BY_CODE[code] ?? 'unreachable'
}
