// The engine of graphql-subscriptions on the topics of a node. All listeners of a trigger share one
// subscription to its topic, so that each event is decoded once.

import { PubSubEngine } from 'graphql-subscriptions'
import { HearsayError } from '../../core/index.ts'
import type { Node } from '../../host/api/node-api.ts'
import { checkFunction } from '../../host/base/arguments.ts'
import { bindContext } from '../../host/base/async/context.ts'
import { caught } from '../../host/base/async/listeners.ts'
import { checkNames } from '../../host/base/option-names.ts'
import { checkNode, configError, show } from '../../host/base/texts.ts'
import { isError } from '../../host/base/thrown.ts'
import { type AdapterTopic, checkSize, NO_RECEIPTS } from '../publish.ts'
import { shortName } from '../short-name.ts'
import { reportError, warn } from '../warn.ts'
import type { GraphqlMethods, GraphqlOptions } from './api.ts'
import { decodeEvent, encodeEvent, splitName, withName } from './events.ts'
import { globOf } from './glob.ts'

/** Carries every event with its name, to the members that subscribe to a pattern. */
const ALL_EVENTS = 'graphql*'

type Listener = (payload: unknown) => unknown
type Triggers = string | readonly string[]

interface Trigger {
  readonly key: string
  readonly listenerById: Map<number, Listener>
  /** Ends the subscription to the topic. */
  readonly stop: Promise<() => void>
}

export class HearsayPubSub extends PubSubEngine implements GraphqlMethods {
  readonly #node: Node
  readonly #options: GraphqlOptions
  readonly #allEvents: AdapterTopic
  readonly #triggerByKey = new Map<string, Trigger>()
  readonly #triggerById = new Map<number, Trigger>()
  #lastId = 0
  #isClosed = false

  constructor(node: Node, options: GraphqlOptions) {
    super()
    const { reviver, deserializer, serializer, triggerTransform } = options
    if (reviver && deserializer)
      throw configError('reviver and deserializer: give only one of them')
    checkNode(node, 'topic')
    checkNames('graphqlPubSub', options)
    for (const [name, value] of Object.entries({
      reviver,
      deserializer,
      serializer,
      triggerTransform,
    }))
      if (value) checkFunction(name, value)
    this.#node = node
    this.#options = options
    this.#allEvents = node.topic(ALL_EVENTS, NO_RECEIPTS)
  }

  /** Resolves once the event is on its way. It does not wait for other servers. */
  override async publish(name: string, payload: unknown): Promise<void> {
    this.#checkOpen()
    const event = encodeEvent(payload, this.#options)
    const named = withName(String(name), event)
    checkSize(named)
    await Promise.all([this.#topic(name).publish(event), this.#allEvents.publish(named)])
  }

  override async subscribe<T>(
    wanted: string,
    listener: (payload: T) => void,
    options: { readonly pattern?: unknown } = {},
  ): Promise<number> {
    this.#checkOpen()
    const name = String(this.#options.triggerTransform?.(wanted, options) ?? wanted)
    const trigger = this.#triggerOf(name, Boolean(options?.pattern))
    const id = ++this.#lastId
    const report = (error: unknown) => {
      reportError(this.#node, `graphql ${name}`, error)
      warn('a listener of graphqlPubSub failed', isError(error) ? error.stack : error)
    }
    trigger.listenerById.set(id, bindContext(caught(listener as Listener, report)))
    this.#triggerById.set(id, trigger)
    try {
      await trigger.stop
      return id
    } catch (error) {
      this.unsubscribe(id)
      throw error
    }
  }

  override unsubscribe(id: number): void {
    if (!Number.isInteger(id) || id < 1 || id > this.#lastId)
      warn(
        'graphqlPubSub has no such subscription',
        `${show(id)}; pass the result of await subscribe()`,
      )
    const trigger = this.#triggerById.get(id)
    this.#triggerById.delete(id)
    if (trigger?.listenerById.delete(id) !== true || trigger.listenerById.size > 0) return
    this.#triggerByKey.delete(trigger.key)
    // `subscribe` has reported the error.
    trigger.stop.then((stop) => stop()).catch(() => {})
  }

  /** The iterator of the base class passes no options, so it gets an engine that adds them. */
  override asyncIterableIterator<T>(
    triggers: Triggers,
    options?: object,
  ): AsyncIterableIterator<T> {
    const engine = {
      subscribe: (name: string, listener: Listener) => this.subscribe(name, listener, options),
      unsubscribe: (id: number) => this.unsubscribe(id),
    }
    const iterate = super.asyncIterableIterator ?? super.asyncIterator
    return (iterate<T>).call(engine, triggers)
  }

  override asyncIterator<T>(triggers: Triggers, options?: object): AsyncIterableIterator<T> {
    return this.asyncIterableIterator(triggers, options)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    for (const id of this.#triggerById.keys()) this.unsubscribe(id)
  }

  #checkOpen(): void {
    if (!this.#isClosed) return
    throw new HearsayError('HEARSAY_CLOSED', 'this graphqlPubSub is closed; create a new one')
  }

  #triggerOf(name: string, isPattern: boolean): Trigger {
    const key = `${isPattern ? 'pattern' : 'name'} ${name}`
    const known = this.#triggerByKey.get(key)
    if (known !== undefined) return known
    const listenerById = new Map<number, Listener>()
    const pattern = isPattern ? name : undefined
    const report = (error: unknown) => reportError(this.#node, `graphql ${name}`, error)
    const deliver = (channel: string, event: Uint8Array) => {
      const value = decodeEvent(event, { channel, pattern }, this.#options, report)
      const open = [...listenerById.values()].flatMap((listener) => listener(value) ?? [])
      // The node waits for this when it leaves.
      return open.length > 0 ? Promise.all(open) : undefined
    }
    const stop = isPattern
      ? this.#subscribeToPattern(name, deliver)
      : this.#topic(name).subscribe(({ payload }) => deliver(name, payload))
    const trigger = { key, listenerById, stop }
    this.#triggerByKey.set(key, trigger)
    return trigger
  }

  #subscribeToPattern(pattern: string, deliver: (name: string, event: Uint8Array) => void) {
    const matches = globOf(pattern)
    return this.#allEvents.subscribe(({ payload }) => {
      const { name, event } = splitName(payload)
      return matches(name) ? deliver(name, event) : undefined
    })
  }

  #topic(name: string): AdapterTopic {
    return this.#node.topic(shortName(`graphql ${name}`), NO_RECEIPTS)
  }
}
