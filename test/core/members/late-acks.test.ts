// A busy node accuses no member that only answers late: one that sends packets, and whose host accepts streams.

import { expect, test } from 'vitest'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

/** The time until the first probe fails, for a member that never acks. `Infinity` if none fails within 10 s. */
function firstFailureMs(scene: { lagMs: number; sends: boolean; accepts: boolean }): number {
  const rig = new Rig({ pushPullIntervalMs: 0 })
  const peer = peerAddress(2)
  const tick = () => {
    rig.now = Math.max(rig.now, rig.core.deadline) + scene.lagMs
    return rig.step({ kind: 'tick' })
  }
  for (let count = 0; count < 5; count++) tick()
  rig.packet(peer, aliveOf('n2', peer))
  const startMs = rig.now
  while (rig.now < startMs + 10_000) {
    for (const effect of tick()) {
      if (scene.accepts && effect.kind === 'open')
        rig.step({ kind: 'opened', stream: effect.stream, peer })
    }
    if (rig.count('probes_failed_total') > 0) return rig.now - startMs
    if (scene.sends) rig.packet(peer, aliveOf('n2', peer))
  }
  return Number.POSITIVE_INFINITY
}

test('a busy node fails no probe of a member that sends packets and accepts the stream', () => {
  expect(firstFailureMs({ lagMs: 100, sends: true, accepts: true })).toBe(Number.POSITIVE_INFINITY)
})

test.each([
  { kind: 'frozen', lagMs: 100, sends: false, accepts: true },
  { kind: 'unreachable', lagMs: 100, sends: true, accepts: false },
  { kind: 'lost', lagMs: 100, sends: false, accepts: false },
])('a busy node fails the first probe of a member that is $kind', (scene) => {
  expect(firstFailureMs(scene)).toBeLessThan(3000)
})

test('a node with time to spare fails the first probe without an ack', () => {
  expect(firstFailureMs({ lagMs: 0, sends: true, accepts: true })).toBeLessThan(3000)
})
