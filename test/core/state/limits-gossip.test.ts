// Tests the limit on gossiped bytes a second, however much is written. Anti-entropy sends the rest.

import { expect, test } from 'vitest'
import { hearsayMeta } from '../hearsay-meta.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

/** Two windows of writes to 19 members that are no relays, and further copies of them. */
const BYTES_A_SECOND = 2 * 98_304 * 19 + 262_144
const STEP_MS = 5
const VALUE = new Uint8Array(800)

/** A core with 19 other members that writes `keysAStep` keys each 5 ms for two seconds. */
function writing(keysAStep: number): Rig {
  const options = { probeIntervalMs: 0, stateSyncIntervalMs: 0, compression: false }
  const rig = new Rig(options)
  const meta = hearsayMeta()
  for (let at = 2; at < 21; at++) {
    rig.packet(peerAddress(at), aliveOf(`m${at}`, peerAddress(at), { meta }))
  }
  rig.run(2000)
  for (let step = 0; step < 2000 / STEP_MS; step++) {
    for (let at = 0; at < keysAStep; at++) {
      rig.command({ kind: 'state-set', key: `k${(step % 100) * 100 + at}`, value: VALUE })
    }
    rig.run(STEP_MS)
  }
  return rig
}

test('a single write is sent at once', () => {
  const rig = writing(0)
  rig.command({ kind: 'state-set', key: 'k', value: VALUE })
  rig.run(1000)
  expect(rig.count('state_bytes_sent_total')).toBeGreaterThan(0)
  expect(rig.count('state_rumors_rationed_total')).toBe(0)
})

test('a node whose neighbours confirm nothing sends two windows a second, and counts the rest', () => {
  const rig = writing(15)
  expect(rig.count('state_bytes_sent_total') / BYTES_A_SECOND).toBeCloseTo(2, 0)
  expect(rig.count('state_rumors_rationed_total')).toBeGreaterThan(0)
  expect(rig.count('state_rumors_crowded_out_total')).toBeGreaterThan(0)
})
