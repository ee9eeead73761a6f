// The connection of one namespace to the other servers: a topic for messages to all, and a channel
// for answers. Methods that send throw at once if a value cannot be sent.

import { randomUUID } from 'node:crypto'
import type { Channel, Message, Topic } from '../../host/api/messages-api.ts'
import type { Node } from '../../host/api/node-api.ts'
import { namedMessageOf } from '../../host/base/thrown.ts'
import { WITH_SILENT } from '../../host/messaging/topics/topic-hints.ts'
import { reasonOf } from '../../host/network/links/errors.ts'
import { checkSize, publish, warnOfLoss } from '../publish.ts'
import { Relay } from '../relay.ts'
import { unpackValue } from '../values.ts'
import { warn } from '../warn.ts'
import { type Data, packMessage, type ServerMessage, TYPE } from './messages.ts'
import { type Outcome, Questions } from './questions.ts'
import { Suspects } from './suspects.ts'

/** A member that has not said in this time whether it runs this namespace is judged by its meta. */
const SERVERS = { timeoutMs: 1000, [WITH_SILENT]: true }
/** Why a member that did not take a question owes no answer, unless it is blocked. */
const ENDED: readonly unknown[] = ['gone', 'restarted', 'no-listener', 'HEARSAY_NO_SUCH_MEMBER']

export interface Settings {
  readonly node: Node
  readonly key: string
  readonly timeoutMs: number
}

export type Reply = (type: number, data: Data) => void

interface Asking {
  readonly timeoutMs?: number | undefined
  /** Receives the acknowledgements of clients, until the time is over. */
  readonly onClientAck?: (value: unknown, from: string) => void
}

export class OtherServers {
  readonly #settings: Settings
  readonly #nsp: string
  readonly #relay: Relay
  /** The topic of the relay, with receipts. */
  readonly #asking: Topic
  readonly #answers: Channel
  readonly #stops: readonly (() => void)[]
  readonly #suspects: Suspects
  readonly #questions = new Questions<Data>()
  readonly #onClientAckById = new Map<string, Asking['onClientAck']>()

  constructor(
    settings: Settings,
    { name: nsp, server }: { readonly name: string; readonly server: object },
    receive: (message: ServerMessage, reply: Reply) => void,
  ) {
    const { node, key } = settings
    this.#settings = settings
    this.#nsp = nsp
    this.#suspects = Suspects.of(node)
    const onMessage = (value: unknown, from: string) => {
      const message = value as ServerMessage
      const { requestId } = message.data
      return receive(message, (type, data) => this.#reply(from, type, { requestId, ...data }))
    }
    this.#relay = new Relay(node, `${key} ${nsp}`, onMessage, { receipts: true, owner: server })
    this.#asking = node.topic(this.#relay.topic.name)
    this.#answers = node.channel(this.#relay.topic.name)
    this.#stops = [
      this.#answers.on((message) => this.#takeAnswer(message)),
      this.#suspects.onGone((name, mayRun) => {
        if (mayRun) warnOfOmission(name)
        this.#questions.memberGone(name)
      }),
    ]
  }

  /** The members that run this namespace. */
  async names(): Promise<readonly string[]> {
    const { topic } = this.#relay
    const names = await topic.subscribers(SERVERS)
    const isOther = (name: string) =>
      name !== this.#settings.node.name && this.#suspects.mayAnswer(name)
    return [...names.filter(isOther), ...this.#suspects.failedWith(topic.name)]
  }

  /**
   * Their number. Socket.IO would not catch a rejection. So if they cannot be asked, this counts one
   * that never answers, and the call fails at its time limit.
   */
  count(): Promise<number> {
    return this.names().then(
      ({ length }) => length,
      () => 1,
    )
  }

  send(type: number, data: Data): void {
    publish(this.#relay.topic, packMessage({ type, nsp: this.#nsp, data })).catch(warnOfLoss)
  }

  /** Sends a message, and collects one answer from each server. */
  ask(type: number, data: Data, asking: Asking = {}): Promise<Outcome<Data>> {
    const { timeoutMs = this.#settings.timeoutMs, onClientAck } = asking
    const { refusal } = this.#questions
    if (refusal !== undefined) return Promise.resolve(refusal)
    const id = randomUUID()
    const question = packMessage({ type, nsp: this.#nsp, data: { requestId: id, ...data } })
    checkSize(question)
    const reached = this.#publishQuestion(question)
    if (onClientAck !== undefined) {
      this.#onClientAckById.set(id, onClientAck)
      setTimeout(() => this.#onClientAckById.delete(id), timeoutMs).unref()
    }
    return this.#questions.add({ id, to: this.names(), reached, timeoutMs }).then(withFailure)
  }

  async #publishQuestion(question: Uint8Array): Promise<readonly string[]> {
    const { taken, failed } = await this.#asking.publish(question)
    const silent = failed.filter(({ error }) => !ENDED.includes(reasonOf(error)))
    return [
      ...taken,
      ...silent.map(({ name }) => name),
      ...this.#suspects.failedWith(this.#asking.name),
    ]
  }

  close(): void {
    for (const stop of this.#stops) stop()
    this.#relay.close()
    this.#questions.close()
  }

  /** Never throws: the value may come from a client, and the caller is on the other server. */
  #reply(to: string, type: number, data: Data): void {
    let bytes: Uint8Array
    try {
      bytes = packMessage({ type, nsp: this.#nsp, data })
      checkSize(bytes)
    } catch (error) {
      warn('Socket.IO cannot send an answer to another server', error)
      const failed = { requestId: data.requestId, failure: namedMessageOf(error) }
      bytes = packMessage({ type: TYPE.failure, nsp: this.#nsp, data: failed })
    }
    this.#answers.send(to, bytes).catch(warnOfLoss)
  }

  #takeAnswer({ from, payload }: Message): void {
    const { type, data } = unpackValue(payload) as ServerMessage
    const { requestId = '', packet } = data
    if (type === TYPE.clientAck) this.#onClientAckById.get(requestId)?.(packet, from)
    else this.#questions.answer(requestId, from, data)
  }
}

function warnOfOmission(name: string): void {
  const detail = `${name} does not answer, so results lack its clients; check its load and its network`
  warn('Socket.IO leaves out a worker that may still run', detail)
}

function withFailure(outcome: Outcome<Data>): Outcome<Data> {
  for (const [name, { failure }] of outcome.answerByName) {
    if (failure === undefined) continue
    return { ...outcome, error: new Error(`${name} cannot send its answer: ${failure}`) }
  }
  return outcome
}
