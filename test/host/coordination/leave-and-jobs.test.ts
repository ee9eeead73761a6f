// Jobs whose start meets `leave()`: none begins after that call, and another member gets its key.
// A claim that has won by then stays won.

import { expect, test } from 'vitest'
import { jobHistory, runOnce } from '../../../src/adapters/once.ts'
import { hostOf } from '../../../src/host/coordination/base/host.ts'
import type { Node } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'
import { loggerTo, settled } from './rig.ts'
import { tickOf } from './schedules/rig.ts'

const DAY = { ttlMs: 86_400_000 }
const ignore = () => {}

type Ask = (node: Node, job: () => void) => unknown

const scheduled =
  (options: object): Ask =>
  (node, job) =>
    runOnce(node, 'report', (_: object) => job(), options)(tickOf(1))

/**
 * n1 asks first, and leaves at this step: a step is each callback that its clock has postponed, or each millisecond.
 * It leaves after a second at the latest.
 */
async function race(ask: Ask, step: number, by: 'iteration' | 'time') {
  const lines: string[] = []
  const cluster = await settled({ nodes: 3, seed: 1, options: { logger: loggerTo(lines) } })
  const [leaver, other] = [cluster.node('n1'), cluster.node('n2')]
  await cluster.complete(Promise.all(cluster.nodes.map((node) => node.claim(node.name, DAY))))
  const starts: string[] = []
  let leaving: Promise<unknown> | undefined
  const leave = () => {
    leaving ??= leaver.leave()
  }
  const { clock } = hostOf(leaver)
  const soon = clock.soon.bind(clock)
  let count = 0
  if (by === 'time') cluster.after(step / 2, leave)
  else
    clock.soon = (run) =>
      soon(() => {
        if (count++ === step) leave()
        run()
      })
  const begin = (node: Node) => {
    const job = () => void starts.push(node === leaver && leaving ? 'after leave' : node.name)
    Promise.resolve(ask(node, job)).catch(ignore)
  }
  begin(leaver)
  cluster.after(1, () => begin(other))
  await cluster.run(1000)
  leave()
  await cluster.run(3000)
  return { cluster, starts, lines, other, [Symbol.asyncDispose]: () => cluster.close() }
}

const STEPS = [
  ...[0, 1, 2, 3, 4, 5].map((step) => [step, 'iteration'] as const),
  ...[1, 2, 3, 4, 6, 8, 10, 12, 16].map((step) => [step, 'time'] as const),
]

test.each<[string, Ask]>([
  ['once', (node, job) => node.once('report', job, DAY)],
  ['once with wait', (node, job) => node.once('report', job, { ...DAY, wait: true })],
])('%s runs exactly once, and never after leave()', async (_, ask) => {
  for (const [step, by] of STEPS) {
    await using rig = await race(ask, step, by)
    expect(rig.starts, `${by} ${step}`).toEqual([expect.stringMatching(/^n[12]$/)])
  }
})

test('a singleton never begins after leave(), and ends up on the member that stays', async () => {
  for (const [step, by] of STEPS) {
    await using rig = await race((node, job) => node.singleton('mailer', job), step, by)
    expect(rig.starts.join(), `${by} ${step}`).toMatch(/^(n1,)?n2$/)
  }
})

test('of two claims exactly one is true, whenever leave() meets the first', async () => {
  for (let leaveMs = 0; leaveMs <= 200; leaveMs += 20) {
    await using cluster = await settled({ nodes: 3, delayMs: 20, options: { logger: false } })
    const [leaver, other] = [cluster.node('n1'), cluster.node('n2')]
    await cluster.complete(Promise.all(cluster.nodes.map((node) => node.claim(node.name, DAY))))
    const first = leaver.claim('report', DAY).catch(() => false)
    cluster.after(leaveMs, () => void leaver.leave())
    await cluster.run(60)
    const outcomes = await cluster.complete(Promise.all([first, other.claim('report', DAY)]))
    expect(outcomes.toSorted(), `at ${leaveMs} ms`).toEqual([false, true])
  }
})

test('a claim that has not won at leave() rejects, and leaves its key free', async () => {
  await using cluster = await settled({ nodes: 3, options: { logger: false } })
  const claiming = cluster.node('n1').claim('report', DAY)
  const outcome = claiming.catch(({ code }) => code)
  await cluster.complete(cluster.node('n1').leave())
  expect(await outcome).toBe('HEARSAY_LEFT')
  expect(await cluster.complete(cluster.node('n2').claim('report', DAY))).toBe(true)
})

test.each([{}, { takeOver: false }, { noOverlap: true }])(
  'a scheduled run with %j never begins after leave(), and its history has no loss',
  async (options) => {
    for (const [step, by] of STEPS) {
      await using rig = await race(scheduled(options), step, by)
      const history = await rig.cluster.complete(jobHistory(rig.other, 'report'))
      expect(rig.starts, `${by} ${step}`).toEqual([history?.last?.member])
      expect([history?.last?.result, history?.lastFailure]).toEqual(['succeeded', undefined])
      expect(rig.lines.filter((line) => /cut off|unfinished/.test(line))).toEqual([])
    }
  },
)

test.each(['leave', 'close'] as const)('%s() returns inside a job of its own node', async (end) => {
  await using cluster = await settled({ nodes: 3, options: { logger: false, livesOn: true } })
  const node = cluster.node('n1')
  const result = await cluster.complete(
    node.once('last', () => node[end](), DAY),
    { withinMs: 5100 },
  )
  expect(result.ran).toBe(true)
})

test.each(['a', 'b', 'c', 'd'])(
  'a call that ends during its vote on %s leaves no bid at the seats that it had not asked yet',
  async (key) => {
    await using cluster = await simCluster({ nodes: 5, delayMs: 5, options: { logger: false } })
    await cluster.run(5000)
    const stop = new AbortController()
    await cluster.complete(cluster.node('n1').lock('opens the connections', () => {}))
    cluster
      .node('n1')
      .once(key, ignore, { ...DAY, signal: stop.signal })
      .catch(ignore)
    await cluster.run(2)
    stop.abort()
    await cluster.run(100)
    const next = cluster.node('n2').once(key, ignore, DAY)
    expect(await cluster.complete(next, { withinMs: 200 })).toMatchObject({ by: 'n2' })
  },
)
