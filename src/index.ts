// The entry point `hearsay`: `createNode` and the types of a node, for applications.

import type { Node, NodeEvent, NodeOptions } from './host/index.ts'

/**
 * Starts a node. Resolves when it has joined its cluster and has the shared values, or is the first member. After 90 s
 * plus `aloneAfterMs`, it rejects with `HEARSAY_TIMEOUT` and the cause. It also rejects with `HEARSAY_CONFIG`, which lists
 * every wrong option, with `HEARSAY_BIND_FAILED`, or with `HEARSAY_DATA_DIR`. A rejection leaves nothing open.
 * @example
 * import { createNode } from 'hearsay'
 *
 * const keyring = [process.env.HEARSAY_KEY ?? '']
 * const node = await createNode({ name: 'api-1', label: 'shop', keyring, join: ['10.0.0.4', 'dns:gossip.shop.svc'] })
 * await node.leave()
 */
export async function createNode(options: NodeOptions = {}): Promise<Node> {
  // Programs and test files that import hearsay, and start no node, do not wait for this.
  const [{ Core }, { openNode }] = await Promise.all([
    import('./core/index.ts'),
    import('./node/index.ts'),
  ])
  return await openNode(options, (config, parts) => new Core(config, parts))
}

/** The type `Node`, under a name that the types of browsers do not have. */
export type HearsayNode = Node
/** The type `NodeEvent`, named like `HearsayNode`. */
export type HearsayEvent = NodeEvent

export {
  type Application,
  type EvictionReason,
  type Evidence,
  HearsayError,
  type HearsayErrorCode,
  type Laggard,
  type Profile,
  type StateStats,
} from './core/index.ts'
export type * from './host/api/keys-api.ts'
export type * from './host/api/messages-api.ts'
export type * from './host/api/once-api.ts'
export type * from './host/api/ownership-api.ts'
export type * from './host/api/presence-api.ts'
export type * from './host/api/state-api.ts'
export type { StateStore } from './host/api/store-api.ts'
export type * from './host/api/tracing-api.ts'
export type {
  CoverageReport,
  EventOfKind,
  JoinResult,
  LeaveOptions,
  Logger,
  Member,
  MemberFilter,
  MemberStatus,
  Node,
  NodeEvent,
  NodeEventKind,
  NodeOptions,
  Ready,
  Unfinished,
  ViewReport,
  Waiting,
  Why,
} from './host/index.ts'
export { codecs } from './host/index.ts'
