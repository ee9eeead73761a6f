// Tests that replicated state does less while the event loop is overloaded.

import { expect, test } from 'vitest'
import { Overload } from '../../../src/core/state/overload.ts'
import { encodeSync } from '../../../src/core/wire/state-messages.ts'
import { hearsayMeta } from '../hearsay-meta.ts'
import { aliveOf, HEARD, peerAddress, Rig } from '../rig.ts'

const PEER = peerAddress(2)

test('an overload begins with a tick over 200 ms late, and ends a second after the last', () => {
  const overload = new Overload()
  expect([overload.note(200, 0), overload.isOn(0)]).toEqual([false, false])
  expect([overload.note(201, 10), overload.isOn(10)]).toEqual([true, true])
  expect([overload.note(5000, 500), overload.note(0, 1000)]).toEqual([false, false])
  expect([overload.isOn(1499), overload.isOn(1500)]).toEqual([true, false])
})

/** A core with one other member and one key. */
function sharing(): Rig {
  const rig = new Rig({ probeIntervalMs: 0 })
  rig.packet(PEER, aliveOf('peer', PEER, { meta: hearsayMeta() }))
  rig.command({ kind: 'state-set', key: 'k', value: Uint8Array.of(1) })
  rig.run(3000)
  return rig
}

/** Runs for `ms`, with each tick late by `lagMs`. */
function runLate(rig: Rig, ms: number, lagMs: number): void {
  const end = rig.now + ms
  while (rig.now < end) {
    rig.now = Math.max(rig.now, rig.core.deadline + lagMs)
    rig.step({ kind: 'tick' })
  }
}

/** The peer has more changes than packets can carry. Returns whether the core starts a pull. */
function pulls(rig: Rig): boolean {
  const sync = { hops: 0, salt: 1, equalMask: 0, pullMask: 0xffff, acknowledged: HEARD }
  const effects = rig.packet(PEER, { kind: 'user', payload: encodeSync(sync, []) })
  return effects.some(({ kind }) => kind === 'open')
}

for (const { lagMs, least, most } of [
  { lagMs: 0, least: 18, most: 22 },
  { lagMs: 200, least: 15, most: 22 },
  { lagMs: 201, least: 4, most: 6 },
  { lagMs: 1000, least: 3, most: 6 },
]) {
  test(`ticks ${lagMs} ms late leave ${least} to ${most} comparisons in 20 s`, () => {
    const rig = sharing()
    runLate(rig, 500, lagMs)
    const before = rig.count('state_syncs_total')
    runLate(rig, 20_000, lagMs)
    const count = rig.count('state_syncs_total') - before
    expect(count).toBeGreaterThanOrEqual(least)
    expect(count).toBeLessThanOrEqual(most)
  })
}

test('no pull starts in the first second of late ticks', () => {
  const rig = sharing()
  runLate(rig, 200, 250)
  expect(pulls(rig)).toBe(false)
  expect(rig.count('state_strained_total')).toBe(1)
  const before = rig.count('state_syncs_total')
  rig.run(1500)
  // The first comparison follows at once.
  expect(rig.count('state_syncs_total')).toBeGreaterThan(before)
  expect(pulls(rig)).toBe(true)
  expect(rig.count('state_strained_total')).toBe(1)
})
