// One TCP connection that stands in for UDP between two addresses. Like UDP it has no session and
// repeats nothing, so it also reaches a process that counts as failed or is no member yet.
//
// A tunnel is connecting, greeting, open or closed. Invariant: it opens only with a valid frame, which
// depends on the nonces of both sides, so a replayed hello opens none. Closing an idle tunnel could
// lose a packet that the other side has just sent. So this side sends `end`, and reads until the other
// closes.

import { concatAll } from '../../../core/base/bytes.ts'
import {
  type Address,
  concat,
  encodeTunnelHello,
  type Millis,
  type StreamId,
} from '../../../core/index.ts'
import {
  encodeMessage,
  LinkFrames,
  packStream,
  type WireSettings,
} from '../../../core/wire/index.ts'
import type { Clock } from '../../base/clock.ts'
import type { Transport } from '../../base/transport.ts'
import { Incoming } from '../links/incoming.ts'
import { NO_BYTES } from '../links/parcel.ts'
import {
  decodeTunnelMessage,
  encodeTunnelMessage,
  framesOf,
  type TunnelMessage,
  type TunnelMessageKind,
} from './tunnel-messages.ts'

export interface TunnelListener {
  /** The other side has proved that it has the key. */
  onOpen(tunnel: Tunnel): void
  onMessage(tunnel: Tunnel, message: TunnelMessage): void
  onClose(tunnel: Tunnel): void
}

interface TunnelParts extends TunnelListener {
  readonly clock: Clock
  readonly transport: Transport
  readonly wire: WireSettings
  readonly isTcpOnly: () => boolean
  readonly hasBacklog: () => boolean
}

/** Messages that may wait for the handshake. */
const WAITING_MAX = 256
// Times are counted in ticks, so that a pause of this process closes no tunnel.
const CONNECT_TICKS = 2
const PING_TICKS = 4
const SILENT_TICKS = 8
const IDLE_TICKS = 30
const PROGRESS_MS = 100
/** TCP cuts a large message into pieces of at least this size. */
const SEGMENT_BYTES_MIN = 536
/** Full packets come in bursts, so they share frames and system calls. */
const FULL_BYTES = 900

export class Tunnel {
  readonly stream: StreamId
  /** The address that the other side advertises. */
  readonly address: Address
  readonly isDialled: boolean
  /** The nonce of the hello. */
  readonly nonce: Uint8Array
  state: 'connecting' | 'greeting' | 'open' | 'closed'
  /** It takes no further message, and closes when the other side has read the earlier ones. */
  isEnding = false
  /** One side accepts no connections, so the tunnel stays open while it is idle. */
  isPinned = false
  hasBroughtPackets = false
  /** Until when it carries packets because one side cannot keep up with its datagrams. */
  reliefUntilMs: Millis | undefined
  idleTicks = 0
  silentTicks = 0
  /** When `ping` was called, until the next received byte. */
  pingedMs: Millis | undefined
  /** When the first packet was sent after the last received byte. */
  unansweredSinceMs: Millis | undefined
  readonly #parts: TunnelParts
  readonly #incoming = new Incoming()
  readonly #waiting: Uint8Array[] = []
  /** Full packets that leave with the next other message, or when the present code has ended. */
  readonly #gathered: Uint8Array[] = []
  #frames: LinkFrames | undefined
  /** The start of the answer to our hello. */
  #answer = NO_BYTES
  #wroteMs = 0

  /** With the nonce of a received hello, the other side has dialled. */
  constructor(parts: TunnelParts, stream: StreamId, address: Address, nonce?: Uint8Array) {
    this.#parts = parts
    this.stream = stream
    this.address = address
    this.isDialled = nonce === undefined
    this.nonce = nonce ?? parts.wire.nonce()
    this.state = this.isDialled ? 'connecting' : 'greeting'
  }

  get isUsable(): boolean {
    return this.state === 'open' && !this.isEnding
  }

  sendHello(from: Address): void {
    const { transport, wire } = this.#parts
    const payload = encodeTunnelHello({ from, nonce: this.nonce })
    const hello = encodeMessage({ kind: 'userStream', payload })
    this.state = 'greeting'
    transport.write(this.stream, packStream(hello, wire, { dialled: true }))
  }

  /** Answers with a fresh nonce. Anyone can replay a hello, but not the frames that depend on both. */
  answerHello(): void {
    const nonce = this.#parts.wire.nonce()
    this.#parts.transport.write(this.stream, nonce)
    this.#beginFrames(nonce)
    this.#write(encodeTunnelMessage('ping'))
  }

