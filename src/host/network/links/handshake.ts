// The greetings with which a stream becomes the connection of a link. Both sides say how many
// messages of the other they have taken, so that a new stream continues where the last one ended.
//
// Our dial waits for the welcome; the member's offer waits for its first frame. Invariant: a stream
// replaces the connection only after an answer to our fresh nonce, so a replayed hello ends no
// session. If both sides say hello at once, each would drop its stream for the other's. The earlier name
// prevails. A dial that has not connected has said no hello, and yields, since it may never connect.

import { connectMs, type OwnLag, silenceMs } from '../../../core/base/waits.ts'
import {
  type Address,
  concat,
  equalBytes,
  type Millis,
  type StreamId,
} from '../../../core/index.ts'
import {
  decodeGreeting,
  encodeGreeting,
  encodeMessage,
  type Greeting,
  LinkFrames,
  packStream,
  StreamReader,
  type WireSettings,
} from '../../../core/wire/index.ts'
import type { Clock } from '../../base/clock.ts'
import type { Dialler } from '../../base/transport.ts'
import { Connection } from './connection.ts'
import { sendTimeOf } from './peer-clock.ts'
import type { Session } from './session.ts'

export interface HandshakeParts {
  readonly selfName: string
  /** The other member. */
  readonly name: string
  readonly clock: Clock
  readonly paths: OwnLag
  readonly transport: Dialler
  readonly wire: WireSettings
  readonly session: () => Session
  /** For how long this process has run without forgetting a session. */
  readonly remembersMs: () => Millis
  /** Closes a stream that is not needed. */
  readonly hangUp: (stream: StreamId) => void
}

/** A stream whose greetings are complete. */
export interface Agreed {
  readonly connection: Connection
  /** What the other side said. */
  readonly greeting: Greeting
  readonly isDialled: boolean
}

/** A stream that we open: the member has not answered our hello yet. */
interface Dial {
  readonly stream: StreamId
  readonly nonce: Uint8Array
  readonly reader: StreamReader
  readonly sinceMs: Millis
  /** How long it may take to connect. */
  readonly connectMs: Millis
  isOpen: boolean
  /** What our hello has confirmed. The member continues there, though the inbox may deliver more until its welcome. */
  taken: number
}

/** For so long our own dial comes before one of a member with a later name. */
const PRECEDENCE_MS = 1000
/**
 * The time for the first dial to connect. Each further one gets as much more. Where packets are lost,
 * a new dial tries at once, while the system would wait longer and longer.
 */
const CONNECT_MS = 1000

export class Handshake {
  readonly #parts: HandshakeParts
  #dial: Dial | undefined
  /** A stream that the member has opened: it counts from its first frame on. */
  #offer: Agreed | undefined

  constructor(parts: HandshakeParts) {
    this.#parts = parts
  }

  get isRunning(): boolean {
    return this.#dial !== undefined || this.#offer !== undefined
  }

