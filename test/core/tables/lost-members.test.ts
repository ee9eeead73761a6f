// Which of the members that failed the healer pings next, and how many it remembers.

import { expect, test } from 'vitest'
import { Random } from '../../../src/core/base/random.ts'
import { type Failed, LostMembers } from '../../../src/core/kernel/tables/lost-members.ts'
import { peerAddress } from '../rig.ts'

const ROUND = 30_000
const HOUR = 3_600_000
const DAY = 24 * HOUR
const START = 100 * DAY

function failed(name: string, { livedMs = HOUR, sinceMs = START } = {}): Failed {
  return { name, address: peerAddress(2), aliveSinceMs: sinceMs - livedMs, sinceMs }
}

/** Chooses as a member of a small cluster does. */
function chooser(lost: LostMembers, seed = 1): (now: number) => readonly string[] {
  const random = new Random(seed)
  return (now) =>
    lost.choose(now, ROUND, { random, share: 1, hasAddress: () => true }).map(({ name }) => name)
}

function many(count: number, given?: Parameters<typeof failed>[1]): LostMembers {
  const lost = new LostMembers()
  for (let i = 0; i < count; i++) lost.add(failed(`dead-${i}`, given))
  return lost
}

test('the member that failed last is searched in every round', () => {
  const lost = many(500, { livedMs: DAY })
  lost.add(failed('last', { livedMs: 1000, sinceMs: START + 1 }))
  const choose = chooser(lost)
  for (let round = 1; round <= 10; round++) expect(choose(START + round * ROUND)).toContain('last')
})

test('a member with a long life is searched in every round, even if many have failed since', () => {
  const lost = many(1)
  lost.add(failed('lasting', { livedMs: 10 * DAY }))
  for (let i = 0; i < 500; i++) lost.add(failed(`later-${i}`, { sinceMs: START + 1 + i }))
  const choose = chooser(lost)
  for (let round = 1; round <= 10; round++) {
    expect(choose(START + round * ROUND)).toContain('lasting')
  }
})

test('every failed member is searched, and each round is limited', () => {
  const choose = chooser(many(400))
  const asked = new Set<string>()
  for (let round = 1; round <= 25; round++) {
    const chosen = choose(START + round * ROUND)
    expect(chosen.length).toBeLessThanOrEqual(24)
    for (const name of chosen) asked.add(name)
  }
  expect(asked.size).toBe(400)
})

test('two members with the same failed members start with different ones', () => {
  const [one, other] = [1, 2].map((seed) => chooser(many(400), seed)(START + ROUND))
  expect(one).not.toEqual(other)
})

test('over hours a member is searched in fewer rounds, but at least in every fourth', () => {
  const choose = chooser(many(1))
  const askedFrom = (fromMs: number) => {
    let count = 0
    for (let round = 0; round < 40; round++) count += choose(fromMs + round * ROUND).length
    return count
  }
  expect(askedFrom(START + ROUND)).toBe(40)
  expect(askedFrom(START + 1.2 * HOUR)).toBe(20)
  expect(askedFrom(START + 5 * HOUR)).toBe(10)
  expect(askedFrom(START + 20 * DAY)).toBe(10)
})

test('a large cluster shares the work', () => {
  const lost = many(100)
  const random = new Random(3)
  let count = 0
  for (let round = 1; round <= 100; round++) {
    const choice = { random, share: 8 / 1000, hasAddress: () => true }
    count += lost.choose(START + round * ROUND, ROUND, choice).length
  }
  expect(count).toBeGreaterThan(40)
  expect(count).toBeLessThan(160)
})

test('a failed member is searched for thirty days', () => {
  const lost = many(1)
  lost.expire(START + 30 * DAY)
  expect(lost.size).toBe(1)
  lost.expire(START + 30 * DAY + 1)
  expect(lost.size).toBe(0)
})

test('of 100,000 failed members the newest are kept, and those that were alive longest', () => {
  const lost = new LostMembers()
  lost.add(failed('lasting', { livedMs: 10 * DAY }))
  for (let i = 1; i <= 100_000; i++)
    lost.add(failed(`spot-${i}`, { livedMs: 1000, sinceMs: START + i }))
  expect(lost.size).toBeLessThanOrEqual(1250)
  const chosen = chooser(lost)(START + DAY)
  expect(chosen).toContain('lasting')
  expect(chosen).toContain('spot-100000')
})

test('a member that fails again counts as a new failure', () => {
  const lost = many(500)
  lost.add(failed('dead-7', { livedMs: 1, sinceMs: START + HOUR }))
  expect(lost.size).toBe(500)
  expect(chooser(lost)(START + HOUR + ROUND)).toContain('dead-7')
})

test('short-lived members are forgotten after a day, except the four that lived longest', () => {
  const lost = many(10, { livedMs: HOUR })
  for (let i = 1; i <= 100; i++) lost.add(failed(`job-${i}`, { livedMs: i * 1000 }))
  lost.expireShortLived(START + DAY)
  expect(lost.size).toBe(110)
  lost.expireShortLived(START + DAY + 1)
  expect([lost.size, lost.has('job-97'), lost.has('job-96')]).toEqual([14, true, false])
})

test.each([
  ['for an hour if it was lost together with known ones', 5000, 121],
  ['twice if it was lost alone', HOUR, 2],
])('a member that never sent anything is searched %s', (_, apartMs, tries) => {
  const lost = many(2, { sinceMs: START - apartMs })
  lost.add({ ...failed('unseen'), isUnseen: true })
  const choose = chooser(lost)
  const chosen = Array.from({ length: 200 }, (_, round) => choose(START + (round + 1) * ROUND))
  expect(chosen.filter((names) => names.includes('unseen'))).toHaveLength(tries)
})
