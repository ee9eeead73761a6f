// The work that listeners do after an `await` does not lengthen the slices of a burst.

import { expect, test } from 'vitest'
import { Listeners } from '../../../../src/host/base/async/listeners.ts'
import { ManualClock } from '../../../../src/testing/index.ts'

/** Each call works for 1 ms, waits for some iterations, and works for `laterMs`. The second turn reads the burst. */
async function burst({
  queues = 1,
  waits = 1,
  laterMs = 3,
  turnMs = 0,
  isAwaited = true,
  readMs = 0,
}) {
  const clock = new ManualClock(0)
  const waiting: (() => void)[] = []
  let done = 0
  const handle = async () => {
    clock.jump(1)
    for (let left = waits; left > 0; left--) await new Promise<void>((go) => waiting.push(go))
    clock.jump(laterMs)
    done++
  }
  for (let queue = 0; queue < queues; queue++) {
    const listeners = new Listeners({ clock, onError() {} })
    const listener = listeners.bind<void>('rows', isAwaited ? handle : () => void handle())
    for (let at = 0; at < 6000 / queues; at++) listeners.later(listener)
  }
  let [longestMs, turns] = [0, 0]
  while (done < 6000) {
    const startMs = clock.now()
    clock.turn()
    clock.jump(turnMs + (++turns === 2 ? readMs : 0))
    for (const go of waiting.splice(0)) go()
    await Promise.resolve().then()
    longestMs = Math.max(longestMs, clock.now() - startMs)
  }
  return { longestMs, share: (done * (1 + laterMs)) / clock.now() }
}

test.each([
  {},
  { waits: 3 },
  { waits: 10 },
  { readMs: 150 },
  { queues: 3 },
  { queues: 3, waits: 2 },
  { isAwaited: false },
])(
  'a burst blocks an idle process only for 50 ms and the work that follows them: %j',
  async (shape) => {
    expect((await burst(shape)).longestMs).toBeLessThan(220)
  },
)

test.each([{ laterMs: 0 }, { laterMs: 0, waits: 3 }, {}, { waits: 3 }])(
  'async listeners get most of a busy process, and block it for under a second: %j',
  async (shape) => {
    const { longestMs, share } = await burst({ turnMs: 200, ...shape })
    expect(share).toBeGreaterThan(0.55)
    expect(longestMs).toBeLessThan(1000)
  },
)

test('listeners that await slow I/O hold a burst back for only a few turns', async () => {
  const clock = new ManualClock(0)
  const listeners = new Listeners({ clock, onError() {} })
  const waiting: (() => void)[] = []
  const slow = listeners.bind<void>('slow', () => new Promise<void>((go) => waiting.push(go)))
  const timesMs: number[] = []
  const quick = listeners.bind<void>('quick', () => timesMs.push(clock.now()) && clock.jump(8))
  for (let at = 0; at < 250; at++) slow()
  for (let at = 0; at < 40; at++) listeners.later(quick)
  while (timesMs.length < 40) {
    clock.turn()
    clock.jump(20)
    for (const go of waiting.splice(0, 2)) go()
    await Promise.resolve().then()
  }
  expect(Math.max(...timesMs.map((ms, at) => ms - (timesMs[at - 1] ?? ms)))).toBeLessThan(200)
})

test.each([50, 100, 200])(
  'beside turns of %i ms and one open call, a batch needs at most a second more',
  (turnMs) => {
    const clock = new ManualClock(0)
    const listeners = new Listeners({ clock, onError() {} })
    listeners.bind<void>('export', () => new Promise(() => {}))()
    let done = 0
    for (let at = 0; at < 40; at++) listeners.later(() => ++done && clock.jump(5))
    for (clock.turn(); done < 40; clock.turn()) clock.jump(turnMs)
    const withoutRestMs = 40 * 5 + turnMs
    expect(clock.now() - withoutRestMs).toBeLessThanOrEqual(Math.min(6 * turnMs, 1000))
  },
)