  /** False if the message is dropped. */
  send(kind: TunnelMessageKind, body?: Uint8Array, number?: number): boolean {
    if (this.state === 'closed' || this.isEnding) return false
    const message = encodeTunnelMessage(kind, body, number)
    if (this.state === 'open' && kind === 'packet' && message.length >= FULL_BYTES)
      this.#gather(message)
    else if (this.state === 'open') this.#write(message)
    else if (this.#waiting.length < WAITING_MAX || kind === 'end') this.#waiting.push(message)
    else return false
    return true
  }

  sendPacket(bytes: Uint8Array): boolean {
    this.idleTicks = 0
    this.unansweredSinceMs ??= this.#parts.clock.now()
    return this.send('packet', bytes)
  }

  ping(): void {
    if (this.state === 'open' && this.send('ping')) this.pingedMs ??= this.#parts.clock.now()
  }

  received(bytes: Uint8Array): void {
    this.pingedMs = undefined
    // The ping of a leaf may wait behind its own large message, and it would take the tunnel for dead.
    if (bytes.length >= SEGMENT_BYTES_MIN && this.isPinned && !this.isDialled) this.#showProgress()
    const framed = this.#frames === undefined ? this.#readAnswer(bytes) : bytes
    this.#frames?.push(framed)
    while (this.state !== 'closed') {
      const piece = this.#frames?.next()
      if (piece === undefined) return
      if (typeof piece === 'string') return this.close()
      this.silentTicks = 0
      this.unansweredSinceMs = undefined
      if (this.state === 'greeting') this.#open()
      if (!this.#incoming.push(piece.bytes, (message) => this.#take(message))) this.close()
    }
  }

  /** Checks a silent tunnel, and ends a dead or idle one. */
  tick(): void {
    const ticksMax = this.state === 'connecting' ? CONNECT_TICKS : SILENT_TICKS
    if (++this.silentTicks >= ticksMax) this.close()
    else if (++this.idleTicks >= IDLE_TICKS && !this.isPinned) this.end()
    else if (this.silentTicks === PING_TICKS) this.ping()
  }

  /** Closes without losing the messages that are under way in either direction. */
  end(): void {
    this.send('end')
    this.isEnding = true
  }

  close(): void {
    if (this.state === 'closed') return
    this.#flush()
    this.state = 'closed'
    this.#parts.transport.close(this.stream)
    this.#parts.onClose(this)
  }

  /** Returns the bytes behind the nonce of the other side. */
  #readAnswer(bytes: Uint8Array): Uint8Array {
    const answer = concat(this.#answer, bytes)
    this.#answer = answer.slice(0, this.nonce.length)
    if (answer.length >= this.nonce.length) this.#beginFrames(this.#answer)
    return answer.subarray(this.nonce.length)
  }

  #beginFrames(answer: Uint8Array): void {
    const nonces = concat(this.nonce, answer)
    this.#frames = new LinkFrames(this.#parts.wire, { nonces, dialled: this.isDialled })
    // This comes first, so that the other side ignores its check of UDP.
    if (this.#parts.isTcpOnly()) this.#write(encodeTunnelMessage('tcp-only'))
  }

  #showProgress(): void {
    if (this.#parts.clock.now() - this.#wroteMs >= PROGRESS_MS) this.#pong()
  }

  #pong(): void {
    this.send('pong', NO_BYTES, Number(this.#parts.hasBacklog()))
  }

  #open(): void {
    this.state = 'open'
    for (const message of this.#waiting.splice(0)) this.#write(message)
    this.#parts.onOpen(this)
  }

  #take(bytes: Uint8Array): void {
    const message = decodeTunnelMessage(bytes)
    if (message === undefined || this.state === 'closed') return
    if (message.kind === 'end') return this.close()
    if (message.kind === 'ping') return this.#pong()
    if (message.kind === 'packet') {
      this.idleTicks = 0
      this.hasBroughtPackets = true
      // Beside a silent tunnel, the sender would copy each packet to UDP.
      if (this.reliefUntilMs !== undefined) this.#showProgress()
    }
    this.#parts.onMessage(this, message)
  }

  #gather(message: Uint8Array): void {
    if (this.#gathered.push(message) === 1) void Promise.resolve().then(() => this.#flush())
  }

  #write(message: Uint8Array): void {
    this.#gathered.push(message)
    this.#flush()
  }

  #flush(): void {
    const messages = this.#gathered.splice(0)
    const bytes = messages.length > 1 ? concatAll(messages) : messages[0]
    if (this.#frames === undefined || bytes === undefined) return
    this.#wroteMs = this.#parts.clock.now()
    for (const frame of framesOf(bytes, this.#frames))
      this.#parts.transport.write(this.stream, frame)
  }
}
