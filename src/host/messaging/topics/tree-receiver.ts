// Unpacks the events that carry published messages. The core passes them on in order; later ones wait
// here while the payload of a large one is fetched. Every member fetches it, since its subtree asks it.

import type { Millis, Notice } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline, NEVER } from '../../base/deadline.ts'
import type { MessageLimits } from '../../network/links/limits.ts'
import type { Links } from '../../network/links/links.ts'
import type { LargeEvents } from '../large-events/large-events.ts'
import type { MessageWarnings } from '../messages/warnings.ts'
import { decodeBatch, FORM } from './batch.ts'
import type { Gaps } from './gaps.ts'
import type { RemotePublishers } from './remote-publishers.ts'
import { MISSING_MS } from './sequencer.ts'

/** By this time, the attempt to fetch a payload has shown whether the path to its author is broken. */
const STALLED_MS = 15_000

export interface TreeReceiverParts {
  readonly clock: Clock
  readonly gaps: Gaps
  readonly limits: MessageLimits
  readonly links: Links
  readonly publishers: RemotePublishers
  readonly warnings: MessageWarnings
  readonly largeEvents: LargeEvents
  readonly onMessage: (bytes: Uint8Array, from: string, times: BatchTimes) => void
}

interface BatchTimes {
  /** When its event arrived. */
  readonly sinceMs: Millis
  readonly sentMs: Millis
}

interface PendingBatch extends BatchTimes {
  isStalled: boolean
  batch: Uint8Array | undefined
  stopWaiting: (() => void) | undefined
}

export class TreeReceiver {
  readonly #parts: TreeReceiverParts
  readonly #entriesByAuthor = new Map<string, Set<PendingBatch>>()
  readonly #deadline: Deadline
  #count = 0
  #bytes = 0

  constructor(parts: TreeReceiverParts) {
    this.#parts = parts
    this.#deadline = new Deadline(parts.clock, () => {
      for (const author of this.#entriesByAuthor.keys()) this.#release(author)
    })
  }

  receive({ author, from, payload, sentMs }: Extract<Notice, { kind: 'topic-event' }>): void {
    const { clock, largeEvents } = this.#parts
    const entry: PendingBatch = {
      sinceMs: clock.now(),
      sentMs,
      isStalled: false,
      batch: undefined,
      stopWaiting: undefined,
    }
    this.#entriesByAuthor.set(author, (this.#entriesByAuthor.get(author) ?? new Set()).add(entry))
    this.#count++
    const found = (batch: Uint8Array) => {
      entry.batch = batch
      this.#bytes += batch.length
      this.#release(author)
    }
    if (payload[0] !== FORM.fetched) return found(payload)
    const holders = [...new Set([from, author])].filter((name) => name !== '')
    entry.stopWaiting = largeEvents.await(payload.subarray(1), holders, found)
    this.#release(author)
  }

  close(): void {
    this.#deadline.stop()
  }

  #release(author: string): void {
    const { clock, limits } = this.#parts
    const entries = this.#entriesByAuthor.get(author) ?? new Set()
    for (const entry of entries) {
      const isFull = this.#count > limits.missingPayloads || this.#bytes > limits.waitingBytes
      const untilMs = entry.batch === undefined && !isFull ? entry.sinceMs + MISSING_MS : -NEVER
      if (clock.now() < untilMs) {
        this.#reportIfStalled(author, entry)
        return this.#deadline.by(untilMs)
      }
      entries.delete(entry)
      entry.stopWaiting?.()
      this.#count--
      this.#bytes -= entry.batch?.length ?? 0
      this.#unpack(author, entry)
    }
    this.#entriesByAuthor.delete(author)
  }

  /** Across a broken path, the author's reports of lost messages wait behind this batch. The gap must not wait with them. */
  #reportIfStalled(author: string, entry: PendingBatch): void {
    const { clock, gaps, links } = this.#parts
    if (entry.isStalled) return
    const stalledMs = entry.sinceMs + STALLED_MS
    if (clock.now() < stalledMs) return this.#deadline.by(stalledMs)
    entry.isStalled = true
    if (links.paths.faultOf(author) !== undefined) gaps.reportAll()
  }

  #unpack(author: string, entry: PendingBatch): void {
    const { gaps, onMessage, publishers, warnings } = this.#parts
    const batch = entry.batch && decodeBatch(entry.batch)
    if (batch === undefined) {
      warnings.warn('unfetched', { member: author })
      return gaps.reportAll(entry.sinceMs)
    }
    publishers.batchArrived(author, batch, entry.sentMs)
    for (const message of batch.messages) onMessage(message, author, entry)
  }
}
