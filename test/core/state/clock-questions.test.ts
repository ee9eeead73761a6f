// Members ask each other for the time. That must not add much to the load of a busy or large cluster.

import { expect, test } from 'vitest'
import { ipv4, makeConfig, metaOfTags, Random } from '../../../src/core/index.ts'
import { assemble } from '../../../src/core/kernel/assemble.ts'
import { checkClock } from '../../../src/core/replication/checksums.ts'
import { makeReplicationState } from '../../../src/core/replication/replication-state.ts'

function memberAmong(others: number) {
  const config = makeConfig({ name: 'a', advertise: ipv4(127, 0, 0, 1, 1) })
  const parts = {
    ...assemble(config, { random: new Random(1) }),
    state: makeReplicationState(),
    runTask() {},
  }
  const { address, vsn } = parts.members.self
  const row = { incarnation: 1, addr: address.ip, vsn, meta: metaOfTags(new Map()) as Uint8Array }
  for (let i = 0; i < others; i++)
    parts.membership.alive({ ...row, node: `n${i}`, port: 2 + i }, 0, { invited: true })
  return parts
}

/** Counts the questions that a member asks in 100 s without any answer. */
function questions(parts: ReturnType<typeof memberAmong>, lagMs = 0): number {
  for (parts.now = 0; parts.now < 100_000; parts.now += 1000) {
    parts.state.overload.note(lagMs, parts.now)
    checkClock(parts)
  }
  return parts.counters.get('state_messages_sent_total') / 8
}

test('a busy member waits five times as long for the time of others before it asks again', () => {
  expect([questions(memberAmong(10)), questions(memberAmong(10), 900)]).toEqual([100, 20])
})

test('among 1000 members, one that only reads seldom asks for the time', () => {
  const count = questions(memberAmong(1000))
  expect(count).toBeGreaterThan(0)
  expect(count).toBeLessThan(10)
})
