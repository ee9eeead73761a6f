// The messages by which a member asks a witness whether the port of a third member refuses
// connections. Sent only to members that announce hearsay.

import type { ByteReader } from '../base/bytes.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
import type { DropReason } from './limits.ts'
import { beginFrame, decodeFrame, endFrame, type FrameReaders } from './own-frame.ts'
import { OWN_TAG } from './own-messages.ts'
import { readName, writeName } from './state-parts.ts'

const TYPE = { request: 0x24, refused: 0x25 } as const

/** The answer `refused` repeats the fields of its request. */
export interface WitnessMessage {
  readonly kind: keyof typeof TYPE
  /** The sequence number of the asker's pings. */
  readonly seqNo: number
  readonly incarnation: number
  readonly node: string
}

export function encodeWitnessMessage(message: WitnessMessage): Uint8Array {
  const writer = beginFrame(TYPE[message.kind])
  writer.u32(message.seqNo)
  writeVarint(writer, message.incarnation)
  writeName(writer, message.node)
  return endFrame(writer)
}

/** Whether the first two bytes are those of one of these messages. */
export function isWitnessMessage(payload: Uint8Array): boolean {
  return payload[0] === OWN_TAG && READ[payload[1] ?? 0] !== undefined
}

/** Reads one message, E7 first. Never throws. */
export function decodeWitnessMessage(payload: Uint8Array): WitnessMessage | DropReason {
  return decodeFrame(payload, READ)
}

const READ: FrameReaders<WitnessMessage> = {
  [TYPE.request]: (reader) => read('request', reader),
  [TYPE.refused]: (reader) => read('refused', reader),
}

function read(kind: WitnessMessage['kind'], reader: ByteReader): WitnessMessage {
  return { kind, seqNo: reader.u32(), incarnation: readVarint(reader), node: readName(reader) }
}
