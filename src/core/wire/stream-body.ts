// Reads one message of a stream, after label, encryption and compression. A plain push/pull has no
// length in front, only the number of its members. So it is read member by member as the bytes
// arrive, and in slices, so that a large table does not block the event loop.

import { ByteReader, copyBytes } from '../base/bytes.ts'
import {
  type DropReason,
  NODE_STATE_BYTES_MIN,
  PUSH_PULL_NODES_HARD_MAX,
  STEP_ENTRIES,
  STREAM_BYTES_MAX,
  STREAM_ITEM_BYTES_MAX,
} from './limits.ts'
import {
  failureReason,
  type NodeState,
  PUSH_PULL_HEADER,
  type StreamMessage,
  streamCodec,
  TAG,
  USER_HEADER,
} from './messages.ts'
import { skipValue } from './msgpack.ts'
import { readNodeState } from './node-state.ts'

/** The part of an array that is still to be read. */
export interface BodyInput {
  readonly bytes: Uint8Array
  readonly from: number
  readonly to: number
  /** No more bytes will follow. */
  readonly isWhole: boolean
}

export type BodyRead =
  | { readonly kind: 'more' }
  | { readonly kind: 'busy' }
  | { readonly kind: 'message'; readonly message: StreamMessage }
  | { readonly kind: 'failed'; readonly reason: DropReason }

const MORE: BodyRead = { kind: 'more' }
const BUSY: BodyRead = { kind: 'busy' }

/** About the memory of one decoded member, besides its bytes. */
const NODE_OBJECT_BYTES = 200

const RESCANNED_BYTES_MAX = 16 * 1_048_576
const RESCANNED_PER_BYTE = 256

/**
 * Limits how often items are read again from their start because their end had not arrived.
 * Received bytes pay for this: 16 MiB, and 256 for each byte, are more than any honest sender
 * causes.
 */
export class RescanBudget {
  #spent = 0

  /** False once too much has been read in vain. */
  allow(scannedBytes: number, receivedBytes: number): boolean {
    this.#spent += scannedBytes
    return this.#spent <= RESCANNED_BYTES_MAX + RESCANNED_PER_BYTE * receivedBytes
  }
}

export class BodyReader {
  readonly #nodesMax: number
  readonly #isAnswer: boolean
  readonly #reader = new ByteReader()
  readonly #rescans = new RescanBudget()
  #phase: 'type' | 'nodes' | 'payload' = 'type'
  #tag = 0
  #consumed = 0
  #decodedBytes = 0
  #nodesLeft = 0
  #payloadLength = 0
  #join = false
  readonly #nodes: NodeState[] = []

  constructor(nodesMax: number, isAnswer: boolean) {
    this.#isAnswer = isAnswer
    this.#nodesMax = Math.min(nodesMax, PUSH_PULL_NODES_HARD_MAX)
  }

  /** The number of bytes of the last input that are no longer needed. */
  get consumed(): number {
    return this.#consumed
  }

  /** About the memory of everything decoded so far. */
  get heldBytes(): number {
    return this.#decodedBytes + this.#nodes.length * NODE_OBJECT_BYTES
  }

  /**
   * Continues to read. `input.from` must be where the last call stopped: its `from` plus
   * `consumed`.
   */
  read(input: BodyInput): BodyRead {
    this.#consumed = 0
    if (input.from >= input.to && this.#phase === 'type') return this.#missing(input)
    if (this.#phase === 'type') {
      const outcome = this.#readHead(input)
      if (outcome !== undefined) return outcome
    }
    if (this.#phase === 'nodes') {
      const outcome = this.#readNodes(input)
      if (outcome !== undefined) return outcome
    }
    return this.#readPayload(input)
  }

  #missing(input: BodyInput): BodyRead {
    return input.isWhole ? failed('truncated') : MORE
  }

