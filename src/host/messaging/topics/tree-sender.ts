// Sends published messages as events, which follow the tree and are repaired by digests. The messages of
// one event loop iteration share an event. If they fit no packet, members relay them as a large payload.
//
// A message is queued, joins a batch, and is sent with it. Invariant: one batch is under way at a
// time. A large batch may wait for room in the store, and a later small one would otherwise overtake
// it. After `finish`, the last batch carries a flag, so that subscribers can tell the end from a loss.

import { concat, TOPIC_EVENT } from '../../../core/index.ts'
import { type Commands, errorFor } from '../../base/async/commands.ts'
import { ENDED } from '../../base/async/on-abort.ts'
import { pause } from '../../base/async/waiting.ts'
import { COST_BYTES } from '../../base/budget.ts'
import type { Clock } from '../../base/clock.ts'
import { failureText } from '../../base/failure.ts'
import { codeOf } from '../../base/thrown.ts'
import { type MessageLimits, QueueSize } from '../../network/links/limits.ts'
import type { Links } from '../../network/links/links.ts'
import { type Parcel, sizeOf } from '../../network/links/parcel.ts'
import type { LargeEvents } from '../large-events/large-events.ts'
import type { MessageWarnings } from '../messages/warnings.ts'
import { countWithin, encodeBatch, FORM } from './batch.ts'
import type { PublishLog } from './publish-log.ts'

/** A batch takes further messages up to this size. */
const BATCH_BYTES = 1_048_576
/** A larger batch fits no packet. */
const INLINE_BYTES_MAX = 1200
/** Beside a broken path, small messages go in packets until so much waits. The member may have no TCP at all. */
const IN_PACKETS_BYTES_MAX = 262_144
/** A batch of this size fits a packet of the default size, also with long names and encryption. */
const PACKET_BYTES = 900
/** The pause after a large batch, which costs each member a request, and while the core has no room. */
const PAUSE_MS = 5

export interface TreeSenderParts {
  /** False beside Serf agents, and without digests. */
  readonly hasTree: boolean
  readonly clock: Clock
  readonly commands: Commands
  readonly limits: MessageLimits
  readonly links: Links
  readonly log: PublishLog
  readonly warnings: MessageWarnings
  readonly largeEvents: LargeEvents
  /** The wait for the subscriptions that are under way. */
  readonly headStart: () => Promise<unknown> | undefined
}

export class TreeSender {
  /** The caller of `send` counts its message here first. */
  readonly waiting: QueueSize
  isFinished = false
  readonly #parts: TreeSenderParts
  readonly #queue: Parcel[] = []
  readonly #headStarts = new WeakMap<Parcel, Promise<unknown>>()
  readonly #closed = new AbortController()
  #sending: Promise<void> | undefined
  #owesLast = false
  /** The queue has messages of the detour. A rejecting firewall causes those before any path counts as broken. */
  #hasDetour = false

  constructor(parts: TreeSenderParts) {
    this.#parts = parts
    this.waiting = new QueueSize(parts.limits, 'the tree', COST_BYTES.relayedMessage)
  }

  get exists(): boolean {
    return this.#parts.hasTree
  }

  get isOpen(): boolean {
    return this.exists && !this.isFinished
  }

  /** Counts a message of the detour and sends it; false if there is no room. */
  offer(message: Parcel): boolean {
    if (this.waiting.add(sizeOf(message)) !== undefined) return false
    this.#hasDetour = true
    this.send(message)
    return true
  }

  send(message: Parcel): void {
    const headStart = this.#parts.headStart()
    if (headStart !== undefined) this.#headStarts.set(message, headStart)
    this.#queue.push(message)
    this.#owesLast = true
    this.#sending ??= this.#sendAll()
  }

  /** Announces the last batch. Undefined if there was none. */
  finish(): Promise<void> | undefined {
    this.isFinished = true
    if (this.#owesLast) this.#sending ??= this.#sendAll()
    return this.#sending
  }

  close(): void {
    this.#closed.abort(ENDED)
  }

  async #sendAll(): Promise<void> {
    const { clock, log, warnings } = this.#parts
    await new Promise<void>((resolve) => clock.soon(resolve))
    while (this.#queue.length > 0 || (this.isFinished && this.#owesLast)) {
      const messages = this.#takeBatch()
      const isLast = this.isFinished && this.#queue.length === 0
      if (isLast) this.#owesLast = false
      const newest = messages.at(-1)
      if (newest && this.#headStarts.has(newest)) await this.#headStarts.get(newest)
      try {
        await this.#sendBatch(encodeBatch({ run: log.run, isLast, messages }))
      } catch (error) {
        if (this.#closed.signal.aborted) return
        warnings.warn('unsent', { problem: failureText(error) })
      }
      for (const message of messages) this.waiting.remove(sizeOf(message))
    }
    this.#sending = undefined
    this.#hasDetour = false
  }

  #takeBatch(): readonly Parcel[] {
    const { limits, links } = this.#parts
    const mayLackTcp = this.#hasDetour || links.paths.broken().length > 0
    const prefersPackets = mayLackTcp && this.waiting.bytes <= IN_PACKETS_BYTES_MAX
    const count = countWithin(this.#queue, Math.min(BATCH_BYTES, limits.payloadBytes / 4)) || 1
    if (!prefersPackets) return this.#queue.splice(0, count)
    // A small message must not share the fate of large ones before it.
    const small = this.#queue.findIndex((message) => countWithin([message], PACKET_BYTES) > 0)
    if (small === 0) return this.#queue.splice(0, countWithin(this.#queue, PACKET_BYTES))
    return this.#queue.splice(0, small < 0 ? count : Math.min(small, count))
  }

  async #sendBatch(batch: Uint8Array): Promise<void> {
    if (batch.length <= INLINE_BYTES_MAX && (await this.#broadcast(batch)) === undefined) return
    const id = await this.#store(batch)
    const refusal = await this.#broadcast(concat(Uint8Array.of(FORM.fetched), id))
    if (refusal !== undefined) throw refusal
    await this.#pause()
  }

  async #store(payload: Uint8Array): Promise<Uint8Array> {
    for (;;) {
      try {
        return await this.#parts.largeEvents.announce({ name: '', payload })
      } catch (error) {
        if (codeOf(error) !== 'HEARSAY_QUEUE_FULL') throw error
        await this.#pause()
      }
    }
  }

  /** Resolves with the error if the payload fits no packet. */
  async #broadcast(payload: Uint8Array): Promise<Error | undefined> {
    const command = { kind: 'broadcast', name: TOPIC_EVENT, payload, coalesce: false } as const
    for (;;) {
      const outcome = await this.#parts.commands.outcome(command)
      if (outcome.kind === 'event') return undefined
      if (outcome.kind !== 'full') return errorFor(outcome, command)
      await this.#pause()
    }
  }

  #pause(): Promise<unknown> {
    return pause(this.#parts.clock, PAUSE_MS, this.#closed.signal)
  }
}
