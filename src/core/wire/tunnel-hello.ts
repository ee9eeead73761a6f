// The message with which a stream becomes a tunnel: a connection that carries packets where UDP does
// not get through. It is sent as a memberlist user message, to members that announce hearsay.

import { Address } from '../base/address.ts'
import type { ByteReader } from '../base/bytes.ts'
import type { DropReason } from './limits.ts'
import { beginFrame, decodeFrame, endFrame } from './own-frame.ts'
import { OWN_TAG } from './own-messages.ts'
import { NONCE_BYTES } from './sealing.ts'

const TYPE = 0x28

/** The first message of a tunnel. */
export interface TunnelHello {
  /** The address that the sender advertises. */
  readonly from: Address
  /** Random; binds the frames that follow to this stream. */
  readonly nonce: Uint8Array
}

/** Writes the first message of a tunnel, E7 first. */
export function encodeTunnelHello({ from, nonce }: TunnelHello): Uint8Array {
  const writer = beginFrame(TYPE)
  writer.raw(nonce)
  writer.u16(from.port)
  writer.raw(from.ip)
  return endFrame(writer)
}

export function isTunnelHello(payload: Uint8Array): boolean {
  return payload[0] === OWN_TAG && payload[1] === TYPE
}

/** Never throws. The result does not refer to `payload`. */
export function decodeTunnelHello(payload: Uint8Array): TunnelHello | DropReason {
  return decodeFrame(payload, { [TYPE]: read })
}

function read(reader: ByteReader): TunnelHello | DropReason {
  const nonce = reader.take(NONCE_BYTES)
  const port = reader.u16()
  const ip = reader.take(reader.left)
  const isAddress = port > 0 && (ip.length === 4 || ip.length === 16)
  return isAddress ? { nonce, from: new Address(ip, port) } : 'msgpack'
}
