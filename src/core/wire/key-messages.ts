// The messages by which members change each other's encryption keys: a request for one change of
// the keyring, and a reply with the keyring after it. They are only sent encrypted, and only to
// members that announce hearsay. Replies contain only the ids of keys.

import type { ByteReader } from '../base/bytes.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
import { type DropReason, KEYS_MAX } from './limits.ts'
import { beginFrame, decodeFrame, endFrame, type FrameReaders } from './own-frame.ts'
import { OWN_TAG } from './own-messages.ts'
import { KEY_ID_BYTES } from './sealing.ts'

const TYPE = { request: 10, reply: 11 } as const
/** The index of an action or a problem is its number on the wire: only append. */
const ACTIONS = ['look', 'install', 'use', 'remove'] as const
const PROBLEMS = ['none', 'full', 'open', 'invalid'] as const
const KEY_BYTES_MAX = 32

/** The step that a key request asks for. `look` changes nothing. */
export type KeyAction = (typeof ACTIONS)[number]

/**
 * Why a member refused a request. `full`: its keyring has no room. `open`: it sends or accepts
 * plaintext. `invalid`: the key is invalid, or the action is from a later release.
 */
export type KeyProblem = Exclude<(typeof PROBLEMS)[number], 'none'>

export interface KeyRequest {
  readonly kind: 'request'
  readonly id: number
  /** Undefined for an action of a later release. */
  readonly action: KeyAction | undefined
  /** Carried out only on this edition of the ring, so that a recorded packet has no effect later. */
  readonly edition: number
  /** The key itself to install it, else its id; empty for `look`. */
  readonly key: Uint8Array
}

export interface KeyReply {
  readonly kind: 'reply'
  readonly id: number
  readonly problem: KeyProblem | undefined
  /** Changes with the ring. */
  readonly edition: number
  /** Messages that the member has encrypted with its primary key. */
  readonly sealed: number
  /** Ids of the keys, the primary one first. */
  readonly held: readonly Uint8Array[]
}

export type KeyMessage = KeyRequest | KeyReply

export function encodeKeyRequest({
  id,
  action = 'look',
  edition,
  key,
}: Omit<KeyRequest, 'kind'>): Uint8Array {
  const writer = beginFrame(TYPE.request)
  writeVarint(writer, id)
  writer.u8(ACTIONS.indexOf(action))
  writer.u32(edition)
  writer.u8(key.length)
  writer.raw(key)
  return endFrame(writer)
}

export function encodeKeyReply(reply: Omit<KeyReply, 'kind'>): Uint8Array {
  const writer = beginFrame(TYPE.reply)
  writeVarint(writer, reply.id)
  writer.u8(PROBLEMS.indexOf(reply.problem ?? 'none'))
  writer.u32(reply.edition)
  writeVarint(writer, reply.sealed)
  writer.u8(reply.held.length)
  for (const id of reply.held) writer.raw(id)
  return endFrame(writer)
}

/** Whether the first two bytes are those of one of these messages. */
export function isKeyMessage(payload: Uint8Array): boolean {
  return payload[0] === OWN_TAG && READ[payload[1] ?? 0] !== undefined
}

/**
 * Reads a request to list or change a keyring, or its reply, E7 first. Never throws. The result
 * does not refer to `payload`.
 */
export function decodeKeyMessage(payload: Uint8Array): KeyMessage | DropReason {
  return decodeFrame(payload, READ)
}

const READ: FrameReaders<KeyMessage> = {
  [TYPE.request]: (reader) => ({
    kind: 'request',
    id: readVarint(reader),
    action: ACTIONS[reader.u8()],
    edition: reader.u32(),
    key: takeAtMost(reader, KEY_BYTES_MAX),
  }),
  [TYPE.reply]: (reader) => ({
    kind: 'reply',
    id: readVarint(reader),
    problem: problemOf(reader.u8()),
    edition: reader.u32(),
    sealed: readVarint(reader),
    held: readIds(reader),
  }),
}

function problemOf(number: number): KeyProblem | undefined {
  const problem = PROBLEMS[number] ?? 'invalid'
  return problem === 'none' ? undefined : problem
}

function takeAtMost(reader: ByteReader, max: number): Uint8Array {
  const length = reader.u8()
  if (length > max) reader.fail('form')
  return reader.take(length)
}

function readIds(reader: ByteReader): readonly Uint8Array[] {
  const count = reader.u8()
  if (count > KEYS_MAX) reader.fail('form')
  const ids: Uint8Array[] = []
  for (let i = 0; i < count && reader.failure === undefined; i++)
    ids.push(reader.take(KEY_ID_BYTES))
  return ids
}
