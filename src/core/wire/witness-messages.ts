// The messages by which a member asks a witness whether the port of a third member refuses
// connections, and the lists of members whose ports have refused. Sent only to members that announce hearsay.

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

/** A proven crash. Members are named by their positions on the ring. */
export interface ListedCrash {
  readonly position: number
  readonly incarnation: number
  /** The first member that its port has refused. */
  readonly accuser: number
}

/** Refusals that answer no request, so they have the sequence number 0. */
interface CrashList {
  readonly kind: 'list'
  readonly crashes: readonly ListedCrash[]
}

/** Two positions and an incarnation. */
export const listedBytes = ({ incarnation }: ListedCrash) =>
  8 + Math.ceil(Math.log2(incarnation + 2) / 7)

export function encodeWitnessMessage(message: WitnessMessage | CrashList): Uint8Array {
  if (message.kind === 'list') return encodeList(message)
  const writer = beginFrame(TYPE[message.kind])
  writer.u32(message.seqNo)
  writeVarint(writer, message.incarnation)
  writeName(writer, message.node)
  return endFrame(writer)
}

function encodeList({ crashes }: CrashList): Uint8Array {
  const writer = beginFrame(TYPE.refused)
  writer.u32(0)
  for (const { position, incarnation, accuser } of crashes) {
    writer.u32(position)
    writeVarint(writer, incarnation)
    writer.u32(accuser)
  }
  return endFrame(writer)
}

/** Whether the first two bytes are those of one of these messages. */
export function isWitnessMessage(payload: Uint8Array): boolean {
  return payload[0] === OWN_TAG && READ[payload[1] ?? 0] !== undefined
}

/** Reads one message, E7 first. Never throws. */
export function decodeWitnessMessage(payload: Uint8Array): WitnessMessage | CrashList | DropReason {
  return decodeFrame(payload, READ)
}

const READ: FrameReaders<WitnessMessage | CrashList> = {
  [TYPE.request]: (reader) => read('request', reader),
  [TYPE.refused]: (reader) => read('refused', reader),
}

function read(kind: WitnessMessage['kind'], reader: ByteReader): WitnessMessage | CrashList {
  const seqNo = reader.u32()
  if (kind === 'request' || seqNo !== 0)
    return { kind, seqNo, incarnation: readVarint(reader), node: readName(reader) }
  const crashes: ListedCrash[] = []
  while (reader.left > 0 && reader.failure === undefined)
    crashes.push({ position: reader.u32(), incarnation: readVarint(reader), accuser: reader.u32() })
  return { kind: 'list', crashes }
}
