// Passes the bytes of a connection to the HTTP parser piece by piece. Node parses at once all that it has
// read, so thousands of small requests at one moment would block this process for seconds.

import type { Server } from 'node:http'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import type { Throttle } from './throttle.ts'

const PIECE_BYTES = 1024
/** How long a refused caller may take to read why. */
const DISMISSED_MS = 1000

/** Makes a server read the data of its connections through a throttle, and serve only those it admits. */
export function readThrottled(
  server: Server,
  throttle: Throttle,
  admit: (socket: GatedSocket) => boolean,
): void {
  // Bun parses each connection natively, whatever the listeners do. A gate would add a second parser,
  // and each request would run twice.
  if (process.versions.bun !== undefined) return
  const serve = server.listeners('connection') as ((socket: Duplex) => void)[]
  server.removeAllListeners('connection')
  server.on('connection', (socket: Socket) => {
    const gated = new GatedSocket(socket, throttle)
    if (!admit(gated)) return
    for (const listener of serve) listener.call(server, gated)
  })
}

export class GatedSocket extends Duplex {
  readonly #socket: Socket
  #flushedBytes = 0
  #isWaiting = false
  #isDismissed = false

  constructor(socket: Socket, throttle: Throttle) {
    super({ allowHalfOpen: true })
    this.#socket = socket
    socket.on('data', (part: Buffer) => {
      if (this.#isDismissed) return
      this.#isWaiting = true
      socket.pause()
      throttle.take(() => this.#pass(part))
    })
    socket.on('end', () => throttle.take(() => this.push(null)))
    socket.on('timeout', () => this.emit('timeout'))
    socket.on('error', (error) => this.destroy(error))
    socket.on('close', () => this.destroy())
  }

  /** Passes small pieces: the parser finishes a piece even after the connection was closed. */
  #pass(part: Buffer): void {
    this.#isWaiting = false
    if (this.#isDismissed) return
    let isWanted = true
    for (let at = 0; at < part.length && !this.destroyed; at += PIECE_BYTES) {
      isWanted = this.push(part.subarray(at, at + PIECE_BYTES))
    }
    if (isWanted) this.#socket.resume()
  }

  /** Whether received data waits for the throttle. */
  get isWaiting(): boolean {
    return this.#isWaiting
  }

  /** Whether nothing was sent on it yet. */
  get isFresh(): boolean {
    return this.bytesWritten === 0
  }

  /** Ends the connection with this text instead of an answer, and ignores what it still sends. */
  dismiss(text: string): void {
    this.#isDismissed = true
    // If received bytes stay unread, the system may drop the text as well.
    this.#socket.resume().end(text)
    setTimeout(() => this.destroy(), DISMISSED_MS).unref()
  }

  get remoteAddress(): string | undefined {
    return this.#socket.remoteAddress
  }

  /** Counts the bytes that were sent and those that wait, as a `Socket` does. */
  get bytesWritten(): number {
    return this.#flushedBytes + this.writableLength
  }

  setTimeout(ms: number, onTimeout?: () => void): this {
    if (onTimeout !== undefined) this.once('timeout', onTimeout)
    this.#socket.setTimeout(ms)
    return this
  }

  override _read(): void {
    this.#socket.resume()
  }

  override _write(part: Buffer, _: string, done: (error?: Error | null) => void): void {
    this.#socket.write(part, (error) => {
      this.#flushedBytes += part.length
      done(error)
    })
  }

  override _final(done: () => void): void {
    this.#socket.end(done)
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.destroy()
    done(error)
  }
}
