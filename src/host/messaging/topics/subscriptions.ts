// Begins and ends the subscriptions of this node: listeners, and streams for loops.

import { HearsayError } from '../../../core/index.ts'
import type { SubscribeOptions } from '../../api/messages-api.ts'
import { checkFunction, checkWaiting, show } from '../../base/arguments.ts'
import { onAbort } from '../../base/async/on-abort.ts'
import { waitAtMost } from '../../base/async/waiting.ts'
import { type Budget, COST_BYTES } from '../../base/budget.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline, NEVER } from '../../base/deadline.ts'
import { namedError } from '../../base/named-error.ts'
import { checkNames } from '../../base/option-names.ts'
import { type NodeLimits, tableBudget, whyFull } from '../../network/links/limits.ts'
import type { Channels, Hear, Opened } from '../channels/channels.ts'
import type { JoinGate } from '../messages/join-gate.ts'
import type { Sender } from '../messages/sender.ts'
import type { MessageWarnings } from '../messages/warnings.ts'
import type { Gaps } from './gaps.ts'
import { MessageStream, UnreadMessages } from './message-stream.ts'
import type { Peers } from './peers.ts'
import type { RemotePublishers } from './remote-publishers.ts'
import type { TopicHints } from './topic-hints.ts'

/** How long `subscribe` waits for a publisher. Messages that it misses afterwards cause a `gap` event. */
const SUBSCRIBE_MS = 500
/** A publisher that is silent for so long may be cut off. Gossip can still tell it before `subscribe` resolves. */
const NUDGE_AFTER_MS = SUBSCRIBE_MS / 2
/** Each nudge is a rumor, and a busy publisher is silent often. */
const NUDGE_EVERY_MS = 10_000
/** A relayed message waits at most so long for earlier subscriptions, so a slow publisher costs others little. */
const HEAD_START_MS = 100

export interface SubscriptionsParts {
  readonly channels: Channels
  readonly clock: Clock
  readonly gaps: Gaps
  readonly gate: JoinGate
  readonly hints: TopicHints
  readonly limits: NodeLimits
  readonly peers: Peers
  readonly sender: Sender
  readonly publishers: RemotePublishers
  readonly warnings: MessageWarnings
  readonly isClusterSmall: () => boolean
}

export class Subscriptions {
  readonly #parts: SubscriptionsParts
  readonly #streams = new Set<MessageStream>()
  readonly #budget: Budget
  readonly #unread: UnreadMessages
  readonly #deadline: Deadline
  #nudgedMs = -NEVER
  #announcingCount = 0
  /** A topic was added since `#headStart` began. */
  #hasNewTopic = false
  #headStart: Promise<unknown> | undefined
  #closed: Error | undefined

  constructor(parts: SubscriptionsParts) {
    this.#parts = parts
    this.#budget = tableBudget(parts.limits)
    this.#unread = new UnreadMessages(parts.limits)
    this.#deadline = new Deadline(parts.clock, () => this.#nudgeIfStuck())
  }

