// The entry point `hearsay/mqemitter`: an MQEmitter over several processes, for Mercurius and Aedes.

import type { EventEmitter } from 'node:events'
import type { MQEmitter } from 'mqemitter'
import type { Node } from '../host/api/node-api.ts'
import { checkNames } from '../host/base/option-names.ts'
import { checkNode } from '../host/base/texts.ts'
import { HearsayEmitter } from './mqemitter/emitter.ts'
import { checkVersion } from './versions.ts'

/** The options of `mqemitter`, and a name. */
export interface MqEmitterOptions {
  /** Emitters with the same name receive each other's messages. Default `default`. */
  readonly name?: string
  readonly concurrency?: number
  readonly matchEmptyLevels?: boolean
  readonly separator?: string
  readonly wildcardOne?: string
  readonly wildcardSome?: string
}

/**
 * Returns an emitter whose messages also reach the emitters of all other members, in the order in which each member sent
 * them. One emitter of each name belongs to a node. `state` emits `error` for a refused message without a callback.
 * @example
 * await app.register(mercurius, { schema, subscription: { emitter: mqEmitter(node) } })
 */
export function mqEmitter(
  node: Node,
  options: MqEmitterOptions = {},
): MQEmitter & { readonly state: EventEmitter } {
  const { name = 'default', ...others } = options
  checkVersion('mqemitter')
  checkNode(node, 'topic')
  checkNames('mqEmitter', options)
  return new HearsayEmitter(node, name, others)
}
