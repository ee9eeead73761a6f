// A handler refuses only for a queue, and judges each request by its own limit.

import { expect, test } from 'vitest'
import { Random } from '../../../../src/core/base/random.ts'
import { type Arrival, LoadShedder } from '../../../../src/host/messaging/requests/load-shedder.ts'

interface Request {
  readonly sentMs: number
  /** The earliest time at which the event loop reads it. */
  readonly readMs?: number
  readonly timeoutMs?: number
  /** The run computes, uses the only connection of a pool, and then waits without a queue. */
  readonly computesMs?: number
  readonly poolMs?: number
  readonly awaitsMs?: number
  /** It ends at a multiple of this time. */
  readonly turnMs?: number
  readonly honoursSignal?: boolean
}

/** Plays the event loop of one handler. */
function play(requests: readonly Request[]) {
  const overload = new LoadShedder()
  const open: { arrival: Arrival; endMs: number }[] = []
  let [atMs, poolFreeMs, ends] = [0, 0, 0]
  return requests.map((request) => {
    const {
      sentMs,
      readMs = sentMs,
      timeoutMs = 1000,
      computesMs = 0,
      poolMs = 0,
      awaitsMs = 0,
    } = request
    atMs = Math.max(atMs, readMs)
    open.sort((one, other) => one.endMs - other.endMs)
    for (; open[0] && open[0].endMs <= atMs; open.shift())
      overload.ended(open[0].arrival, open[0].endMs, ++ends)
    const waitedMs = atMs - sentMs
    const arrival = {
      atMs,
      timeoutMs,
      waitedMs,
      leftMs: timeoutMs - waitedMs,
      runs: open.length + 1,
      ends,
    }
    if (arrival.leftMs <= 0 || overload.refuses(arrival)) return 'refused'
    atMs += computesMs
    const isSkipped = request.honoursSignal && poolFreeMs > sentMs + timeoutMs
    poolFreeMs = Math.max(poolFreeMs, atMs) + (isSkipped ? 0 : poolMs)
    const { turnMs = 1 } = request
    const endMs = turnMs * Math.ceil((poolFreeMs + awaitsMs) / turnMs)
    open.push({ arrival, endMs })
    return endMs <= sentMs + timeoutMs ? 'answered' : 'missed'
  })
}

function steady(
  perSecond: number,
  seconds: number,
  each: (sentMs: number, at: number) => Partial<Request>,
): Request[] {
  return Array.from({ length: perSecond * seconds }, (_, at) => {
    const sentMs = (at * 1000) / perSecond
    return { sentMs, ...each(sentMs, at) }
  })
}

const countOf = (all: readonly string[], wanted: string) =>
  all.filter((one) => one === wanted).length

test.each([
  ['blocks for half of each second', (ms: number) => Math.max(ms, ms - (ms % 1000) + 500)],
  ['needs half a second for each turn', (ms: number) => ms - (ms % 500) + 500],
])('a member that %s refuses nothing, although long runs miss', (_, readAt) => {
  const outcomes = play(
    steady(40, 10, (ms, at) => ({ readMs: readAt(ms), awaitsMs: at % 3 ? 10 : 800 })),
  )
  expect(new Set(outcomes)).toEqual(new Set(['answered', 'missed']))
})

test.each([
  ['the event loop', { computesMs: 20, awaitsMs: 100 }],
  ['a pool', { poolMs: 20 }],
])('a queue for %s refuses impatient requests, and answers patient ones', (_, work) => {
  const requests = steady(100, 15, (ms, at) => ({
    timeoutMs: at % 10 || ms < 5000 ? 1000 : 30_000,
    ...work,
  }))
  const outcomes = play(requests).slice(-500)
  expect(countOf(outcomes, 'answered')).toBeGreaterThan(240)
  expect(new Set(outcomes.filter((_, at) => at % 10 === 0))).toEqual(new Set(['answered']))
})

/** A service without a queue slows to 1.5 s, and recovers. Every seventh request has the given limit. */
function slowdown(seed: number, timeoutMs: number) {
  const random = new Random(seed)
  return play(
    steady(40, 30, (ms, at) => ({
      timeoutMs: at % 7 ? 1000 : timeoutMs,
      awaitsMs: Math.max(100, 1500 - Math.abs(ms - 15_000) / 10) * (0.9 + 0.2 * random.fraction()),
    })),
  )
}

test.each([2000, 30_000])(
  'a slow service answers all requests with a limit of %i ms',
  (limitMs) => {
    for (let seed = 1; seed <= 10; seed++)
      expect(slowdown(seed, limitMs).filter((_, at) => at % 7 === 0)).not.toContain('refused')
  },
)

test('a handler that stalls after a slight slowdown has no queue', () => {
  const requests = steady(20, 10, (ms) => ({ awaitsMs: ms < 4000 ? Math.min(200, ms / 10) : 1500 }))
  expect(play(requests)).not.toContain('refused')
})