  /** Opens a stream to the member, the `attempt`th since the last one that was of use. */
  dial(stream: StreamId, address: Address, attempt: number): void {
    const { clock, transport, wire } = this.#parts
    this.#dial = {
      stream,
      nonce: wire.nonce(),
      reader: new StreamReader(wire, { dialled: true, nodesMax: 1 }),
      sinceMs: clock.now(),
      connectMs: attempt * CONNECT_MS,
      isOpen: false,
      taken: 0,
    }
    transport.open(stream, address)
  }

  /** Says hello on the stream that we dialled. */
  opened(stream: StreamId): void {
    if (this.#dial?.stream !== stream) return
    this.#dial.isOpen = true
    this.#dial.taken = this.#parts.session().taken
    this.#write(stream, this.#greeting('hello', this.#dial.nonce))
  }

  /** Answers the hello of the member. False if the stream is not wanted. */
  accept(stream: StreamId, hello: Greeting): boolean {
    const { clock, name, paths, selfName, wire } = this.#parts
    const dial = this.#dial
    const prevails = dial?.isOpen === true && selfName < name
    if (prevails && clock.now() - dial.sinceMs < silenceMs(paths, PRECEDENCE_MS)) return false
    this.stop()
    const nonce = wire.nonce()
    const connection = this.#connectionOn(stream, hello, concat(hello.nonce, nonce))
    this.#offer = { connection, greeting: hello, isDialled: false }
    const welcome = this.#greeting('welcome', nonce)
    this.#write(stream, { ...welcome, answers: hello.nonce })
    return true
  }

  /**
   * Reads the welcome on a dialled stream, or notes the first frame on an offered one. Returns the
   * new connection, false if the answer is invalid, and undefined if nothing is complete.
   */
  received(stream: StreamId, bytes: Uint8Array): Agreed | false | undefined {
    if (this.#dial?.stream === stream) return this.#readWelcome(this.#dial, bytes)
    if (this.#offer?.connection.stream !== stream) return undefined
    const offer = this.#offer
    // Anyone can replay a hello. Only a valid frame may end the present session.
    const isValid = offer.connection.push(bytes)
    if (isValid === false) this.#dropOffer()
    if (isValid !== true) return isValid
    this.#offer = undefined
    return offer
  }

  /** Forgets a stream that was closed. True if we had dialled it. */
  closed(stream: StreamId): boolean {
    if (this.#offer?.connection.stream === stream) this.#offer = undefined
    if (this.#dial?.stream !== stream) return false
    this.#dial = undefined
    return true
  }

  /** Closes streams on which nothing has happened for too long. */
  expire(timeoutMs: Millis): void {
    const { clock, paths } = this.#parts
    const nowMs = clock.now()
    if (this.#dial !== undefined) {
      const { connectMs: usualMs, isOpen, sinceMs } = this.#dial
      const limitMs = isOpen
        ? silenceMs(paths, timeoutMs)
        : connectMs(paths, Math.min(usualMs, timeoutMs))
      if (nowMs - sinceMs >= limitMs) this.#dropDial()
    }
    if (
      this.#offer !== undefined &&
      nowMs - this.#offer.connection.heardMs >= silenceMs(paths, timeoutMs)
    ) {
      this.#dropOffer()
    }
  }

  /** Closes the streams that are not in use yet. */
  stop(): void {
    this.#dropDial()
    this.#dropOffer()
  }

  #readWelcome(dial: Dial, bytes: Uint8Array): Agreed | false | undefined {
    dial.reader.push(bytes)
    const step = dial.reader.read()
    if (step.kind === 'more') return undefined
    const isGreeting = step.kind === 'message' && step.message.kind === 'userStream'
    const welcome = isGreeting ? decodeGreeting(step.message.payload) : 'type'
    if (typeof welcome === 'string' || !this.#isAnswer(welcome, dial)) {
      this.#dropDial()
      return false
    }
    this.#dial = undefined
    const connection = this.#connectionOn(
      dial.stream,
      welcome,
      concat(dial.nonce, welcome.nonce),
      dial,
    )
    return { connection, greeting: welcome, isDialled: true }
  }

  #isAnswer({ kind, answers, from, to }: Greeting, { nonce }: Dial): boolean {
    const isOurs = kind === 'welcome' && equalBytes(answers, nonce)
    return isOurs && from === this.#parts.name && to === this.#parts.selfName
  }

  #connectionOn(stream: StreamId, greeting: Greeting, nonces: Uint8Array, dial?: Dial): Connection {
    const { clock, session, wire } = this.#parts
    const taken = session().isContinuedBy(greeting) ? (dial ?? session()).taken : 0
    const frames = new LinkFrames(wire, { nonces, dialled: dial !== undefined })
    return new Connection({ stream, frames, taken, nowMs: clock.now() })
  }

  #greeting(kind: Greeting['kind'], nonce: Uint8Array): Greeting {
    const { clock, name, remembersMs, selfName, session } = this.#parts
    const { ourId, theirId, taken, refused } = session()
    const progress = {
      session: ourId,
      of: theirId,
      taken: theirId === 0 ? remembersMs() : taken,
      refused,
      stamp: sendTimeOf(clock.now()),
    }
    return { kind, from: selfName, to: name, nonce, answers: new Uint8Array(0), ...progress }
  }

  #write(stream: StreamId, greeting: Greeting): void {
    const { transport, wire } = this.#parts
    const message = encodeMessage({ kind: 'userStream', payload: encodeGreeting(greeting) })
    transport.write(stream, packStream(message, wire, { dialled: greeting.kind === 'hello' }))
  }

  #dropDial(): void {
    if (this.#dial !== undefined) this.#parts.hangUp(this.#dial.stream)
    this.#dial = undefined
  }

  #dropOffer(): void {
    if (this.#offer !== undefined) this.#parts.hangUp(this.#offer.connection.stream)
    this.#offer = undefined
  }
}
