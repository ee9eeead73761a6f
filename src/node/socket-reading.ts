// Lets TCP sockets read into one buffer that is used again, by the option `onread` of node:net. Otherwise
// Node allocates 64 KiB for each read and passes it through a readable stream, which slows large
// messages down by a sixth.

import type net from 'node:net'
import { nodeNet } from './builtins.ts'
import { isNodeJs } from './runtime.ts'

/** Takes bytes that are valid only during the call. */
export type Read = (bytes: Uint8Array) => void

const BUFFER_BYTES = 256 * 1024
/** Bun and Deno have sockets of their own behind node:net. */
const IS_NODE = isNodeJs(process.versions)

/** All sockets share it: each read is handled before the next one begins. */
let shared: Uint8Array | undefined

function onreadOf(read: Read): net.OnReadOpts {
  shared ??= new Uint8Array(BUFFER_BYTES)
  const buffer = shared
  const callback = (length: number) => {
    read(buffer.subarray(0, length))
    return true
  }
  return { buffer, callback }
}

/** Opens a connection, and passes what arrives to `read`. */
export function dial(host: string, port: number, read: Read): net.Socket {
  const options = { host, port, noDelay: true }
  if (!IS_NODE) return readChunks(nodeNet().connect(options), read)
  return nodeNet().connect({ ...options, onread: onreadOf(read) })
}

/**
 * Passes what arrives on an accepted, paused socket to `read`, and returns the socket to go on with.
 * Servers have no option `onread`, so the handle moves to a new socket, as it does between the processes of
 * node:cluster. Node does not document handles: if one looks different, the socket reads as usual.
 */
export function readAccepted(
  socket: net.Socket & { _handle?: (net.BoundSocket & { useUserBuffer?: unknown }) | null },
  read: Read,
): net.Socket {
  const handle = socket._handle
  if (!IS_NODE || typeof handle?.useUserBuffer !== 'function') return readChunks(socket, read)
  socket._handle = null
  const options = { handle, allowHalfOpen: false, onread: onreadOf(read) }
  // The server counts the first socket until the connection has ended.
  return new (nodeNet().Socket)(options).once('close', () => socket.destroy())
}

function readChunks(socket: net.Socket, read: Read): net.Socket {
  socket.on('data', ({ buffer, byteOffset, length }: Uint8Array) => {
    read(new Uint8Array(buffer, byteOffset, length))
  })
  return socket.resume()
}
