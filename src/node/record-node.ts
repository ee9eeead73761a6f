// Starts a node and records its inputs, so that they can be replayed. For tools that look for the
// cause of a rare failure.

import { Core } from '../core/index.ts'
import { type Node, type NodeOptions, realClock, recordable, recorded } from '../host/index.ts'
import { openNode } from './open-node.ts'

/**
 * Starts a node as `createNode` does, and passes its recording to `write` line by line, without
 * line ends. Rejects as `createNode` does.
 */
export function openRecordedNode(
  options: NodeOptions,
  write: (line: string) => void,
): Promise<Node> {
  const seed = realClock().seed()
  return openNode(
    options,
    (given, parts) => {
      const config = recordable(given)
      const hasAutomaticKey = options.keyring === undefined && config.keyring.length > 0
      return recorded(new Core(config, parts), { config, seed, write, hasAutomaticKey })
    },
    { seed },
  )
}
