// The channels of a node: messages under a name, to one member or to all. Topics use channels of
// their own.

import type {
  Channel,
  Delivery,
  MessageOptions,
  MessageType,
  TypedMessage,
} from '../../api/messages-api.ts'
import type { Payload } from '../../api/state-api.ts'
import { checkFunction, checkName, checkWaiting } from '../../base/arguments.ts'
import type { Listeners } from '../../base/async/listeners.ts'
import { namedError } from '../../base/named-error.ts'
import { checkNames } from '../../base/option-names.ts'
import { payloadView } from '../../base/payload.ts'
import { isUnsupported, reasonOf } from '../../network/links/errors.ts'
import { type Parcel, sizeOf } from '../../network/links/parcel.ts'
import type { Verdict } from '../../network/links/verdict.ts'
import type { Activity } from '../../reports/activity/activity.ts'
import type { Outbound } from '../messages/backlogs.ts'
import { wireName } from '../messages/checks.ts'
import { deliver, withNamedErrors } from '../messages/delivery.ts'
import { borrowText, KIND } from '../messages/envelope.ts'
import { encodeHeaders, encodeMessage } from '../messages/headers.ts'
import type { JoinGate } from '../messages/join-gate.ts'
import type { ReceivedMessage } from '../messages/message.ts'
import type { Sender } from '../messages/sender.ts'
import type { MessageWarnings } from '../messages/warnings.ts'
import { checkType, type Format, formatOf } from '../schemas/format.ts'
import { OwnDeliveries } from './own-deliveries.ts'

export type Hear = (message: TypedMessage<unknown>) => void

/** A channel or topic as the application has opened it. One name can be open with several types. */
export interface Opened {
  /** The name on the wire. */
  readonly name: string
  /** The name that the application gave. */
  readonly given: string
  readonly hasReceipts: boolean
  readonly format: Format | undefined
}

interface Hearer {
  /** Counts the listeners in the order in which they were added. */
  readonly number: number
  readonly hear: Hear
  readonly format: Format | undefined
}

/** The reasons of a failure because the receiver or this node has ended. */
const OF_DEPLOYMENTS: readonly unknown[] = [
  'gone',
  'restarted',
  'HEARSAY_NO_SUCH_MEMBER',
  'HEARSAY_LEFT',
  'HEARSAY_CLOSED',
]

type ChannelKind = typeof KIND.channel | typeof KIND.topic

export interface ChannelsParts {
  readonly activity: Activity
  readonly sender: Sender
  /** Lets members relay the payload of a large message. */
  readonly large: { spread(message: Parcel): Outbound }
  readonly gate: JoinGate
  readonly listeners: Listeners
  readonly warnings: MessageWarnings
  /** Keeps channels and topics of the same name apart. */
  readonly kind: ChannelKind
}

export class Channels {
  readonly #activity: Activity
  readonly #sender: Sender
  readonly #large: ChannelsParts['large']
  readonly #gate: JoinGate
  readonly #listeners: Listeners
  readonly #warnings: MessageWarnings
  readonly #hearersByName = new Map<string, Set<Hearer>>()
  readonly #kind: ChannelKind
  readonly #own: OwnDeliveries
  #lastHearer = 0

  constructor({ activity, sender, large, gate, listeners, warnings, kind }: ChannelsParts) {
    this.#activity = activity
    this.#sender = sender
    this.#large = large
    this.#gate = gate
    this.#listeners = listeners
    this.#warnings = warnings
    this.#kind = kind
    this.#own = new OwnDeliveries(listeners)
  }

  readonly channel = (name: string, type?: MessageType<unknown>): Channel<unknown> => {
    const opened = this.open(name, type)
    return {
      name,
      send: (to, message, options = {}) => this.#send(opened, to, message, options),
      sendAll: (message, options = {}) => this.#sendAll(opened, message, options),
      on: (listener) => this.listen(opened, listener),
    }
  }

  open(given: string, type: MessageType<unknown> | undefined, hasReceipts = true): Opened {
    const name = wireName(given)
    if (type === undefined) return { name, given, hasReceipts, format: undefined }
    checkType('messageType', type)
    return {
      name,
      given,
      hasReceipts,
      format: formatOf(this.#subjectOf(name), type, this.#warnings),
    }
  }

  #subjectOf(name: string): string {
    return `${this.#kind === KIND.topic ? 'topic' : 'channel'} ${name}`
  }

  #countThrow(name: string): void {
    this.#activity.faults.count('listener', this.#subjectOf(name))
    if (this.#kind === KIND.topic) this.#activity.topics.of(name).listenerErrors++
  }

