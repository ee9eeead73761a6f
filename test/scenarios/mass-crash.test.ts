// The budget for a mass crash. Each survivor pings each victim once, and all else shares few packets.
// That must also hold when the work makes the survivors late, as it does where they share processors.

import { expect, test } from 'vitest'
import { kill } from '../../src/sim/watchers.ts'
import { started } from './mass-start.ts'
import { seconds } from './scenario.ts'

const [SURVIVORS, VICTIMS] = [150, 50]
const PAIRS = SURVIVORS * VICTIMS

/** Kills a quarter of the members, and runs until three seconds after all know. */
function crashAmongMembersThatNeed({ msPerInput }: { readonly msPerInput: number }) {
  const stage = started(SURVIVORS + VICTIMS, { compression: false })
  const { cluster, joiners, machineOf, total } = stage
  stage.joinEvery(0)
  cluster.run(seconds(15))
  for (const id of cluster.living()) cluster.slow(id, msPerInput)
  cluster.run(seconds(3))
  const sumOf = (name: string) => {
    const before = total(name)
    return () => total(name) - before
  }
  const packets = sumOf('packets_sent_total')
  const copies = sumOf('membership_copies_sent_total')
  const exchanges = sumOf('push_pulls_dialled_total')
  const relayed = sumOf('relays_total')
  for (const id of joiners.slice(0, VICTIMS)) kill(cluster, id)
  const allKnow = () => cluster.living().every((id) => machineOf(id).size === SURVIVORS)
  const knownMs = cluster.runUntil(allKnow, seconds(60))
  cluster.run(seconds(3))
  return {
    knownMs,
    failures: total('failures_total'),
    crashes: total('crashes_total'),
    packetsPerPair: packets() / PAIRS,
    copiesPerPair: copies() / PAIRS,
    exchangesPerSurvivor: exchanges() / SURVIVORS,
    relayedPerVictim: relayed() / VICTIMS,
  }
}

test('all know of 50 crashes among 200 members within a second, from few copies of each report', () => {
  const cost = crashAmongMembersThatNeed({ msPerInput: 0 })
  expect(cost).toMatchObject({ failures: PAIRS, crashes: PAIRS })
  expect(cost.knownMs).toBeLessThanOrEqual(seconds(1))
  expect(cost.packetsPerPair).toBeLessThan(2.8)
  expect(cost.copiesPerPair).toBeLessThan(9)
})

test('50 crashes among 200 members that fall behind cause no flood of checks or comparisons', () => {
  const cost = crashAmongMembersThatNeed({ msPerInput: 40 })
  expect(cost).toMatchObject({ failures: PAIRS, crashes: PAIRS })
  expect(cost.knownMs).toBeLessThan(seconds(10))
  expect(cost.packetsPerPair).toBeLessThan(3.5)
  expect(cost.exchangesPerSurvivor).toBeLessThan(0.5)
  expect(cost.relayedPerVictim).toBeLessThan(18)
})
