// Begins and ends the subscriptions of this node: listeners, and streams for loops.

import { HearsayError } from '../../core/index.ts'
import type { SubscribeOptions } from '../api/messages-api.ts'
import { waitAtMost } from '../async/waiting.ts'
import { show } from '../base/arguments.ts'
import { type Budget, COST_BYTES } from '../base/budget.ts'
import type { Clock } from '../base/clock.ts'
import { type MessageLimits, tableBudget, whyFull } from '../links/limits.ts'
import type { Channels, Hear, Opened } from '../messages/channels.ts'
import type { JoinGate } from '../messages/join-gate.ts'
import { MessageStream, UnreadMessages } from '../messages/message-stream.ts'
import type { Sender } from '../messages/sender.ts'
import type { MessageWarnings } from '../messages/warnings.ts'
import type { Gaps } from './gaps.ts'
import type { Peers } from './peers.ts'
import type { Roles } from './roles.ts'
import type { Sources } from './sources.ts'
import type { TopicHints } from './topic-hints.ts'

/** How long `subscribe` waits for a publisher. Messages that it misses afterwards cause a `gap` event. */
const SUBSCRIBE_MS = 500

export interface OpenedTopic extends Opened {
  readonly hasReceipts: boolean
}

export interface SubscriptionsParts {
  readonly channels: Channels
  readonly clock: Clock
  readonly gaps: Gaps
  readonly gate: JoinGate
  readonly hints: TopicHints
  readonly limits: MessageLimits
  readonly peers: Peers
  readonly roles: Roles
  readonly sender: Sender
  readonly sources: Sources
  readonly warnings: MessageWarnings
  readonly isClusterSmall: () => boolean
}

export class Subscriptions {
  readonly #parts: SubscriptionsParts
  readonly #streams = new Set<MessageStream>()
  readonly #budget: Budget
  readonly #unread: UnreadMessages
  #closed: Error | undefined

  constructor(parts: SubscriptionsParts) {
    this.#parts = parts
    this.#budget = tableBudget(parts.limits)
    this.#unread = new UnreadMessages(parts.limits)
  }

  async stream(opened: OpenedTopic, options: SubscribeOptions): Promise<MessageStream> {
    const { clock, gaps, limits, warnings } = this.#parts
    let hasDropped = false
    const onDrop = () => {
      hasDropped = true
      gaps.report([opened.name])
      warnings.warn('overflow', { topic: opened.name })
    }
    const stream = new MessageStream(options, { clock, limits, onDrop, unread: this.#unread })
    const stop = await this.listen(opened, stream.push, COST_BYTES.loop).catch((error) => {
      stream.end()
      throw error
    })
    // Gaps count only from here on.
    if (hasDropped) gaps.report([opened.name])
    this.#streams.add(stream)
    stream.onEnd(() => {
      this.#streams.delete(stream)
      if (this.#closed === undefined) stop()
    })
    if (this.#closed !== undefined) stream.end()
    return stream
  }

  async listen(opened: OpenedTopic, listener: Hear, moreBytes = 0): Promise<() => void> {
    if (this.#closed !== undefined) throw this.#closed
    const topic = opened.name
    const { channels, gaps, hints, limits, peers, sender, sources } = this.#parts
    const isFirst = !channels.hasListener(topic)
    const isAtLimit = isFirst && channels.size >= limits.topics
    if (isAtLimit || this.#budget.isFull) {
      const text = `subscribe ${show(topic)}: this node subscribes to ${channels.size} topics, ${whyFull(isAtLimit)}; end unused subscriptions first`
      throw new HearsayError('HEARSAY_NO_ROOM', text)
    }
    const stop = channels.listen(opened, listener)
    const costBytes = COST_BYTES.subscription + topic.length + moreBytes
    this.#budget.add(costBytes)
    if (isFirst) peers.toggle(topic, true)
    if (!gaps.covers(topic) || (opened.hasReceipts && !hints.has(topic))) {
      sender.calls.add(COST_BYTES.call)
      await this.#announced(opened)
      sender.calls.remove(COST_BYTES.call)
    }
    gaps.promise(opened)
    let hasEnded = false
    return () => {
      if (hasEnded) return
      hasEnded = true
      this.#budget.remove(costBytes)
      stop()
      if (channels.hasListener(topic) || !gaps.withdraw(topic)) return
      peers.toggle(topic, false)
      hints.remove(topic)
      sources.drop(topic)
    }
  }

  /** Ends the loops. */
  close(error: Error): void {
    this.#closed = error
    for (const stream of this.#streams) stream.end()
  }

  /** Waits until the publishers have our subscriptions, except for those that are slow, and later ones can find them. */
  async #announced({ hasReceipts, name }: OpenedTopic): Promise<void> {
    const { clock, gate, hints, isClusterSmall, peers, roles } = this.#parts
    if (!gate.isOpen) await gate.opened
    // The mark costs every member a rumor, and matters only for receipts.
    const isHinted = hasReceipts || isClusterSmall()
    if (isHinted) roles.take('subscribes')
    const hinted = isHinted ? hints.add(name) : undefined
    const prompt = peers.listening().filter(({ silentMs }) => silentMs < SUBSCRIBE_MS)
    if (prompt.length === 0) return void (await hinted)
    const confirmed = Promise.all([hinted, ...prompt.map(({ updated }) => updated)])
    await waitAtMost(clock, { timeoutMs: SUBSCRIBE_MS }, confirmed)
  }
}
