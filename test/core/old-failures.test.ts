// Pings to members that failed on earlier days do not grow with their number.

import { expect, test } from 'vitest'
import { ipv4 } from '../../src/core/base/address.ts'
import { Random } from '../../src/core/base/random.ts'
import { LostMembers } from '../../src/core/kernel/tables/lost-members.ts'

test('the majority pings two old failures a round, and each of them in turn', () => {
  const lost = new LostMembers()
  for (let at = 0; at < 40; at++)
    lost.add({ name: `m${at}`, address: ipv4(10, 0, 0, at, 7946), aliveSinceMs: 0, sinceMs: at })
  const choice = { random: new Random(1), share: 1, hasAddress: () => true, isMajority: true }
  const rounds = Array.from({ length: 40 }, (_, round) =>
    lost.choose(1e8 + round * 1000, 1000, choice),
  )
  expect(rounds.flat()).toHaveLength(80)
  expect(new Set(rounds.flat()).size).toBe(40)
})
