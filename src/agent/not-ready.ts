// Says why a node is not ready, for probes. They need no token, so the text names no address.

import type { Node } from '../host/api/node-api.ts'
import { isOutvoted } from '../host/base/is-leaving.ts'

export function notReadyText(node: Node): string {
  if (isOutvoted(node)) return 'is cut off, and the other members go on without it'
  return node.members().length > 1
    ? 'has found members, but is not accepted or lacks the shared values; its log has the cause'
    : 'has not joined a cluster yet'
}
