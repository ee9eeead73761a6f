// The messages inside a tunnel. Each is a kind, the number of a stream or 0, and a body, with their
// length in front. They travel in the frames of links, which bind them to the connection.

import {
  LINK_FRAME_BYTES_MAX,
  LINK_LENGTH_BYTES,
  type LinkFrames,
} from '../../../core/wire/index.ts'
import { NO_BYTES } from '../links/parcel.ts'

/** Only append: members of other releases read these numbers, and ignore unknown ones. */
const KINDS = [
  'ping',
  /** Its number is 1 if datagrams wait for the sender. */
  'pong',
  /** The sender writes nothing more, and the receiver closes the connection. */
  'end',
  'packet',
  /** The results of a check of UDP. */
  'udp-blocked',
  'udp-works',
  /** The sender wants all packets by TCP. */
  'tcp-only',
  /** The sender, whose name is the body, also wants all streams through this tunnel. The number identifies its process. */
  'outbound-only',
  /** Asks for a trial connection to the sender, whose name is the body. Only a failure is answered. */
  'dial-me',
  'dial-failed',
  'stream-open',
  'stream-data',
  'stream-close',
  /** Another leaf, whose name is the body, advertises the address of the receiver. The number is 1 if it moves. */
  'address-shared',
  /** The leaf whose name is the body keeps that address, and the receiver must move. Only for a leaf that has identified its process. */
  'address-taken',
  /** The sender asks whether an earlier leaf at the address of the receiver still runs. */
  'address-contested',
] as const

export type TunnelMessageKind = (typeof KINDS)[number]

export interface TunnelMessage {
  readonly kind: TunnelMessageKind
  readonly number: number
  readonly body: Uint8Array
}

const LENGTH_BYTES = 4
const HEAD_BYTES = 5

export function encodeTunnelMessage(
  kind: TunnelMessageKind,
  body = NO_BYTES,
  number = 0,
): Uint8Array {
  const bytes = new Uint8Array(LENGTH_BYTES + HEAD_BYTES + body.length)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, HEAD_BYTES + body.length)
  view.setUint8(LENGTH_BYTES, KINDS.indexOf(kind))
  view.setUint32(LENGTH_BYTES + 1, number)
  bytes.set(body, LENGTH_BYTES + HEAD_BYTES)
  return bytes
}

/** Reads a message without its length; undefined if it is too short or of an unknown kind. */
export function decodeTunnelMessage(bytes: Uint8Array): TunnelMessage | undefined {
  const kind = KINDS[bytes[0] ?? 0]
  if (kind === undefined || bytes.length < HEAD_BYTES) return undefined
  const number = new DataView(bytes.buffer, bytes.byteOffset).getUint32(1)
  return { kind, number, body: bytes.slice(HEAD_BYTES) }
}

/** Cuts an encoded message into frames. */
export function* framesOf(message: Uint8Array, frames: LinkFrames): Iterable<Uint8Array> {
  for (let at = 0; at < message.length; at += LINK_FRAME_BYTES_MAX) {
    const content = message.subarray(at, at + LINK_FRAME_BYTES_MAX)
    const frame = new Uint8Array(LINK_LENGTH_BYTES + content.length)
    frame.set(content, LINK_LENGTH_BYTES)
    yield frames.pack(frame)
  }
}
