// The types for messages between members: channels, requests and their answers.

import type { KeyOwnership } from './ownership-api.ts'
import type { Codec } from './shared-api.ts'
import type { StandardSchema } from './standard-schema.ts'
import type { Payload } from './state-api.ts'
import type { Uninferred, Untyped } from './uninferred.ts'
import type { Waiting } from './waiting-api.ts'

/** A message of another member, or of this node to itself. */
export interface Message {
  /** The name of the member that sent it. */
  readonly from: string
  /** The bytes that it sent. */
  readonly payload: Uint8Array
  /** The payload as text; empty if it is not UTF-8. */
  readonly text: string
}

/** A message with its value and headers, as listeners and callers receive it. */
export interface TypedMessage<T = Payload> extends Message {
  /**
   * The result of the codec and the schema. Without either, the payload is parsed as JSON when you read this: that
   * throws if it is not JSON, and gives undefined if it is empty.
   */
  readonly value: T
  /** The headers of the sender; empty if it gave none, and in answers. */
  readonly headers: MessageHeaders
}

/** Strings that travel beside a payload, such as a trace context. Names keep their case. */
export type MessageHeaders = Readonly<Record<string, string | undefined>>

/** The options of a call that sends a message. */
export interface MessageOptions extends Waiting {
  /** Up to 32 KiB as JSON. Undefined values are left out. */
  readonly headers?: MessageHeaders | undefined
}

/** The type of messages. Senders give an `In`, and listeners get a `T`; they differ if the schema transforms values. */
export interface MessageType<In = Payload, T = In> {
  /** Converts values to bytes and back, as for maps. Default with a schema: JSON. */
  readonly codec?: Codec<In> | undefined
  /** A synchronous Standard Schema validator, as from zod or valibot. It checks each value at the sender and at the receiver. */
  readonly schema?: StandardSchema<In, T> | undefined
}

/** The type of a topic's messages, and how this node publishes them. */
export interface TopicOptions<In = Payload, T = In> extends MessageType<In, T> {
  /**
   * With `false`, `publish` waits for no subscriber, and resolves without a value once the message is on its way.
   * Members then relay a topic that many of them subscribe to. Default: true.
   */
  readonly receipts?: boolean | undefined
}

/** The types of a request and of its answer. Give the same object to `onRequest` and to `request` or `query`. */
export interface RequestType<In = Payload, AnswerIn = Payload, T = In, Answer = AnswerIn>
  extends MessageType<In, T> {
  /** The codec or schema of the answer. */
  readonly answer?: MessageType<AnswerIn, Answer> | undefined
}

/** What `onRequest` takes beside the types of a request. */
export interface HandlerOptions<InTurn extends boolean = boolean> {
  /**
   * Runs the requests of each key in turn: the next begins when the last has ended, across all handlers with this option.
   * The handler then refuses requests without a key. Default false.
   */
  readonly inTurn?: InTurn | undefined
  /**
   * How long this member keeps a shard key without a renewal: 1 second to a day, by default 30 seconds. The handlers of a
   * member share their leases, so the longest given time counts.
   */
  readonly leaseMs?: number | undefined
}

/** The options of a subscription that a loop reads. */
export interface SubscribeOptions {
  /** Aborting ends the loop and the subscription, without an error. */
  readonly signal?: AbortSignal | undefined
  /** The most unread messages. Beyond that, or 64 MiB, the oldest is dropped with a `gap` event. Default 100,000. */
  readonly bufferSize?: number | undefined
}

/** Why a member did not take a message, or did not answer. */
export interface Refusal {
  /** The name of the member. */
  readonly name: string
  /** `HEARSAY_NOT_TAKEN` with a [`reason`](errors.md#hearsay_not_taken), or another error such as `HEARSAY_QUEUE_FULL`. */
  readonly error: Error
}

/** Which members took a message that was sent to all. */
export interface Delivery {
  /** Members whose listener has the message. */
  readonly taken: readonly string[]
  /** Members that did not take it, each with the reason. */
  readonly failed: readonly Refusal[]
}

/**
 * Messages between members under one name, in the order in which each member sent them.
 * @example
 * const channel = node.channel('cache')
 */
