// In a large cluster, a busy node waits longer before it suspects a member, and no table causes a flood of checks.

import { expect, test } from 'vitest'
import { encodeMessage } from '../../../src/core/wire/messages.ts'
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

test('a table that lacks 30 members causes 16 checks', () => {
  const rig = new Rig({ probeIntervalMs: 600_000, pushPullIntervalMs: 40_000, tcpPings: false })
  for (let at = 2; at < 32; at++) rig.packet(peerAddress(at), aliveOf(`m${at}`, peerAddress(at)))
  rig.run(31_000)
  const nextDial = () => rig.run(100).find((one) => one.kind === 'open')
  let open = nextDial()
  while (open === undefined) open = nextDial()
  const { stream, to: peer } = open
  const table = { kind: 'pushPull', join: false, nodes: [], userState: new Uint8Array(0) } as const
  rig.step({ kind: 'opened', stream, peer })
  rig.step({ kind: 'received', stream, bytes: encodeMessage(table) })
  rig.run(10)
  expect(rig.count('crash_checks_total')).toBe(16)
})
