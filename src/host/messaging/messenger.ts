// Connects links with channels and requests: each received message goes where its envelope says.
// The end of a session clears all state about its member here.

import { HearsayError, type MemberView, type Millis, type StateReads } from '../../core/index.ts'
import type { NodeMessages, QueryOptions } from '../api/messages-api.ts'
import type { Logger } from '../api/node-api.ts'
import type { Unfinished, Waiting } from '../api/waiting-api.ts'
import { checkFilter, checkWaiting } from '../base/arguments.ts'
import { type BindContext, Listeners } from '../base/async/listeners.ts'
import { isTimeout } from '../base/async/waiting.ts'
import type { Clock } from '../base/clock.ts'
import { Emitter } from '../base/emitter.ts'
import { namedError } from '../base/named-error.ts'
import type { MemberChange, Part } from '../base/part.ts'
import { SlowMembers } from '../members/slow-members.ts'
import type { NodeLimits } from '../network/links/limits.ts'
import type { Burst, LinkUser } from '../network/links/link-parts.ts'
import type { Links } from '../network/links/links.ts'
import type { Parcel } from '../network/links/parcel.ts'
import type { SessionEnd } from '../network/links/session.ts'
import type { Verdict } from '../network/links/verdict.ts'
import { Activity, REPORT_REQUEST } from '../reports/activity/activity.ts'
import type { Faults } from '../reports/faults/faults.ts'
import { Channels } from './channels/channels.ts'
import { OwnDeliveries } from './channels/own-deliveries.ts'
import { LargeEvents } from './large-events/large-events.ts'
import { LargeMessages } from './large-events/large-messages.ts'
import { EarlierWrites } from './messages/earlier-writes.ts'
import { EarlyMessages } from './messages/early-messages.ts'
import { decodeEnvelope, encodeEnvelope, KIND } from './messages/envelope.ts'
import { decodeHeaders, withoutHeaders } from './messages/headers.ts'
import type { JoinGate } from './messages/join-gate.ts'
import { ReceivedMessage } from './messages/message.ts'
import { Sender } from './messages/sender.ts'
import { MessageWarnings } from './messages/warnings.ts'
import { bytesOf } from './requests/open-request.ts'
import { type Reply, RunningQuery } from './requests/query.ts'
import {
  PING_AWAITED_MS,
  type Question,
  type RequestOptions,
  Requests,
} from './requests/requests.ts'
import { Topics, type TopicsHost } from './topics/topics.ts'

export interface MessengerParts extends Omit<TopicsHost, 'largeEvents'> {
  readonly selfName: string
  readonly clock: Clock
  readonly logger: Logger
  readonly faults: Faults
  readonly links: Links
  readonly gate: JoinGate
  /** Whether the application gets its node only when the gate opens. */
  readonly waitUntilReady?: boolean | undefined
  readonly reads: StateReads
  readonly limits: NodeLimits
  readonly members: () => readonly MemberView[]
  readonly announceOffers: (filter: string) => void
  readonly onRaw: (payload: Uint8Array, from: string) => void
  /** Logs the error of a listener or handler. */
  readonly onError: (error: unknown, subject: string) => void
  readonly bindContext?: BindContext | undefined
}

export class Messenger implements NodeMessages, LinkUser, Part {
  readonly channel: NodeMessages['channel']
  readonly topic: NodeMessages['topic']
  readonly topics: Topics
  readonly largeEvents: LargeEvents
  /** This node may have missed messages of these topics. */
  readonly gap = new Emitter<[topics: readonly string[]]>()
  /** The member has dropped its session with this node, and with it the messages that it still had to send. */
  readonly sessionLost = new Emitter<[name: string]>()
  readonly activity: Activity
  readonly slowMembers: SlowMembers
  readonly sender: Sender
  readonly writes: EarlierWrites
  readonly early: EarlyMessages
  readonly requests: Requests
  readonly request: NodeMessages['request']
  readonly onRequest: NodeMessages['onRequest']
  readonly query: NodeMessages['query']
  readonly warnings: MessageWarnings
  readonly #parts: MessengerParts
  readonly #channels: Channels
  readonly #large: LargeMessages
  readonly #ownRaw: OwnDeliveries
  readonly #topicChannels: Channels

