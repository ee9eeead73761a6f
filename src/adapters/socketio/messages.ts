// The messages between Socket.IO servers. They have the numbers and fields of Socket.IO's
// `ClusterAdapter`.

import type { BroadcastFlags, BroadcastOptions } from 'socket.io-adapter'
import { packValue } from '../values.ts'

export const TYPE = {
  broadcast: 3,
  join: 4,
  leave: 5,
  disconnect: 6,
  fetchSockets: 7,
  sockets: 8,
  serverSideEmit: 9,
  serverAck: 10,
  clientCount: 11,
  clientAck: 12,
  /** Replaces an answer that cannot be sent. `ClusterAdapter` ignores it. */
  failure: 100,
} as const

/** The sockets that a message concerns. */
interface Selection {
  readonly rooms: readonly string[]
  readonly except: readonly string[]
  readonly flags: BroadcastFlags
}

export interface Data {
  /** Present if the sender waits for an answer. */
  readonly requestId?: string | undefined
  readonly opts?: Selection
  readonly packet?: unknown
  readonly rooms?: readonly string[]
  readonly close?: boolean
  /** Allows the answer to `fetchSockets` to be one entry with all rooms. */
  readonly roomsOnly?: boolean
  readonly sockets?: readonly { readonly rooms: readonly string[] }[]
  readonly clientCount?: number
  readonly failure?: string
}

export interface ServerMessage {
  readonly type: number
  readonly nsp: string
  readonly data: Data
}

/** The Redis adapter uses MessagePack for packets to and from clients, and JSON for the rest. There, errors keep their messages too. */
export function packMessage(message: ServerMessage): Uint8Array {
  const isPacket = message.type === TYPE.broadcast || message.type === TYPE.clientAck
  return packValue(message, isPacket ? ['date', 'number'] : ['error'])
}

export function selectionOf({ rooms, except, flags = {} }: BroadcastOptions): Selection {
  return { rooms: [...rooms], except: [...(except ?? [])], flags }
}

export function optionsOf({ opts }: Data): BroadcastOptions {
  return { rooms: new Set(opts?.rooms), except: new Set(opts?.except), flags: opts?.flags ?? {} }
}