  /** Undefined if reading continues behind the head. */
  #readHead(input: BodyInput): BodyRead | undefined {
    this.#tag = input.bytes[input.from] ?? 0
    const reader = this.#reader
    reader.reset(input.bytes, input.from + 1, input.to)
    if (this.#tag === TAG.pushPull) return this.#readPushPullHead(input)
    if (this.#tag === TAG.user) return this.#readUserHead(input)
    const codec = streamCodec(this.#tag)
    if (codec === undefined) return failed(isWrapper(this.#tag) ? 'nesting' : 'type')
    const message = codec.read(reader)
    return this.#shortfall(input, input.from) ?? { kind: 'message', message }
  }

  #readPushPullHead(input: BodyInput): BodyRead | undefined {
    const header = PUSH_PULL_HEADER.read(this.#reader)
    const outcome = this.#shortfall(input, input.from)
    if (outcome !== undefined) return outcome
    const { nodes, userStateLength, join } = header
    if (nodes < 0 || nodes > this.#nodesMax) return failed('size')
    if (userStateLength < 0 || userStateLength > STREAM_BYTES_MAX) return failed('size')
    const left = input.to - this.#reader.at
    if (input.isWhole && nodes * NODE_STATE_BYTES_MIN + userStateLength > left) {
      return failed('size')
    }
    this.#nodesLeft = nodes
    this.#payloadLength = userStateLength
    this.#join = join
    this.#consume(input, this.#reader.at)
    this.#phase = 'nodes'
    return undefined
  }

  #readUserHead(input: BodyInput): BodyRead | undefined {
    const { length } = USER_HEADER.read(this.#reader)
    const outcome = this.#shortfall(input, input.from)
    if (outcome !== undefined) return outcome
    if (length < 0 || length > STREAM_BYTES_MAX) return failed('size')
    if (input.isWhole && length > input.to - this.#reader.at) return failed('size')
    this.#payloadLength = length
    this.#consume(input, this.#reader.at)
    this.#phase = 'payload'
    return undefined
  }

  #readNodes(input: BodyInput): BodyRead | undefined {
    for (let done = 0; this.#nodesLeft > 0; done++) {
      if (done === STEP_ENTRIES) return BUSY
      const outcome = this.#readNode(input)
      if (outcome !== undefined) return outcome
      this.#nodesLeft--
    }
    this.#phase = 'payload'
    return undefined
  }

  #readNode(input: BodyInput): BodyRead | undefined {
    const reader = this.#reader
    const from = input.from + this.#consumed
    reader.reset(input.bytes, from, input.to)
    const node = readNodeState(reader)
    const isUnnameable = reader.failure === 'text'
    if (isUnnameable) {
      // The name is invalid, but the members behind it are valid.
      reader.reset(input.bytes, from, input.to)
      skipValue(reader)
    }
    const outcome = this.#shortfall(input, from)
    if (outcome !== undefined) return outcome
    if (!isUnnameable) this.#keep(node, reader.at - from)
    this.#consume(input, reader.at)
    return undefined
  }

  #keep(node: NodeState, sizeBytes: number): void {
    this.#nodes.push(node)
    this.#decodedBytes += sizeBytes
  }

  #readPayload(input: BodyInput): BodyRead {
    const from = input.from + this.#consumed
    const to = from + this.#payloadLength
    if (to > input.to) return this.#missing(input)
    // An answer never reaches the application, so it needs no memory of its own.
    const isLent = this.#isAnswer && this.#tag === TAG.user
    const { buffer, byteOffset } = input.bytes
    const payload = isLent
      ? new Uint8Array(buffer, byteOffset + from, to - from)
      : copyBytes(input.bytes, from, to)
    this.#consume(input, to)
    return { kind: 'message', message: this.#messageWith(payload) }
  }

  #messageWith(payload: Uint8Array): StreamMessage {
    if (this.#tag === TAG.user) return { kind: 'userStream', payload }
    return { kind: 'pushPull', join: this.#join, nodes: this.#nodes, userState: payload }
  }

  #consume(input: BodyInput, at: number): void {
    this.#consumed = at - input.from
  }

  /**
   * The result if the reader has failed on the item that starts at `from`; undefined if it has not.
   */
  #shortfall(input: BodyInput, from: number): BodyRead | undefined {
    const { failure, neededEnd, failedAt } = this.#reader
    if (failure === undefined) return undefined
    if (failure !== 'short') return failed(failureReason(this.#reader))
    if (input.isWhole) return failed('truncated')
    if (neededEnd - from > STREAM_ITEM_BYTES_MAX) return failed('size')
    const receivedBytes = this.#decodedBytes + input.to - from
    return this.#rescans.allow(failedAt - from, receivedBytes) ? MORE : failed('size')
  }
}

function failed(reason: DropReason): BodyRead {
  return { kind: 'failed', reason }
}

function isWrapper(tag: number): boolean {
  return tag === TAG.compress || tag === TAG.encrypt || tag === TAG.label
}
