// The entry point `hearsay/socketio`: rooms and broadcasts of Socket.IO over several servers.

import type { Adapter } from 'socket.io-adapter'
import type { Node } from '../host/api/node-api.ts'
import { checkMs } from '../host/base/arguments.ts'
import { checkNames } from '../host/base/option-names.ts'
import { checkNode } from '../host/base/texts.ts'
import { HearsayAdapter } from './socketio/adapter.ts'
import { checkVersion } from './versions.ts'

/** The options of Socket.IO's Redis adapter that do not concern Redis. */
export interface SocketIoOptions {
  /** Only servers with the same key reach each other. Default `socket.io`. */
  readonly key?: string | undefined
  /** How long to wait for the answers of other servers, in milliseconds. Default 5000. */
  readonly requestsTimeout?: number | undefined
}

/**
 * Connects the Socket.IO servers of a cluster, one for each node and `key`. Returns the adapter class for the option
 * `adapter` of Socket.IO's `Server`.
 * @example
 * const io = new Server(httpServer, { adapter: socketIoAdapter(node) })
 */
export function socketIoAdapter(node: Node, options: SocketIoOptions = {}): typeof Adapter {
  const { key, requestsTimeout } = options
  checkVersion('socket.io-adapter')
  checkNames('socketIoAdapter', options)
  checkNode(node, 'topic')
  if (requestsTimeout) checkMs('requestsTimeout', requestsTimeout)
  // Socket.IO calls it with `new`, once for each of its namespaces.
  return class extends HearsayAdapter {
    constructor(namespace: unknown) {
      super(namespace, { node, key: key || 'socket.io', timeoutMs: requestsTimeout || 5000 })
    }
  }
}
