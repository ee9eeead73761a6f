// Limits the cost of callers of the HTTP API: answers the requests of a connection one after the
// other, and closes connections that do not read their answers.

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { realClock } from '../../host/base/clock.ts'
import { Throttle } from './throttle.ts'

/** Requests that may wait on one connection while another is answered. */
export const PIPELINED_MAX = 16
/** Unread bytes of answers on all connections together. */
export const UNREAD_BYTES_MAX = 33_554_432
/** A caller may stop reading for this long, plus a second for each 64 KiB that wait. */
const UNREAD_SECONDS_MAX = 10
const BYTES_PER_SECOND_MIN = 65_536
const REPORT_MS = 60_000

/** The reason for closing a connection, in the words of the log. */
export type DropReason =
  | 'too many requests were waiting'
  | 'the client stopped reading'
  | 'unread answers took too much memory'

interface Line {
  /** Requests behind the one that is being answered. */
  readonly waiting: (() => void)[]
  flushedBytes: number
  /** Seconds since the caller last read something. */
  stalledSeconds: number
}

export class Traffic {
  readonly #onDropped: (reason: DropReason, count: number) => void
  readonly #nowMs = realClock().now
  /** All work for callers passes this throttle. */
  readonly throttle = new Throttle(this.#nowMs)
  readonly #lineBySocket = new Map<Socket, Line>()
  #timer: ReturnType<typeof setInterval> | undefined

  #droppedCount = 0
  #reportedMs = Number.NEGATIVE_INFINITY

  /** `onDropped` receives the latest reason and the total count, at most once a minute. */
  constructor(onDropped: (reason: DropReason, count: number) => void = () => undefined) {
    this.#onDropped = onDropped
  }

  /** Connections that were closed because they cost too much. */
  get droppedCount(): number {
    return this.#droppedCount
  }

  /** True while a request of this connection waits or is being answered. */
  isAnswering(socket: Socket): boolean {
    return this.#lineBySocket.has(socket)
  }

  /** Runs `answer` when the throttle admits the request, or never if its connection closes before. */
  admit({ socket }: IncomingMessage, response: ServerResponse, answer: () => void): void {
    if (socket.destroyed) return
    const begin = () => {
      response.once('close', () => this.#answered(socket))
      this.throttle.take(() => {
        this.#makeRoom()
        if (!socket.destroyed) answer()
      })
    }
    const line = this.#lineBySocket.get(socket)
    if (line !== undefined) {
      if (line.waiting.length < PIPELINED_MAX) line.waiting.push(begin)
      else this.#drop(socket, 'too many requests were waiting')
      return
    }
    this.#lineBySocket.set(socket, { waiting: [], flushedBytes: 0, stalledSeconds: 0 })
    this.#timer ??= setInterval(() => this.#dropStalled(), 1000).unref()
    begin()
  }

  #answered(socket: Socket): void {
    const next = socket.destroyed ? undefined : this.#lineBySocket.get(socket)?.waiting.shift()
    if (next !== undefined) return next()
    this.#lineBySocket.delete(socket)
    if (this.#lineBySocket.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  #dropStalled(): void {
    for (const [socket, line] of this.#lineBySocket) {
      const flushedBytes = socket.bytesWritten - socket.writableLength
      const isStalled = socket.writableLength > 0 && flushedBytes === line.flushedBytes
      line.flushedBytes = flushedBytes
      line.stalledSeconds = isStalled ? line.stalledSeconds + 1 : 0
      const allowed = UNREAD_SECONDS_MAX + socket.writableLength / BYTES_PER_SECOND_MIN
      if (line.stalledSeconds > allowed) this.#drop(socket, 'the client stopped reading')
    }
  }

  /** Closes the connections with most unread bytes if all together have too many. */
  #makeRoom(): void {
    const sockets = [...this.#lineBySocket.keys()]
    let heldBytes = sockets.reduce((sum, socket) => sum + socket.writableLength, 0)
    if (heldBytes <= UNREAD_BYTES_MAX) return
    for (const socket of sockets.sort((a, b) => b.writableLength - a.writableLength)) {
      heldBytes -= socket.writableLength
      this.#drop(socket, 'unread answers took too much memory')
      if (heldBytes <= UNREAD_BYTES_MAX) return
    }
  }

  #drop(socket: Socket, reason: DropReason): void {
    this.#lineBySocket.delete(socket)
    socket.destroy()
    this.#droppedCount += 1
    if (this.#nowMs() - this.#reportedMs < REPORT_MS) return
    this.#reportedMs = this.#nowMs()
    this.#onDropped(reason, this.#droppedCount)
  }
}