  /** Passes a message to those listeners of its channel whose type it fits. */
  deliver(name: string, message: ReceivedMessage): Verdict {
    const hearers = this.#hearersByName.get(name)
    if (hearers === undefined) return false
    const isOwn = message.from === this.#sender.selfName
    let verdict: Verdict = true
    const last = this.#lastHearer
    for (const hearer of hearers) {
      // A listener that another one adds meanwhile begins with the next message.
      if (hearer.number > last) break
      const decoded = hearer.format?.decode(message) ?? message
      if (typeof decoded === 'string') verdict = 'invalid'
      // A node's own message must not arrive before the call that sends it has returned.
      else if (isOwn) this.#hearLater(hearers, hearer, decoded)
      else hearer.hear(decoded)
    }
    return verdict
  }

  /** Whether a message fits the types of all listeners of its channel. */
  fits(name: string, message: ReceivedMessage): boolean {
    const hearers = [...(this.#hearersByName.get(name) ?? [])]
    return hearers.every(({ format }) => typeof format?.decode(message) !== 'string')
  }

  #hearLater(hearers: ReadonlySet<Hearer>, hearer: Hearer, message: TypedMessage<unknown>): void {
    this.#own.add(() => hearers.has(hearer) && hearer.hear(message))
  }

  async #send(
    opened: Opened,
    to: string,
    message: unknown,
    options: MessageOptions,
  ): Promise<void> {
    checkName('to', to)
    checkWaiting(options)
    const bytes = this.encode(opened, message, options)
    // A call that waits would keep the value on the heap, beside its bytes. With a default among the
    // parameters, V8 would keep it in spite of this assignment.
    message = undefined
    try {
      if (this.#gate.isOpen || to === this.#sender.selfName)
        await this.#sender.send(to, bytes, options)
      else
        await this.#gate.pass(sizeOf(bytes), options, (waiting) =>
          this.#sender.send(to, bytes, waiting),
        )
    } catch (error) {
      this.#countFailure(opened, error, options)
      throw namedError(error, 'channel', opened.name, options)
    }
  }

  #countFailure({ name }: Opened, error: unknown, { signal }: MessageOptions): void {
    if (!signal?.aborted && !OF_DEPLOYMENTS.includes(reasonOf(error)))
      this.#activity.faults.count('send', name)
  }

  /** The bytes of a message, for any number of members. `roomBytes` stay free in front. */
  encode(opened: Opened, message: unknown, options: MessageOptions, roomBytes = 0): Parcel {
    const content = this.contentOf(opened, message, options)
    return this.parcelOf(opened.name, encodeHeaders(options.headers), content, roomBytes)
  }

  /** Checks a message. Its content is not copied yet, and a text not encoded. */
  contentOf(
    { name, format, hasReceipts }: Opened,
    message: unknown,
    options: MessageOptions,
  ): Uint8Array | string {
    checkNames('send or publish', options)
    const typed = format?.encodeForAll(message, hasReceipts)
    if (typed !== undefined && this.#kind === KIND.topic && hasReceipts)
      for (const own of this.#hearersByName.get(name) ?? [])
        format?.checkForOwn(message, typed, own.format)
    return typed ?? payloadView(message as Payload)
  }

  parcelOf(
    name: string,
    headers: Uint8Array | undefined,
    content: Uint8Array | string,
    roomBytes: number,
  ): Parcel {
    const payload = typeof content === 'string' ? borrowText(content) : content
    return encodeMessage({ kind: this.#kind, name, payload }, headers, roomBytes)
  }

  async #sendAll(opened: Opened, message: unknown, options: MessageOptions): Promise<Delivery> {
    checkWaiting(options)
    const bytes = this.encode(opened, message, options)
    message = undefined
    try {
      const delivery = await this.#gate.pass(sizeOf(bytes), options, (waiting) => {
        const outbound = this.#large.spread(bytes)
        return deliver(
          this.#sender.others(),
          { calls: this.#sender.calls, waiting },
          (to, settle) => this.#sender.begin(to, outbound, settle, waiting),
        )
      })
      // `sendAll` also reaches members that are not meant to listen, such as agents.
      for (const { error } of delivery.failed)
        if (!isUnsupported(error)) this.#countFailure(opened, error, options)
      return withNamedErrors(delivery, 'channel', opened.name, options)
    } catch (error) {
      throw namedError(error, 'channel', opened.name, options)
    }
  }

  /** The number of channels with a listener. */
  get size(): number {
    return this.#hearersByName.size
  }

  names(): Iterable<string> {
    return this.#hearersByName.keys()
  }

  hasListener(name: string): boolean {
    return this.#hearersByName.has(name)
  }

  /** Returns a function that ends it. */
  listen({ name, format }: Opened, listener: Hear): () => void {
    checkFunction('listener', listener)
    const hear = this.#listeners.bind(`channel ${name}`, listener, () => this.#countThrow(name))
    const hearer = { number: ++this.#lastHearer, format, hear }
    const hearers = this.#hearersByName.get(name) ?? new Set()
    this.#hearersByName.set(name, hearers.add(hearer))
    return () => {
      if (hearers.delete(hearer) && hearers.size === 0) this.#hearersByName.delete(name)
    }
  }
}
