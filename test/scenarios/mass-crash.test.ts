// The budget for a mass crash, and what false reports may do in such a flood. The budget must also hold
// when the work makes the survivors late, as it does where they share processors.

import { expect, test } from 'vitest'
import type { MemberOptions } from '../../src/sim/index.ts'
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

test('all know of 50 crashes among 200 members within a second, from about one copy of each report', () => {
  const cost = crashAmongMembersThatNeed({ msPerInput: 0 })
  expect(cost).toMatchObject({ failures: PAIRS, crashes: PAIRS })
  expect(cost.knownMs).toBeLessThanOrEqual(seconds(1))
  expect(cost.packetsPerPair).toBeLessThan(2)
  expect(cost.copiesPerPair).toBeLessThan(1.5)
})

test('50 crashes among 200 members that fall behind cause no flood of checks or comparisons', () => {
  const cost = crashAmongMembersThatNeed({ msPerInput: 40 })
  expect(cost).toMatchObject({ failures: PAIRS, crashes: PAIRS })
  expect(cost.knownMs).toBeLessThan(seconds(13))
  expect(cost.packetsPerPair).toBeLessThan(2.7)
  expect(cost.exchangesPerSurvivor).toBeLessThan(0.5)
  expect(cost.relayedPerVictim).toBeLessThan(18)
})

function formed(count: number, options: MemberOptions = {}) {
  const stage = started(count, { compression: false, ...options })
  stage.joinEvery(0)
  stage.cluster.run(seconds(15))
  return stage
}

test('crashes that fill several lists reach all members without a comparison of tables', () => {
  const { cluster, joiners, machineOf, total } = formed(120, { packetBytesMax: 512 })
  const exchanges = total('push_pulls_dialled_total')
  for (const id of joiners.slice(0, 60)) kill(cluster, id)
  cluster.run(seconds(3))
  expect(cluster.living().map((id) => machineOf(id).size)).toEqual(Array(60).fill(60))
  expect(total('push_pulls_dialled_total') - exchanges).toBeLessThan(5)
})

test('members that reach both sides of a firewall fail nobody that it makes look crashed', () => {
  const { cluster, joiners, machineOf, total } = formed(100)
  const [ones, others, rest] = [joiners.slice(0, 40), joiners.slice(40, 80), joiners.slice(80)]
  const addressesOf = (ids: string[]) => ids.map((id) => cluster.address(id))
  cluster.network.rejectBetween(addressesOf(ones), addressesOf(others))
  for (const id of [...ones, ...others]) {
    const beyond = ones.includes(id) ? others : ones
    for (const name of machineOf(id).watched())
      if (beyond.includes(name)) cluster.command(id, { kind: 'link-lost', name })
  }
  cluster.run(seconds(4))
  expect(total('crashes_total')).toBeGreaterThan(100)
  expect(rest.filter((id) => (machineOf(id).counters().failures_total ?? 0) > 0)).toEqual([])

  cluster.heal()
  const isWhole = () => cluster.living().every((id) => machineOf(id).aliveCount === 100)
  expect(cluster.runUntil(isWhole, seconds(10))).toBeDefined()
})