export interface Channel<In = Payload, T = In> {
  readonly name: string
  /**
   * Sends a message of up to 32 MiB to one member. Resolves when it has arrived at a listener; rejects with
   * `HEARSAY_NOT_TAKEN` if the member has none or is gone, and with `HEARSAY_QUEUE_FULL` while 100,000 messages or 64
   * MiB wait for it. Do not change the bytes of a message until the call has settled.
   * @example
   * channel.on(({ from, text }) => console.log(from, text))
   * await channel.send(node.name, 'hello')
   */
  readonly send: (to: string, message: In, options?: MessageOptions) => Promise<void>
  /**
   * Sends a message to all other living members that run hearsay. Never rejects for one of them: the result says who
   * took it. A message above 32 MiB, or an aborted signal, also shows as the error of each member in `failed`.
   * @example
   * const { taken, failed } = await channel.sendAll({ drop: 'user:1' })
   * console.log(taken.length, failed.length) // 0 2
   */
  readonly sendAll: (message: In, options?: MessageOptions) => Promise<Delivery>
  /**
   * Calls the listener for each message. Returns a function that ends it.
   * @example
   * const stop = channel.on(({ value }) => console.log(value))
   * stop()
   */
  readonly on: (listener: (message: TypedMessage<T>) => void) => () => void
}

/**
 * Messages under one name for all members that subscribe to it.
 * @example
 * const topic = node.topic('orders')
 */
export interface Topic<In = Payload, T = In, Result = Delivery> {
  readonly name: string
  /**
   * Sends a message of up to 32 MiB to every member that subscribes, this node included. Resolves when they have it;
   * the result also says who could not be reached. A larger message, or an aborted signal, shows as the error of each
   * subscriber in `failed`. With `receipts: false`, it resolves without a value once the message is queued, and rejects
   * a larger one.
   * @example
   * const { taken } = await topic.publish({ order: 7 })
   * console.log(taken.length) // 0
   */
  readonly publish: (message: In, options?: MessageOptions) => Promise<Result>
  /**
   * Calls the listener for each message. Resolves with a function that ends it, once later messages will arrive.
   * Without a listener, it resolves with the messages for a `for await` loop; leaving the loop ends the subscription.
   * A `signal` in the options ends either form.
   * @example
   * const stop = await topic.subscribe(({ from, text }) => console.log(from, text))
   * stop()
   * const messages = await topic.subscribe({ bufferSize: 100 })
   * await topic.publish(7)
   * for await (const { value } of messages) {
   *   console.log(value) // 7
   *   break
   * }
   */
  readonly subscribe: {
    (options?: SubscribeOptions): Promise<AsyncIterableIterator<TypedMessage<T>>>
    (
      listener: (message: TypedMessage<T>) => void,
      options: Pick<SubscribeOptions, 'signal'> | undefined,
    ): Promise<() => void>
    (listener: (message: TypedMessage<T>) => void): Promise<() => void>
  }
  /**
   * The names of the members that subscribe, this node included. Asks only members whose subscriptions this node does not
   * know yet, and leaves out those that do not answer within `timeoutMs` (10 s).
   * @example
   * await topic.subscribe(() => {})
   * console.log(await topic.subscribers()) // [ 'api-1' ]
   */
  readonly subscribers: (options?: Waiting) => Promise<readonly string[]>
}

/** Chooses among the members that have the handler of a request. `{}` takes each of them in turn. */
export interface RequestTarget {
  /** Asks the owner of this key among them. The handler runs for a key on [one member at a time](guarantees/sharding.md). */
  readonly key?: string
  /** Asks only members with these tags. Default: all. */
  readonly tags?: Readonly<Record<string, string>> | undefined
}

/** What `query` asks, besides the limits of its wait. */
export interface QueryOptions extends MessageOptions {
  /** Asks only members with these tags. Default: all. */
  readonly tags?: Readonly<Record<string, string>> | undefined
}

/** The answers to a `query`. */
export interface QueryResult<Answer = Message> {
  /** One answer from each member that sent one. */
  readonly answers: readonly Answer[]
  /** Members that could not answer, each with the error. */
  readonly failed: readonly Refusal[]
  /** Members that did not answer in time. */
  readonly missing: readonly string[]
}

/**
 * A running `query`: await it for all answers, or loop over them as they arrive. The loop skips members that fail, and
 * ends when the signal aborts. It throws if the query could not be sent.
 * It has `catch` and `finally`, but its type does not: in TypeScript, call them on `Promise.resolve(query)`.
 */
export interface Query<Answer = Message>
  extends PromiseLike<QueryResult<Answer>>,
    AsyncIterable<Answer> {}