  async stream(opened: Opened, options: SubscribeOptions): Promise<MessageStream> {
    const { clock, gaps, limits, warnings } = this.#parts
    let hasDropped = false
    const onDrop = () => {
      hasDropped = true
      gaps.report([opened.name])
      warnings.warn('overflow', { topic: opened.name })
    }
    const onEachDrop = () => limits.faults?.count('reader', `topic ${opened.name}`)
    const unread = this.#unread
    const stream = new MessageStream(options, { clock, limits, onDrop, onEachDrop, unread })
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

  async listen(opened: Opened, listener: Hear, moreBytes = 0): Promise<() => void> {
    if (this.#closed !== undefined) throw namedError(this.#closed, 'subscribe', opened.name)
    const topic = opened.name
    const { channels, gaps, hints, limits, peers, sender, publishers } = this.#parts
    const isFirst = !channels.hasListener(topic)
    const isAtLimit = isFirst && channels.size >= limits.topics
    if (isAtLimit || this.#budget.isFull) {
      const text = `subscribe ${show(topic)}: this node subscribes to ${channels.size} topics, ${whyFull(isAtLimit)}; end unused subscriptions first`
      limits.faults?.count('limit', 'subscriptions')
      throw new HearsayError('HEARSAY_NO_ROOM', text)
    }
    const stop = channels.listen(opened, listener)
    const costBytes = COST_BYTES.subscription + topic.length + moreBytes
    this.#budget.add(costBytes)
    if (isFirst) peers.toggle(topic, true)
    if (!gaps.covers(topic) || (opened.hasReceipts && !hints.has(topic))) {
      sender.calls.add(COST_BYTES.call)
      this.#hasNewTopic ||= isFirst
      this.#announcingCount++
      await this.#announced(opened)
      if (--this.#announcingCount === 0) this.#hasNewTopic = false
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
      publishers.drop(topic)
    }
  }

  /** The same, until the signal aborts. */
  async listenUntil(
    opened: Opened,
    listener: Hear,
    options: Pick<SubscribeOptions, 'signal'>,
  ): Promise<() => void> {
    const { signal } = options
    checkFunction('listener', listener)
    checkWaiting({ signal })
    checkNames('subscribe with a listener', options)
    if (signal === undefined) return await this.listen(opened, listener)
    if (signal.aborted) return () => {}
    const stop = await this.listen(opened, (message) => signal.aborted || listener(message))
    const cancel = onAbort(signal, stop)
    const end = () => {
      cancel()
      stop()
    }
    if (signal.aborted) end()
    return end
  }

  /**
   * A message that members relay could overtake subscriptions on their links, so it waits for this first.
   * The promises resolve in the order of the calls. Undefined if no subscription is under way.
   */
  headStart(): Promise<unknown> | undefined {
    if (!this.#hasNewTopic) return this.#headStart
    this.#hasNewTopic = false
    const { clock, peers } = this.#parts
    const prompt = peers.listReceivers().filter(({ silentMs }) => silentMs < HEAD_START_MS)
    if (prompt.length === 0) return this.#headStart
    const confirmed = Promise.all(prompt.map(({ updated }) => updated))
    const waited = waitAtMost(clock, { timeoutMs: HEAD_START_MS }, confirmed)
    const headStart = this.#headStart?.then(() => waited) ?? waited
    this.#headStart = headStart
    void headStart.then(() => {
      if (this.#headStart === headStart) this.#headStart = undefined
    })
    return headStart
  }

  /** Ends the loops. */
  close(error: Error): void {
    this.#closed = error
    this.#deadline.stop()
    for (const stream of this.#streams) stream.end()
  }

  /** Waits until the publishers have our subscriptions, except for those that are slow, and later ones can find them. */
  async #announced({ hasReceipts, name }: Opened): Promise<void> {
    const { clock, gate, hints, isClusterSmall, peers } = this.#parts
    if (!gate.isOpen) await gate.opened
    // A hint costs every member a rumor, and matters mainly for receipts.
    const hinted = hasReceipts || isClusterSmall() ? hints.add(name) : undefined
    const receivers = peers.listReceivers()
    const prompt = receivers.filter(({ silentMs }) => silentMs < SUBSCRIBE_MS)
    if (prompt.length < receivers.length) this.#deadline.by(clock.now())
    else if (prompt.length > 0) this.#deadline.by(clock.now() + NUDGE_AFTER_MS)
    if (prompt.length === 0) return void (await hinted)
    const confirmed = Promise.all([hinted, ...prompt.map(({ updated }) => updated)])
    await waitAtMost(clock, { timeoutMs: SUBSCRIBE_MS }, confirmed)
  }

  /** A publisher that has nothing to send to this node would never notice a cut. */
  #nudgeIfStuck(): void {
    const { clock, hints, peers } = this.#parts
    const nowMs = clock.now()
    let dueMs = NEVER
    for (const { getsOurList, updated, silentMs } of peers.all)
      if (getsOurList && updated) dueMs = Math.min(dueMs, nowMs - silentMs + NUDGE_AFTER_MS)
    dueMs = Math.max(dueMs, this.#nudgedMs + NUDGE_EVERY_MS)
    if (dueMs >= nowMs + 1) return this.#deadline.by(dueMs)
    this.#nudgedMs = nowMs
    hints.nudge()
  }
}
