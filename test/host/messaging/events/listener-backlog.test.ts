// Events that wait for listeners stay within the budget and the limits, and each loss is reported.

import { expect, test, vi } from 'vitest'
import type { NodeEvent } from '../../../../src/host/api/event-api.ts'
import { Budget } from '../../../../src/host/base/budget.ts'
import { MemberLog } from '../../../../src/host/members/member-log.ts'
import { Hub } from '../../../../src/host/messaging/events/hub.ts'
import { MESSAGE_LIMITS, type NodeLimits } from '../../../../src/host/network/links/limits.ts'
import { Faults } from '../../../../src/host/reports/faults/faults.ts'
import { ManualClock } from '../../../../src/testing/manual-clock.ts'

const MIB = 1_048_576

function start(limits: Partial<NodeLimits>) {
  const clock = new ManualClock()
  const logger = { trace() {}, debug() {}, info() {}, warn: vi.fn(), error: vi.fn() }
  const hub = new Hub({
    clock,
    logger,
    faults: new Faults(clock, () => ({})),
    limits: { ...MESSAGE_LIMITS, ...limits },
    unixMs: () => 0,
    memberLog: new MemberLog({ clock, logger, selfName: 'a' }),
    isLogged: false,
  })
  const broadcast = (at: number, payload = new Uint8Array(0)) =>
    hub.emit({ kind: 'user', atMs: at, payload, text: '' } as NodeEvent)
  return { hub, logger, broadcast, deliver: () => clock.settle() }
}

test('an event takes the same room however many listeners it has, and each gets all in order', () => {
  const budget = new Budget(4 * MIB)
  const { hub, broadcast, deliver } = start({ budget })
  const counts = Array<number>(200).fill(0)
  for (const at of counts.keys()) hub.on('user', ({ atMs }) => atMs === counts[at] && counts[at]++)
  for (let at = 0; at < 3000; at++) broadcast(at)
  deliver()
  expect(new Set(counts)).toEqual(new Set([3000]))
  expect(budget.bytes).toBe(0)
})

test.each([
  ['the budget', { budget: new Budget(MIB) }],
  ['the limit of events', { waitingMessages: 1000 }],
  ['the limit of bytes', { waitingBytes: 100_000 }],
])('beyond %s, a gap counts the oldest events, and other kinds stay', (_, limits) => {
  const { hub, logger, broadcast, deliver } = start(limits)
  const others = vi.fn()
  let [next, received] = [0, 0]
  hub.onMessage(others)
  hub.on('gap', ({ missed }) => (next += missed))
  hub.on('user', ({ atMs }) => atMs === next++ && received++)
  hub.emitMessage(new Uint8Array(1), '', undefined)
  for (let at = 0; at < 20_000; at++) broadcast(at, new Uint8Array(100))
  deliver()
  expect(next).toBe(20_000)
  expect(received).toBeGreaterThan(400)
  expect(received).toBeLessThan(2000)
  expect(hub.counters().events_dropped_total).toBe(20_000 - received)
  expect(others).toHaveBeenCalledOnce()
  expect(logger.warn).toHaveBeenCalledOnce()
})

test('an event that some listeners have received still reaches the others', () => {
  const { hub, broadcast, deliver } = start({ waitingMessages: 10 })
  const received: number[] = []
  hub.on('user', ({ atMs }) => {
    if (atMs === 0) for (let at = 1; at <= 100; at++) broadcast(at)
  })
  hub.on('user', ({ atMs }) => received.push(atMs))
  broadcast(0)
  deliver()
  expect([received[0], received.at(-1)]).toEqual([0, 100])
})

test('stalled loops over events share the budget, and get a gap', async () => {
  const budget = new Budget(2 * MIB)
  const { hub, broadcast } = start({ budget })
  const loops = Array.from({ length: 100 }, () => hub.events({}))
  for (let at = 0; at < 1000; at++) broadcast(at)
  expect(budget.bytes).toBeLessThanOrEqual(2 * MIB)
  for (const loop of loops) expect((await loop.next()).value).toMatchObject({ kind: 'gap' })
  hub.close()
  expect(budget.bytes).toBe(0)
})
