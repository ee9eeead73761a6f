// An acknowledgement can reach the wrong member. Generations of two members may be equal, so only
// the name of the receiver in the message shows that.

import { expect, test } from 'vitest'
import { encodeSync } from '../../../src/core/wire/state-messages.ts'
import { hearsayMeta } from '../hearsay-meta.ts'
import { aliveOf, HEARD, peerAddress, Rig } from '../rig.ts'

const PEER = peerAddress(2)

test('an acknowledgement for another member is ignored', () => {
  const rig = new Rig({ probeIntervalMs: 0 })
  rig.packet(PEER, aliveOf('peer', PEER, { meta: hearsayMeta() }))
  rig.command({ kind: 'state-set', key: 'k', value: Uint8Array.of(1) })
  const laggards = () => rig.core.state.stats().laggards
  expect(laggards()).toBe(1)
  const own = rig.core.state.stats().own
  const reach = { ...HEARD, generation: own?.generation ?? 0, base: own?.version ?? 0 }
  const head = { hops: 1, salt: 1, equalMask: 0, pullMask: 0 }
  const acknowledge = (to: number) => {
    const payload = encodeSync({ ...head, acknowledged: { ...reach, to } }, [])
    rig.packet(PEER, { kind: 'user', payload })
  }
  acknowledge(HEARD.to + 1)
  expect([laggards(), rig.count('rx_drop_state_astray_total')]).toEqual([1, 1])
  acknowledge(HEARD.to)
  expect(laggards()).toBe(0)
})
