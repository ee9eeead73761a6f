// An MQEmitter that also passes its messages to the emitters of other members. The base class
// matches topics with wildcards, and calls the listeners of this process. Patterns stay there: Aedes
// has one for each subscription of a client, and to announce each to all members before its first
// message would cost more than to receive messages that nobody wants.

import { EventEmitter } from 'node:events'
import MQEmitter, { type Listener, type Message } from 'mqemitter'
import type { Node } from '../../host/api/node-api.ts'
import { checkText, configError, show } from '../../host/base/texts.ts'
import { publish } from '../publish.ts'
import { Relay } from '../relay.ts'
import { packValue } from '../values.ts'
import { reportError, warn } from '../warn.ts'
import { BoundListeners } from './bound-listeners.ts'

/** The types that `mqemitter-redis` keeps. */
const KEPT = ['binary', 'date', 'error', 'number', 'regexp'] as const
/** The base class throws for longer topics, also when it takes them from its queue. */
const LEVELS_MAX = 100

export class HearsayEmitter extends MQEmitter {
  readonly state = new EventEmitter()
  readonly #relay: Relay
  readonly #separator: string
  readonly #listeners: BoundListeners

  constructor(node: Node, name: string, options: { readonly separator?: string | undefined }) {
    super(options)
    this.#separator = options.separator || '/'
    this.#listeners = new BoundListeners((error, topic) =>
      reportError(node, `mqemitter ${topic}`, error),
    )
    this.#relay = new Relay(node, `mqemitter ${name}`, (message) => {
      this.#checkTopic(message as Message)
      super.emit(message as Message)
    })
    this.#whenSubscribed(() => {
      this.state.emit('subConnect')
      this.state.emit('pubConnect')
    })
  }

  /** Calls `done` once messages of other members will arrive. */
  override on(topic: string, listener: Listener, done?: () => void): this {
    super.on(topic, listener && this.#listeners.add(topic, listener, this))
    if (done) this.#whenSubscribed(done)
    return this
  }

  override removeListener(topic: string, listener: Listener, done?: () => void): this {
    return super.removeListener(topic, this.#listeners.take(topic, listener) ?? listener, done)
  }

  override removeAllListeners(topic: string, done?: () => void): this {
    this.#listeners.clear(topic)
    return super.removeAllListeners(topic, done)
  }

  /** Calls `done` after the listeners of this process, with an error if the node has not taken the message. */
  override emit(message: Message, done?: (error?: Error) => void): this {
    const fail = done ?? this.#failUnawaited
    let sent: Promise<Error | undefined>
    try {
      if (this.closed) throw new Error('mqemitter is closed')
      this.#checkTopic(message)
      sent = publish(this.#relay.topic, packValue(message, KEPT)).then(
        () => undefined,
        (error) => error,
      )
    } catch (error) {
      fail(error as Error)
      return this
    }
    const end = () => void sent.then((error) => (error === undefined ? done?.() : fail(error)))
    const { isEmitting } = this.#listeners
    this.#listeners.isEmitting = true
    try {
      super.emit(message, end)
    } finally {
      this.#listeners.isEmitting = isEmitting
    }
    return this
  }

  override close(done = () => {}): this {
    this.#relay.close()
    super.close(done)
    return this
  }

  readonly #failUnawaited = (error: Error): void => {
    if (this.state.listenerCount('error') > 0) this.state.emit('error', error)
    else warn('mqEmitter dropped a message', error)
  }

  #whenSubscribed(call: () => void): void {
    void this.#relay.subscribed.then(() => setImmediate(call))
  }

  #checkTopic({ topic }: Message): void {
    checkText('topic', topic)
    if (topic.split(this.#separator, LEVELS_MAX + 1).length <= LEVELS_MAX) return
    throw configError(`topic: at most ${LEVELS_MAX} levels expected, got ${show(topic)}`)
  }
}
