// Delivers the messages that arrive on a link: the first of each read at once, the rest of a burst over
// several event loop iterations. A message gets its receipt only when it is delivered, so a slow
// listener slows its sender down, and the sender's limits bound this queue.
//
// An urgent message is always delivered at once. It keeps its number and its place in the queue, and the
// session keeps its verdict until then, so a new stream does not deliver it again.
//
// The messages of a burst enter the queue one by one, so a slow listener cannot block the event loop for all of them.
//
// Behind the write marks of the sender, the queue pauses until those writes are here, and during the start until
// the application has its node. Urgent messages go on.

import { BATCH_CALLS, PacedQueue, type PaceListener } from '../../base/async/paced-queue.ts'
import { noteReading } from '../../base/async/slice.ts'
import type { Connection } from './connection.ts'
import type { Burst, LinkParts } from './link-parts.ts'
import type { Outgoing } from './outgoing.ts'
import type { Session } from './session.ts'
import { refusalOf, type Verdict } from './verdict.ts'

export interface InboxParts
  extends Required<PaceListener>,
    Pick<LinkParts, 'clock' | 'deliver' | 'user'> {
  readonly from: string
  readonly onRefusal: (refusal: number) => void
}

/** For how long one read may deliver at once. */
const DIRECT_MS = 5
/** More than a sender may have under way. Beyond that its stream ends, and it sends the rest again. */
const WAITING_MAX = 250_000
const WAITING_BYTES_MAX = 64 * 1_048_576

const isPing = (message: Uint8Array) => message.length === 0

export class Inbox {
  readonly #parts: InboxParts
  readonly #waiting: PacedQueue
  #waitingBytes = 0
  #pause: Promise<unknown> | undefined

  constructor(parts: InboxParts) {
    this.#parts = parts
    this.#waiting = new PacedQueue(parts.clock, parts)
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0 && this.#pause === undefined
  }

  /** Ends the pause. A later session must not wait for the writes of an earlier one. */
  resume(): void {
    if (this.#pause === undefined) return
    this.#pause = undefined
    this.#waiting.resume()
  }

  #pauseFor(wait: Promise<unknown>): void {
    this.#pause = wait
    this.#waiting.pause()
    void wait.then(() => this.#pause === wait && this.resume())
  }

  /** Reads what a connection has just received. False if its stream must end. */
  read(connection: Connection, queue: Outgoing, session: Session): boolean {
    if (this.#waiting.size > WAITING_MAX || this.#waitingBytes > WAITING_BYTES_MAX) return false
    const { from, user } = this.#parts
    let count = 0
    const hasTime = () => this.#parts.clock.now() - connection.heardMs < DIRECT_MS
    const startMs = this.#parts.clock.now()
    const isSound = connection.read(queue, (bytes, isLent) => {
      const wait = user.waitBefore(bytes)
      if (wait !== undefined) this.#pauseFor(Promise.all([this.#pause, wait]))
      const burst = user.burstIn(bytes, from)
      // A burst copies each of its payloads.
      const message = isLent && burst === undefined ? new Uint8Array(bytes) : bytes
      if (burst !== undefined) this.#addBurst(burst, connection.lastNumber, session)
      const isDirect = this.isEmpty && (++count === 1 || (count <= BATCH_CALLS && hasTime()))
      if (isDirect) return this.#take(message, connection, session)
      if (isPing(message) || user.isUrgent(message, from))
        this.#takeEarly(message, connection, session)
      this.#waitingBytes += message.length
      this.#waiting.add(() => {
        this.#waitingBytes -= message.length
        this.#take(message, connection, session)
      })
    })
    if (this.#waiting.size > BATCH_CALLS) noteReading(this.#parts.clock.now() - startMs)
    return isSound
  }

  /** The burst itself follows its messages, and gets their receipt. */
  #addBurst(burst: Burst, number: number, session: Session): void {
    const deliverNext = () => {
      if (number > session.taken && session.end === undefined) burst.deliverNext()
    }
    this.#waiting.add(deliverNext, burst.count)
  }

  #deliver(message: Uint8Array): Verdict {
    return isPing(message) || this.#parts.deliver(message, this.#parts.from)
  }

  #takeEarly(message: Uint8Array, connection: Connection, session: Session): void {
    const number = connection.lastNumber
    if (number <= session.taken || session.end !== undefined) return
    const verdict = session.takenEarly.get(number) ?? this.#deliver(message)
    session.takenEarly.set(number, verdict)
    connection.noteTakenEarly(verdict)
  }

  #take(message: Uint8Array, connection: Connection, session: Session): void {
    const number = connection.noteTaken(message)
    // A message from before the stream was lost may come again.
    if (number <= session.taken || session.end !== undefined) return
    session.taken = number
    const early = session.takenEarly.size > 0 ? session.takenEarly.get(number) : undefined
    if (early !== undefined) session.takenEarly.delete(number)
    const verdict = early ?? this.#deliver(message)
    const wait = this.#parts.user.waitAfter(message, this.#parts.from)
    if (wait !== undefined) this.#pauseFor(wait)
    if (verdict === true) return
    const refusal = refusalOf(number, verdict)
    session.noteRefused(refusal)
    this.#parts.onRefusal(refusal)
  }
}
