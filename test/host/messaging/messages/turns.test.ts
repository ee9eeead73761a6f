// Requests for any member go to each in turn. A member loses its turn for its own trouble, not because another is quick.

import { expect, test } from 'vitest'
import { AnswerTimes } from '../../../../src/host/messaging/requests/answer-times.ts'
import { simCluster } from '../../../../src/testing/index.ts'
import { runPlan } from '../../../../verify/api-storm/run.ts'
import { planOf } from '../../../../verify/api-storm/workloads/all.ts'

const range = (length: number) => Array.from({ length }, (_, at) => at)
const HANGS = 60_000

/** The workers take `usualMs` at first, and then each its own time. Returns their percentages of the last requests. */
async function sharesOf(
  usualMs: number,
  laterMs: readonly number[],
  { timeoutMs = 10_000, turnMs = 0 } = {},
) {
  await using cluster = await simCluster({ nodes: laterMs.length + 1, options: { logger: false } })
  const asked: number[] = []
  for (const [at, node] of cluster.nodes.slice(1).entries())
    node.onRequest('work', () => {
      const workMs = asked.push(at) > 24 ? (laterMs[at] ?? 0) : usualMs
      return new Promise<string>((done) => cluster.after(workMs, () => done('')))
    })
  await cluster.run(2000)
  cluster.busy('n2', turnMs)
  for (const _ of range(180)) {
    cluster
      .node('n1')
      .request({}, 'work', '', { timeoutMs })
      .catch(() => {})
    await cluster.run(40)
  }
  return laterMs.map((_, at) =>
    Math.round(asked.slice(-60).filter((one) => one === at).length / 0.6),
  )
}

test.each([
  ['one of four fails at once', 600, [0, 600, 600, 600]],
  ['one of two fails at once', 600, [0, 600]],
  ['two of four fail at once', 600, [0, 0, 600, 600]],
  ['three of four fail at once', 150, [0, 0, 0, 150]],
  ['one of four has a cold cache', 2, [120, 2, 2, 2]],
])('workers keep equal shares if %s', async (_, usualMs, laterMs) => {
  expect(await sharesOf(usualMs, laterMs)).toEqual(laterMs.map(() => 100 / laterMs.length))
})

test.each([
  ['is slow against most others', [600, 10, 10], {}],
  ['becomes slow beside one other', [400, 10], {}],
  ['becomes slow, as half of all do', [400, 400, 10, 10], {}],
  ['falls silent, long before its requests time out', [HANGS, 10], {}],
  ['lets its requests time out, as most others do', [900, 900, 10], { timeoutMs: 500 }],
  ['reads its requests late', [10, 10], { turnMs: 470 }],
])('a worker loses its turn if it %s', async (_, laterMs, options) => {
  expect((await sharesOf(10, laterMs, options))[0]).toBeLessThan(10)
})

/** Whether a worker with these answers is slow beside one that answers at once, after two more requests and a wait. */
function isSlowAfter(answersMs: readonly number[], waitMs: number): boolean {
  const times = new AnswerTimes()
  const ask = (member: string, tookMs?: number) => {
    times.asked(member, 0)
    times.delivered(member, 1)
    if (tookMs !== undefined) times.ended(member, tookMs)
  }
  ask('quick', 1)
  for (const tookMs of [...answersMs, undefined, undefined]) ask('worker', tookMs)
  return times.isSlow('worker', new Set(['quick', 'worker']), 10, waitMs)
}

test('one timeout among usual answers costs no turn', () => {
  expect(isSlowAfter([150, 150, 150, 150, Number.POSITIVE_INFINITY], 100)).toBe(false)
})

test('a silence costs no turn if an earlier answer took as long', () => {
  const quick = range(20).map(() => 10)
  expect([isSlowAfter(quick, 500), isSlowAfter([500, ...quick], 500)]).toEqual([true, false])
})

test('a batch is spread evenly, although one worker has given a quick answer', async () => {
  await using cluster = await simCluster({ nodes: 4, options: { logger: false } })
  for (const node of cluster.nodes.slice(1))
    node.onRequest(
      'work',
      ({ text }) =>
        new Promise<string>((done) => cluster.after(node.name === text ? 0 : 400, () => done(''))),
    )
  await cluster.run(2000)
  const batch = (cachedAt: string, size = 30) =>
    cluster.complete(
      Promise.all(range(size).map(() => cluster.node('n1').request({}, 'work', cachedAt))),
    )
  await batch('n2')
  for (const _ of range(3)) if ((await batch('n2', 1))[0]?.from === 'n2') break
  expect((await batch('')).filter(({ from }) => from === 'n2')).toHaveLength(10)
})

const repeat = (count: number, ms: number) => range(count).map(() => ms)
const TIMEOUT = Number.POSITIVE_INFINITY

/** Whether one of two workers is slow after these answers. The last of its receipts' times repeats. */
function isSlowBeside(otherMs: number, answersMs: readonly number[], receiptsMs = [1]): boolean {
  const times = new AnswerTimes()
  const ask = (member: string, receiptMs: number | undefined, tookMs: number) => {
    times.asked(member, 0)
    times.delivered(member, receiptMs)
    times.ended(member, tookMs)
  }
  ask('other', 1, otherMs)
  let isSlow = false
  for (const [at, tookMs] of answersMs.entries()) {
    ask('worker', receiptsMs[at] ?? receiptsMs.at(-1), tookMs)
    isSlow = times.isSlow('worker', new Set(['other', 'worker']), 10, 0)
  }
  return isSlow
}