  constructor(parts: MessengerParts) {
    this.#parts = parts
    const warnings = new MessageWarnings(parts)
    this.warnings = warnings
    const started = parts.waitUntilReady ? parts.gate.opened : undefined
    this.early = new EarlyMessages(parts.clock, started)
    this.writes = new EarlierWrites(parts)
    this.sender = new Sender({ ...parts, deliver: this.deliver })
    const sender = this.sender
    const listeners = new Listeners(parts)
    this.#ownRaw = new OwnDeliveries(listeners)
    const activity = new Activity(parts, () => this.#topicChannels.names())
    this.activity = activity
    const requests = new Requests({ ...parts, activity, sender, warnings, writes: this.writes })
    requests.onRequest(REPORT_REQUEST, ({ text }) => activity.report(text))
    this.requests = requests
    const fetching = { ...parts, requests, others: () => sender.others() }
    const large = new LargeMessages(fetching)
    this.#large = large
    const largeEvents = new LargeEvents(fetching)
    this.largeEvents = largeEvents
    const shared = { ...parts, activity, large, listeners, requests, sender, warnings }
    this.#channels = new Channels({ ...shared, kind: KIND.channel })
    this.#topicChannels = new Channels({ ...shared, kind: KIND.topic })
    this.topics = new Topics({
      ...shared,
      channels: this.#topicChannels,
      largeEvents,
      onGap: this.gap.emit,
    })
    // The types of values exist only for the application's compiler.
    this.topic = this.topics.topic as NodeMessages['topic']
    this.channel = this.#channels.channel as NodeMessages['channel']
    this.request = this.requests.request as NodeMessages['request']
    this.onRequest = this.requests.onRequest as NodeMessages['onRequest']
    this.query = this.#query as NodeMessages['query']
    const { request, onRequest } = this
    this.slowMembers = new SlowMembers({ ...parts, request, onRequest })
    activity.slowMembers = () => this.slowMembers.list()
  }

  /** Passes a received message on. */
  readonly deliver = (bytes: Uint8Array, from: string): Verdict => {
    const published = this.topics.receive(bytes, from)
    if (published !== undefined) return published
    const headers = decodeHeaders(bytes)
    const envelope = decodeEnvelope(withoutHeaders(bytes))
    if (headers === undefined || envelope === undefined) return false
    const message = new ReceivedMessage(from, envelope.payload, headers)
    switch (envelope.kind) {
      case KIND.raw:
        return this.#deliverRaw(envelope.payload.slice(), from)
      case KIND.marks:
        return true
      case KIND.channel:
        return this.#channels.deliver(envelope.name, message)
      case KIND.topic:
        return this.topics.deliver(envelope.name, message)
      case KIND.subscriptions:
        return this.topics.peers.receive(envelope.payload, from)
      case KIND.prefetched: {
        const whole = this.#large.restore(envelope, from)
        return whole !== undefined && this.deliver(whole, from)
      }
      default:
        return this.requests.receive(envelope, message)
    }
  }

  /** A node's own message must not arrive before the call that sends it has returned. */
  #deliverRaw(payload: Uint8Array, from: string): true {
    const { onRaw, selfName } = this.#parts
    if (from === selfName) this.#ownRaw.add(() => onRaw(payload, from))
    else onRaw(payload, from)
    return true
  }

  burstIn(bytes: Uint8Array, from: string): Burst | undefined {
    return this.topics.burstIn(bytes, from)
  }

  isUrgent(bytes: Uint8Array, from: string): boolean {
    return this.requests.isUrgent(bytes, from)
  }

