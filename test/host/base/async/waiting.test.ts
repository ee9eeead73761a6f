// The ends of a wait: its outcome, its time, its signal, and its group.

import { expect, test, vi } from 'vitest'
import {
  type Settle,
  WaitGroup,
  wait,
  waitAtMost,
} from '../../../../src/host/base/async/waiting.ts'
import { ManualClock } from '../../../../src/testing/manual-clock.ts'

const STOP = new Error('stop')

function begun(atOnce?: (settle: Settle<string>) => void) {
  const [clock, abort, undo] = [new ManualClock(), new AbortController(), vi.fn()]
  const group = new WaitGroup(clock)
  const waiting = { timeoutMs: 100, signal: abort.signal }
  const begin = (settle: Settle<string>) => {
    atOnce?.(settle)
    return undo
  }
  const outcome = wait({ clock, waiting, what: 'tea', late: () => 'no water', group, begin })
  const ends = {
    time: () => clock.run(100),
    signal: () => abort.abort(STOP),
    group: () => group.end(STOP),
  }
  return { ends, group, outcome, undo }
}

test.each([
  ['time', 'tea: not within 100 ms: no water'],
  ['signal', 'stop'],
  ['group', 'stop'],
] as const)('a wait that its %s ends rejects, and is undone once', async (first, text) => {
  const { ends, group, outcome, undo } = begun()
  ends[first]()
  expect(group.open.size).toBe(0)
  for (const end of Object.values(ends)) end()
  await expect(outcome).rejects.toThrow(text)
  expect(undo).toHaveBeenCalledOnce()
})

test('work that settles before it has returned is undone too', async () => {
  const { group, outcome, undo } = begun(({ resolve }) => resolve('done'))
  expect([await outcome, undo.mock.calls.length, group.open.size]).toEqual(['done', 1, 0])
})

test('no work begins after the signal has aborted, or the group has ended', async () => {
  const [clock, begin] = [new ManualClock(), vi.fn()]
  const group = new WaitGroup(clock)
  group.end(STOP)
  await expect(wait({ clock, waiting: {}, group, begin })).rejects.toBe(STOP)
  const waiting = { signal: AbortSignal.abort(STOP) }
  await expect(wait({ clock, waiting, begin })).rejects.toBe(STOP)
  expect(begin).not.toHaveBeenCalled()
})

test('the waits of a group resolve at their time, or in order once the condition is met', async () => {
  const [clock, order] = [new ManualClock(0), [] as number[]]
  const group = new WaitGroup(clock, () => clock.now() >= 50)
  const waits = [300, 10, 200].map((atMs) => group.until(atMs)?.then(() => order.push(atMs)))
  group.check()
  clock.run(50)
  group.check()
  await Promise.all(waits)
  expect([order, group.until(400)]).toEqual([[10, 300, 200], undefined])
})

test('waitAtMost resolves when its time is over, with another value than true', async () => {
  const clock = new ManualClock()
  const waited = waitAtMost(clock, { timeoutMs: 100 }, new Promise(() => {}))
  clock.run(100)
  expect(await waited).not.toBe(true)
})
