// A received message. Its text is decoded only when it is read, and so is its value if it has no codec.
// A message of a burst may begin as text instead. Its payload, which needs memory of its own, is then made when it is read.

import type { Message, MessageHeaders, TypedMessage } from '../../api/messages-api.ts'
import type { KeyOwnership } from '../../api/ownership-api.ts'
import { type Content, contentBytes, payloadText } from '../../base/payload.ts'
import { configError } from '../../base/texts.ts'

/** `console.log` shows so much of a payload. */
const SHOWN_LENGTH = 200

/** The run of the handler that answers a request. */
interface HandlerRun {
  readonly signal: AbortSignal
  readonly ownership: KeyOwnership | undefined
}

export class RawMessage implements Message {
  /** An own property like any other payload, so that a copy of the message has it. */
  static readonly #LATE_PAYLOAD = {
    enumerable: true,
    get(this: RawMessage) {
      this.#content = contentBytes(this.#content)
      return this.#content
    },
    set(this: RawMessage, payload: Uint8Array) {
      this.#content = payload
    },
  }
  readonly from: string
  declare readonly payload: Uint8Array
  readonly #headers: MessageHeaders
  #content: Content
  #text: string | undefined
  #run: HandlerRun | undefined

  constructor(from: string, content: Content, headers: MessageHeaders) {
    this.from = from
    this.#headers = headers
    this.#content = content
    if (typeof content === 'string') {
      this.#text = content
      Object.defineProperty(this, 'payload', RawMessage.#LATE_PAYLOAD)
    } else this.payload = content
  }

  /** The payload, or its text while nobody has read the payload. */
  static contentOf(message: Message): Content {
    return #content in message ? message.#content : message.payload
  }

  get headers(): MessageHeaders {
    return this.#headers
  }

  /** Only requests have one. */
  get signal(): AbortSignal | undefined {
    return this.#run?.signal
  }

  /** Only keyed requests have one. */
  get ownership(): KeyOwnership | undefined {
    return this.#run?.ownership
  }

  withRun(run: HandlerRun): this {
    this.#run = run
    return this
  }

  get text(): string {
    this.#text ??= payloadText(this.payload)
    return this.#text
  }

  /** The form for `console.log`, which shows no getters. */
  [Symbol.for('nodejs.util.inspect.custom')](): object {
    const { from, headers, payload, text } = this
    const shown = text.length > SHOWN_LENGTH ? `${text.slice(0, SHOWN_LENGTH)}…` : text
    return {
      from,
      ...(text === '' && payload.length > 0 ? { payload } : { text: shown }),
      ...(this instanceof DecodedMessage && shown === text && { value: this.value }),
      ...(Object.keys(headers).length > 0 && { headers: { ...headers } }),
    }
  }
}

export class ReceivedMessage extends RawMessage implements TypedMessage<unknown> {
  #value: unknown

  get value(): unknown {
    if (RawMessage.contentOf(this).length === 0) return undefined
    try {
      this.#value ??= JSON.parse(this.text)
    } catch {
      throw configError(`value: ${this.from} sent ${whyNotJson(this)}`)
    }
    return this.#value
  }
}

function whyNotJson({ payload, text }: Message): string {
  return text === ''
    ? `${payload.length} bytes that are not UTF-8, such as UTF-16 or binary data; send UTF-8, or read payload`
    : `${payload.length} bytes of text that is not JSON; read text or payload, or use a codec such as codecs.text()`
}

/** A message that has passed a codec or a schema. */
export class DecodedMessage extends RawMessage implements TypedMessage<unknown> {
  readonly value: unknown

  constructor(message: RawMessage, value: unknown) {
    super(message.from, RawMessage.contentOf(message), message.headers)
    this.value = value
  }
}
