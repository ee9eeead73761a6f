// Real nodes on loopback which close at the end of their test.

import { onTestFinished } from 'vitest'
import { createNode, type Node, type NodeOptions } from '../../src/index.ts'

const STEADY: NodeOptions = {
  label: 'test',
  bind: '127.0.0.1:0',
  gossipIntervalMs: 20,
  logger: false,
  // Many tests start unrelated nodes with one label.
  state: { durability: 'none' },
}

/** Only for tests that wait for a failure: on a busy machine, healthy members miss these limits. */
export const FAST: NodeOptions = {
  ...STEADY,
  profile: 'local',
  probeIntervalMs: 100,
  probeTimeoutMs: 40,
  suspicionMult: 2,
}

/** Closes a node after the test. */
export function kept(node: Node): Node {
  onTestFinished(() => node.close())
  return node
}

/** A node that gossips quickly, and has the default time limits. */
export async function create(options: NodeOptions = {}): Promise<Node> {
  return kept(await createNode({ ...STEADY, ...options }))
}