test.each([
  ['has become much slower', [...repeat(50, 20), ...repeat(5, 400)]],
  ['stays much slower for long', [...repeat(50, 20), ...repeat(1000, 400)]],
  ['slows down gradually', range(100).map((at) => 20 + 4 * at)],
  ['lets a third of its requests time out', range(3).flatMap(() => [180, 180, TIMEOUT])],
])('one of two workers loses its turn if it %s, unless the other answers at once', (_, ms) => {
  expect([isSlowBeside(20, ms), isSlowBeside(2, ms)]).toEqual([true, false])
})

test.each([
  ['was always slower', repeat(50, 600)],
  ['has a cold cache', [...repeat(50, 20), ...repeat(5, 200)]],
  ['has recovered', [...repeat(50, 20), ...repeat(50, 400), 20, 20]],
  ['was much quicker only long ago', [...repeat(50, 20), ...repeat(300, 200), ...repeat(5, 400)]],
])('one of two workers keeps its turn if it %s', (_, answersMs) => {
  expect(isSlowBeside(20, answersMs)).toBe(false)
})

test('slow receipts cost a near worker its turn, but not a distant one', () => {
  const isSlowWith = (receiptsMs: number[]) => isSlowBeside(2, repeat(6, 200), receiptsMs)
  expect([isSlowWith([1, 160]), isSlowWith([80, 160])]).toEqual([true, false])
})

test('a near worker that is busy from the first request on does not pass for a distant one', async () => {
  const { violations, counts } = await runPlan(planOf(393, 'slow-member'))
  expect([violations, counts['judged: requests avoid a slow member']]).toEqual([[], 1])
})

/** Sends a batch of 12 each minute, while one of three workers blocks for these times. Returns the shares of n2. */
async function batchSharesOf(
  blocksMs: readonly number[],
  { workMs = 0, limitMs = (_batch: number, _at: number): number => 10_000, blocked = 'n2' } = {},
) {
  await using cluster = await simCluster({ nodes: 4, options: { logger: false } })
  for (const [at, node] of cluster.nodes.slice(1).entries())
    node.onRequest(
      'work',
      () => new Promise<string>((done) => cluster.after(at === 0 ? workMs : 0, () => done(''))),
    )
  const shares: number[] = []
  for (const blockMs of blocksMs) {
    await cluster.run(60_000)
    if (blockMs > 0) cluster.freeze(blocked, blockMs)
    const batch = range(12).map((at) =>
      cluster.node('n1').request({}, 'work', '', { timeoutMs: limitMs(shares.length, at) }),
    )
    const answers = await cluster.complete(Promise.all(batch))
    shares.push(answers.filter(({ from }) => from === 'n2').length)
  }
  return shares
}

test.each([150, 450])('one block of %i ms costs no share of the next batches', async (blockMs) => {
  expect(await batchSharesOf([0, blockMs, 0, 0])).toEqual([4, 4, 4, 4])
})

test('a worker that blocks in each batch loses its share, however rare they are', async () => {
  expect(await batchSharesOf([0, 450, 450, 450, 450])).toEqual([4, 4, 4, 1, 1])
})

test('a block does not excuse a slow handler', async () => {
  expect(await batchSharesOf([150, 0, 0], { workMs: 900 })).toEqual([4, 1, 1])
})

test('a block is excused only once a batch has ample time for another', async () => {
  expect(
    await batchSharesOf([0, 150, 0, 0], { limitMs: (batch) => (batch < 3 ? 1000 : 10_000) }),
  ).toEqual([4, 4, 1, 4])
})

test('a block is not excused for the requests of a batch that have a short limit', async () => {
  const limitMs = (_: number, at: number) => (at < 3 ? 10_000 : 1000)
  expect(await batchSharesOf([0, 150, 0], { limitMs })).toEqual([4, 4, 1])
})

test('a block of a healthy worker gives a slow one no share', async () => {
  expect(await batchSharesOf([0, 0, 150, 0], { workMs: 3000, blocked: 'n3' })).toEqual([4, 1, 1, 1])
})

test.each([
  ['timeoutMs', 0, 5],
  ['signal', 25, 35],
])(
  'with a limit by %s, a member that is too slow gets %i to %i of 60 requests',
  async (limit, least, most) => {
    await using cluster = await simCluster({ nodes: 3, options: { logger: false } })
    const asked: string[] = []
    for (const [name, workMs] of [
      ['n2', 600],
      ['n3', 10],
    ] as const)
      cluster.node(name).onRequest('work', () => {
        asked.push(name)
        return new Promise<string>((done) => cluster.after(workMs, () => done('')))
      })
    await cluster.run(2000)
    for (const _ of range(120)) {
      // As `AbortSignal.timeout`, but in virtual time.
      const late = new AbortController()
      cluster.after(300, () => late.abort(new DOMException('too late', 'TimeoutError')))
      const options = limit === 'signal' ? { signal: late.signal } : { timeoutMs: 300 }
      await cluster.complete(
        cluster
          .node('n1')
          .request({}, 'work', '', options)
          .catch(() => {}),
      )
    }
    const share = asked.slice(-60).filter((name) => name === 'n2').length
    expect(share).toBeGreaterThanOrEqual(least)
    expect(share).toBeLessThanOrEqual(most)
  },
)
