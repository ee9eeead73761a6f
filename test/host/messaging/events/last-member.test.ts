// The leave of a member that no other could take its events from.

import { expect, test, vi } from 'vitest'
import { simCluster } from '../../../../src/testing/index.ts'

test.each([
  { nodes: 1, events: 65, bytes: 10 },
  { nodes: 1, events: 5000, bytes: 10 },
  { nodes: 1, events: 65, bytes: 5000 },
  { nodes: 2, events: 65, bytes: 10 },
])(
  'the last of $nodes members leaves nothing unfinished after $events events of $bytes bytes',
  async ({ nodes, events, bytes }) => {
    await using cluster = await simCluster({ nodes })
    const node = cluster.node('n1')
    for (const other of cluster.nodes.slice(1)) await cluster.complete(other.leave())
    for (let at = 0; at < events; at++)
      await cluster.complete(node.broadcast('tick', 'x'.repeat(bytes)))
    const onUnfinished = vi.fn()
    await cluster.complete(node.leave({ onUnfinished }))
    expect(onUnfinished).not.toHaveBeenCalled()
  },
)
