// Intercepts the messages of virtual nodes at each layer, inside its lengths and checksums, and names
// their kinds. It wraps methods of prototypes, so it affects every node of the thread until it ends.

import { type Command, Core, type Input, type Random } from 'hearsay/core'
import {
  LinkFrames,
  type Message,
  OWN_TAG,
  PacketCodec,
  type StreamMessage,
  StreamReader,
  withoutAuthor,
} from '../../src/core/wire/index.ts'
import { decodeEnvelope, KIND } from '../../src/host/messaging/messages/envelope.ts'
import { decodeSequence, SEQUENCE_BYTES } from '../../src/host/messaging/topics/sequence.ts'
import { Connection } from '../../src/host/network/links/connection.ts'
import { Incoming } from '../../src/host/network/links/incoming.ts'
import { damage, damageOwn } from './damage.ts'

/** Returns the bytes that the node gets in place of the message. */
export type Tap = (kind: string, bytes: Uint8Array) => Uint8Array

const TUNNEL_HEAD_BYTES = 5

/** Damages a message in the way that suits its kind. */
export function damageAs(kind: string, bytes: Uint8Array, random: Random): Uint8Array {
  const [layer] = kind.split(' ')
  if (layer === 'own' || layer === 'user') return damageOwn(bytes, random)
  if (layer === 'tunnel') return damage(bytes, random, TUNNEL_HEAD_BYTES)
  const envelope =
    decodeSequence(bytes) && random.chance(0.7) ? bytes.subarray(SEQUENCE_BYTES) : bytes
  const payload = layer === 'link' ? decodeEnvelope(envelope)?.payload : undefined
  return damage(bytes, random, payload?.length ? bytes.length - payload.length : 0)
}

export function kindOfUserMessage(payload: Uint8Array): string {
  const [tag, type] = withoutAuthor(payload)
  return tag === OWN_TAG ? `own ${type}` : `user ${tag ?? 'empty'}`
}

/** Returns the function that removes the taps. */
export function installTaps(tap: Tap): () => void {
  const undo = [...tapGossip(tap), ...tapConnections(tap), tapCommands(tap)]
  return () => {
    for (const one of undo) one()
  }
}

function tapGossip(tap: Tap) {
  const user = (payload: Uint8Array) => tap(kindOfUserMessage(payload), payload)
  const tapped = <T extends Message | StreamMessage>(message: T): T => {
    if (message.kind === 'alive') return { ...message, meta: tap('meta', message.meta) }
    if (message.kind === 'pushPull') return { ...message, userState: user(message.userState) }
    const isUser = message.kind === 'user' || message.kind === 'userStream'
    return isUser ? { ...message, payload: user(message.payload) } : message
  }
  return [
    wrap(PacketCodec.prototype, 'unpack', (unpack, datagram) => {
      const unpacked = unpack(datagram)
      return { ...unpacked, messages: unpacked.messages.map(tapped) }
    }),
    wrap(StreamReader.prototype, 'read', (read) => {
      const outcome = read()
      return outcome.kind === 'message' ? { ...outcome, message: tapped(outcome.message) } : outcome
    }),
  ]
}

/** Links and tunnels share the code that cuts a stream into messages. */
function tapConnections(tap: Tap) {
  let isLink = false
  const kindOf = (message: Uint8Array) =>
    isLink ? kindOfLinkMessage(message) : `tunnel ${message[0]}`
  return [
    wrap(LinkFrames.prototype, 'next', (next) => {
      const piece = next()
      return typeof piece === 'object' ? { ...piece, bytes: tap('frame', piece.bytes) } : piece
    }),
    wrap(Connection.prototype, 'read', (read, ...args) => {
      isLink = true
      const isInStep = read(...args)
      isLink = false
      return isInStep
    }),
    wrap(Incoming.prototype, 'push', (push, bytes, take, ...rest) =>
      push(bytes, (message) => take(tap(kindOf(message), message)), ...rest),
    ),
  ]
}

/** An answer does not name its request, so the first key of its JSON stands for its kind. */
function kindOfLinkMessage(message: Uint8Array): string {
  if (decodeSequence(message) !== undefined)
    return `link ${message[0]} ${decodeEnvelope(message.subarray(SEQUENCE_BYTES))?.name}`
  const { kind, name = '', payload = message } = decodeEnvelope(message) ?? {}
  const start = Buffer.from(payload.subarray(0, 20)).toString()
  const detail = kind === KIND.answer ? (/^\[?\{"(\w+)"/.exec(start)?.[1] ?? '') : name
  return `link ${message[0] ?? 'ping'} ${kind === KIND.prefetched ? '' : detail}`.trim()
}

/** The contents of events and shared values are easiest to reach at their author. */
function tapCommands(tap: Tap) {
  const tapped = (command: Command): Command => {
    if (command.kind === 'broadcast')
      return { ...command, payload: tap(`event ${command.name}`, command.payload) }
    if (command.kind !== 'state-put' || !('value' in command.op)) return command
    const { map, op } = command
    if (!(op.value instanceof Uint8Array)) return command
    return { ...command, op: { ...op, value: tap(`value ${map}`, op.value) } as typeof op }
  }
  return wrap(Core.prototype, 'step', (step, now, input: Input) =>
    step(now, input.kind === 'command' ? { ...input, command: tapped(input.command) } : input),
  )
}

function wrap<K extends string, T extends Record<K, (...args: never[]) => unknown>>(
  prototype: T,
  method: K,
  around: (original: T[K], ...args: Parameters<T[K]>) => ReturnType<T[K]>,
): () => void {
  const original = prototype[method]
  function wrapped(this: T, ...args: Parameters<T[K]>) {
    return around(original.bind(this) as T[K], ...args)
  }
  Object.assign(prototype, { [method]: wrapped })
  return () => Object.assign(prototype, { [method]: original })
}
