// Among few members, a question about rows is repeated only if a single block has made it time out.

import { expect, test } from 'vitest'
import type { CoordinationHost } from '../../../src/host/coordination/base/host.ts'
import { exchange } from '../../../src/host/coordination/hand-over/exchange.ts'
import type { Placed } from '../../../src/host/coordination/hand-over/placement.ts'
import type { Table } from '../../../src/host/coordination/hand-over/table.ts'
import { ManualClock } from '../../../src/testing/manual-clock.ts'

const TIMEOUT_MS = 1000

test.each([
  ['a calm member asks a silent one once', { lateMs: 0, graceMs: 0 }, 1],
  ['a member that has loaded code asks again', { lateMs: 700, graceMs: 0 }, 2],
  ['a member that is behind asks only once', { lateMs: 700, graceMs: 2100 }, 1],
])('%s', async (_, { lateMs, graceMs }, expected) => {
  const clock = new ManualClock()
  let questions = 0
  const request = async () => {
    questions++
    clock.jump(TIMEOUT_MS + lateMs)
    throw new Error('no answer')
  }
  const roster = { isFew: true, names: new Set(['b']) }
  const host = { clock, paths: { graceMs }, request, roster } as unknown as CoordinationHost
  const transfer = { to: 'b', keys: [], timeoutMs: TIMEOUT_MS, ownStatus: {} }
  const status = await exchange(host, { name: 'rows' } as Table<Placed>, transfer)
  expect([questions, status?.keeper.state]).toEqual([expected, 'silent'])
})