  markMessage(): Parcel | undefined {
    return this.writes.markMessage()
  }

  waitBefore(bytes: Uint8Array): Promise<unknown> | undefined {
    return this.early.waitBefore(bytes)
  }

  waitAfter(bytes: Uint8Array, from: string): Promise<unknown> | undefined {
    return bytes[0] === KIND.marks ? this.writes.after(from, bytes.subarray(1)) : undefined
  }

  /** Sends bytes for `onMessage`. */
  sendRaw(to: string, payload: Uint8Array): Promise<void> {
    return this.sender.send(to, encodeEnvelope({ kind: KIND.raw, payload }))
  }

  readonly #query = (
    name: string,
    payload?: unknown,
    options: QueryOptions & RequestOptions = {},
  ) => {
    const { tags, ...waiting } = options
    checkWaiting(waiting)
    const filter = tags === undefined ? {} : { tags }
    checkFilter(filter)
    const question = this.requests.question(name, payload, options)
    const askAll = async (rest: Waiting) =>
      this.sender.members(filter).map((to) => this.#ask(to, question, rest))
    const asking = this.#parts.gate.pass(bytesOf(question), waiting, askAll).catch((error) => {
      throw namedError(error, 'query', question.name, waiting)
    })
    return new RunningQuery(asking, waiting.signal)
  }

  async #ask(to: string, question: Question, waiting: Waiting): Promise<Reply> {
    try {
      return { message: await this.requests.put(to, question, waiting) }
    } catch (error) {
      if (waiting.signal?.aborted === true) throw error
      return isTimeout(error) ? { missing: to } : { refusal: { name: to, error: error as Error } }
    }
  }

  memberChanged({ change, member: { name } }: Pick<MemberChange, 'change' | 'member'>): void {
    this.activity.memberChanged(name, change)
    this.sender.membersChanged()
    this.requests.memberChanged(name)
    this.#parts.links.memberChanged(name, change)
    this.topics.memberChanged(name, change)
  }

  sessionEnded(end: SessionEnd): void {
    this.activity.sessionEnded(end)
    this.writes.sessionEnded(end.name)
    this.requests.sessionEnded(end)
    this.sender.backlogs.sessionEnded(end)
    this.topics.sessionEnded(end)
    if (end.reason === 'restarted') this.sessionLost.emit(end.name)
  }

  pathChanged(name: string): void {
    this.requests.memberChanged(name)
    this.topics.pathChanged(name)
  }

  waitedFor(name: string): void {
    this.slowMembers.waited(name)
  }

  pingAfterMs(name: string): Millis {
    return this.requests.awaits(name) ? PING_AWAITED_MS : this.topics.peers.pingAfterMs(name)
  }

  counters(): Readonly<Record<string, number>> {
    return { ...this.#parts.links.counters(), ...this.activity.counters() }
  }

  drain(): Omit<Unfinished, 'events'> {
    const { gate, links } = this.#parts
    const messages = gate.waiting.messages + this.topics.waitingCount + links.waiting
    return { handlers: this.requests.working, requests: this.requests.open, messages }
  }

  /** The part of `drain` that the application has begun. Urgent messages are hearsay's own. */
  unfinished(): Omit<Unfinished, 'events'> {
    const { gate, links } = this.#parts
    const queued = links.queues().reduce((sum, { to }) => sum + links.waitingFor(to).messages, 0)
    const messages = gate.waiting.messages + this.topics.waitingCount + queued
    return { ...this.requests.unfinished(), messages }
  }

  /** Stops publishing, and resolves when the subscribers know that. */
  finish(): Promise<unknown> {
    return this.topics.finish(new HearsayError('HEARSAY_LEFT', 'this node is leaving the cluster'))
  }

  close(error: Error): void {
    const { gate, links } = this.#parts
    this.topics.close(error)
    gate.close(error)
    this.requests.close(error)
    links.close(error)
    this.#large.close()
    this.writes.close()
  }
}