/** The methods of a node for messages. */
export interface NodeMessages {
  /**
   * The channel of this name: ordered messages to one member or to all, of any size up to 32 MiB.
   * @example
   * const chat = node.channel('chat', { codec: codecs.text() })
   * console.log(chat.name) // chat
   */
  readonly channel: {
    <In = Payload, T = In>(name: string, type?: MessageType<In, T>): Channel<In, T>
    (name: string): Channel
  }
  /**
   * The topic of this name: publish and subscribe.
   * @example
   * const orders = node.topic<{ id: number }>('orders')
   * console.log(orders.name) // orders
   */
  readonly topic: {
    // biome-ignore lint/suspicious/noConfusingVoidType: `any` may or may not ask for receipts, so the result serves as either
    <In = Payload, T = In>(name: string, options: Untyped): Topic<In, T, Delivery & void>
    <In = Payload, T = In>(
      name: string,
      options: TopicOptions<In, T> & { readonly receipts: false },
    ): Topic<In, T, void>
    <In = Payload, T = In>(
      name: string,
      options?: MessageType<In, T> & { readonly receipts?: true | undefined },
    ): Topic<In, T>
    <In = Payload, T = In>(
      name: string,
      options?: TopicOptions<In, T>,
    ): Topic<In, T, Delivery | undefined>
    // No call gets this far. `ReturnType<typeof node.topic<T>>` reads the last generic signature.
    <In = Payload, T = In>(name: string, options?: TopicOptions<In, T>): Topic<In, T>
    (name: string): Topic
  }
  /**
   * Asks one member: by its name, any that has the handler (`{}`), or the owner of a key among those (`{ key }`).
   * Resolves with its answer. Rejects with `HEARSAY_TIMEOUT` after `timeoutMs` (10 s), and with
   * `HEARSAY_NO_SUCH_MEMBER` for an unknown member. Rejects with `HEARSAY_NOT_TAKEN` if the member is gone, has no
   * `onRequest` for the name, or its handler threw. In the last case, `cause` has the `message` and the `code` of that
   * error. If no member has the handler, `{}` and `{ key }` first wait 2 s for one.
   * @example
   * node.onRequest<number[], number>('add', ({ value }) => value.reduce((sum, one) => sum + one))
   * const { value } = await node.request<number[], number>({}, 'add', [1, 2, 3])
   * console.log(value) // 6
   */
  readonly request: <In = Payload, AnswerIn = Payload, T = In, Answer = AnswerIn>(
    to: string | RequestTarget,
    name: string,
    payload?: Uninferred<In>,
    options?: MessageOptions & RequestType<In, AnswerIn, T, Answer>,
  ) => Promise<TypedMessage<Answer>>
  /**
   * Asks all living members that run hearsay, this node included, or those with some tags. The answers arrive one by
   * one; the result also names those that failed or did not answer within `timeoutMs` (10 s).
   * @example
   * node.onRequest('load', () => 0.5)
   * const { answers, failed } = await node.query('load')
   * console.log(answers.length, failed.length) // 1 2
   */
  readonly query: <In = Payload, AnswerIn = Payload, T = In, Answer = AnswerIn>(
    name: string,
    payload?: Uninferred<In>,
    options?: QueryOptions & RequestType<In, AnswerIn, T, Answer>,
  ) => Query<TypedMessage<Answer>>
  /**
   * Answers requests of this name with what the function returns. Returns a function that ends it. Each name has one
   * function; a second one is refused. The `signal` of a request aborts when its caller no longer waits.
   * A request with a key also has the `ownership` of that key, and so has each request of a handler with `inTurn`.
   * @example
   * const stop = node.onRequest('version', () => '1.2.3')
   * stop()
   */
  readonly onRequest: <
    In = Payload,
    AnswerIn = Payload,
    T = In,
    Answer = AnswerIn,
    InTurn extends boolean = boolean,
  >(
    name: string,
    answer: (
      message: TypedMessage<T> & {
        readonly signal: AbortSignal
        readonly ownership?: KeyOwnership | undefined
      } & ([InTurn] extends [true] ? { readonly ownership: KeyOwnership } : unknown),
    ) => Uninferred<AnswerIn> | Promise<Uninferred<AnswerIn>>,
    type?: RequestType<In, AnswerIn, T, Answer> & HandlerOptions<InTurn>,
  ) => () => void
}