test('a pool whose runs stop at their signal misses no deadline once it refuses', () => {
  const outcomes = play(steady(60, 10, () => ({ poolMs: 50, honoursSignal: true })))
  expect(outcomes.slice(outcomes.indexOf('refused'))).not.toContain('missed')
})

test('a pool that is never idle answers a burst that just fits, some time after an overload', () => {
  const work = { poolMs: 50 }
  const overload = steady(40, 6, () => work)
  const fullLoad = steady(20, 4, (ms) => ({ sentMs: 6500 + ms, ...work }))
  const burst = steady(13, 1, () => ({ sentMs: 10_500, ...work }))
  expect(countOf(play([...overload, ...fullLoad, ...burst]).slice(-13), 'answered')).toBe(13)
})

test('a queue that stands for long refuses nothing while all runs end in time', () => {
  const requests = steady(50, 5, () => ({ readMs: 480, computesMs: 20, awaitsMs: 480 }))
  expect(new Set(play(requests))).toEqual(new Set(['answered']))
})

test('quick runs are not refused for blocks once an overload has ended', () => {
  const overload = steady(100, 3, () => ({ computesMs: 20, awaitsMs: 700 }))
  const blocks = steady(40, 8, (ms, at) => ({
    readMs: ms - (ms % 500) + 500,
    awaitsMs: at % 3 ? 10 : 700,
  }))
  const outcomes = play([...overload, ...blocks.slice(120)])
  expect(outcomes.slice(0, 300)).toContain('refused')
  expect(outcomes.slice(-120)).not.toContain('refused')
})

test('a queue refuses no request whose limit most runs outlast anyway', () => {
  const work = { computesMs: 20, awaitsMs: 700 }
  const cached = { sentMs: 5000, timeoutMs: 600 }
  expect(play([...steady(100, 5, () => work), cached]).at(-1)).toBe('answered')
})

test('a service that slows to about the limit is not taken for a queue after a few misses', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const random = new Random(seed)
    const awaitsMs = (ms: number) => Math.min(1000, ms / 5) * (0.8 + 0.4 * random.fraction())
    expect(play(steady(40, 8, (ms) => ({ awaitsMs: awaitsMs(ms) })))).not.toContain('refused')
  }
})

test('a pool whose runs end in bunches misses no deadline once it refuses', () => {
  const bunched = steady(1000, 6, () => ({ poolMs: 2, turnMs: 64 }))
  const outcomes = play(bunched)
  expect(outcomes.slice(outcomes.indexOf('refused'))).not.toContain('missed')
})

test('an overloaded event loop keeps its capacity, although refusals empty its queue', () => {
  const random = new Random(1)
  let sentMs = 0
  const requests = steady(70, 20, () => {
    sentMs -= (1000 / 70) * Math.log(1 - random.fraction())
    return { sentMs, timeoutMs: 500, computesMs: 20, awaitsMs: 240 + 120 * random.fraction() }
  })
  expect(countOf(play(requests), 'answered')).toBeGreaterThan(930)
})

/** Whether a pool still refuses after its queue has made runs miss, and further runs took these times. */
function refusesAfter(laterMs: readonly number[]): boolean {
  const overload = new LoadShedder()
  const limits = { timeoutMs: 1000, leftMs: 1000, waitedMs: 0, ends: 0 }
  let runs = 0
  for (const tookMs of [...Array.from({ length: 40 }, (_, at) => 50 * (at + 1)), ...laterMs]) {
    const endMs = 50 * ++runs
    overload.ended({ ...limits, atMs: endMs - tookMs, runs }, endMs, runs)
  }
  return overload.refuses({ ...limits, atMs: 50 * runs, runs })
}

test('a queue ends when its late runs vanish at once, but not in a quick spell', () => {
  expect([refusesAfter([200]), refusesAfter([900, 500, 200])]).toEqual([false, true])
})

test('a handler that computes after an await is overloaded, although it reads its queue at once', () => {
  const overload = new LoadShedder()
  const sentMs = steady(70, 20, () => ({})).map((request) => request.sentMs)
  let [nowMs, ends, answers] = [0, 0, 0]
  while (sentMs[0] !== undefined) {
    const atMs = Math.max(nowMs, sentMs[0])
    const arrivals = sentMs.splice(0, sentMs.findLastIndex((ms) => ms <= atMs) + 1).map((ms) => {
      const waitedMs = atMs - ms
      return { atMs, timeoutMs: 500, waitedMs, leftMs: 500 - waitedMs, runs: 1, ends }
    })
    const begun = arrivals.filter((one) => one.leftMs > 0 && !overload.refuses(one))
    nowMs = atMs + 20 * begun.length
    for (const arrival of begun) overload.ended(arrival, nowMs, ++ends)
    answers += begun.filter(({ leftMs }) => nowMs - atMs <= leftMs).length
  }
  expect(answers).toBeGreaterThan(700)
})
