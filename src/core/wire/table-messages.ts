// hearsay's own messages about member tables: those in the user state of a push/pull, and the head of
// a packet of joins. They are sent only to members that announce hearsay.

import type { ByteReader } from '../base/bytes.ts'
import { PUSH_PULL_NODES_HARD_MAX } from './limits.ts'
import { NODE_STATE, type NodeState } from './node-state.ts'
import {
  beginFrame,
  decodeFrame,
  endFrame,
  FRAME_CRC_BYTES,
  type FrameReaders,
} from './own-frame.ts'

const TYPE = { digest: 0x20, wanted: 0x21, referral: 0x22 } as const

export type TableMessage =
  /** The checksums of the asker's alive rows, or those of them that the answering member lacks. */
  | { readonly kind: 'digest' | 'wanted'; readonly checksums: readonly number[] }
  /** The answer of a busy seed: join this member instead. */
  | { readonly kind: 'referral'; readonly member: NodeState }

const READERS: FrameReaders<TableMessage> = {
  [TYPE.digest]: (reader) => ({ kind: 'digest', checksums: readChecksums(reader) }),
  [TYPE.wanted]: (reader) => ({ kind: 'wanted', checksums: readChecksums(reader) }),
  [TYPE.referral]: (reader) => ({ kind: 'referral', member: NODE_STATE.read(reader) }),
}

export function encodeTableMessage(message: TableMessage): Uint8Array {
  const writer = beginFrame(TYPE[message.kind])
  if (message.kind === 'referral') NODE_STATE.write(writer, message.member)
  else for (const checksum of message.checksums) writer.u32(checksum >>> 0)
  return endFrame(writer)
}

/** Returns undefined for any other user state, such as that of Serf or Alertmanager. */
export function decodeTableMessage(userState: Uint8Array): TableMessage | undefined {
  const message = decodeFrame(userState, READERS)
  return typeof message === 'string' ? undefined : message
}

function readChecksums(reader: ByteReader): readonly number[] {
  const checksums: number[] = []
  while (reader.left >= 4 && checksums.length < PUSH_PULL_NODES_HARD_MAX) {
    checksums.push(reader.u32() | 0)
  }
  return checksums
}

/** The type of a batch of events. One without events has only its span, and heads a packet of joins. */
export const BATCH_TYPE = 15
const JOINS_HEAD_BYTES = 2 + 4 + FRAME_CRC_BYTES

interface JoinsHead {
  readonly span: number
}

const HEAD_READERS: FrameReaders<JoinsHead> = { [BATCH_TYPE]: (reader) => ({ span: reader.u32() }) }

export function encodeJoinsHead(span: number): Uint8Array {
  const writer = beginFrame(BATCH_TYPE)
  writer.u32(span)
  return endFrame(writer)
}

/** Returns undefined for any other message. */
export function decodeJoinsHead(payload: Uint8Array): JoinsHead | undefined {
  const head = payload.length === JOINS_HEAD_BYTES && decodeFrame(payload, HEAD_READERS)
  return typeof head === 'object' ? head : undefined
}
