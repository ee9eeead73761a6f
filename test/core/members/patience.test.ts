// In a large cluster, a busy node waits longer before it suspects a member.

import { expect, test } from 'vitest'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

test.each([
  { members: 10, lagMs: 400, seconds: 1 },
  { members: 200, lagMs: 0, seconds: 1 },
  { members: 200, lagMs: 400, seconds: 4 },
])(
  'among $members, a probe after a lag of $lagMs ms takes $seconds s',
  ({ members, lagMs, seconds }) => {
    const rig = new Rig({ pushPullIntervalMs: 0, gossipIntervalMs: 0 })
    rig.now = rig.core.deadline + lagMs
    rig.step({ kind: 'tick' })
    for (let at = 2; at < members + 2; at++)
      rig.packet(peerAddress(at), aliveOf(`m${at}`, peerAddress(at)))
    while (rig.count('probes_total') === 0) rig.run(50)
    const startMs = rig.now
    while (rig.count('probes_failed_total') === 0) rig.run(50)
    expect(Math.round((rig.now - startMs) / 1000)).toBe(seconds)
  },
)
