// Tests runs with all their messages: the figures are consistent, the spread follows the exact
// distribution, and faults only remove messages.

import { describe, expect, test, vi } from 'vitest'
import { exactSpread } from '../../../../src/sim/index.ts'
import { habits, type TracedProtocol } from '../../../../src/sim/lab/traced/targets.ts'
import { traceRun, traceRunInSteps } from '../../../../src/sim/lab/traced/trace.ts'
import { FATE, type TracedRun } from '../../../../src/sim/lab/traced/traced-run.ts'

const protocols = Object.keys(habits) as readonly TracedProtocol[]

function expectSound(run: TracedRun): void {
  const { heardAt, heardFrom, stepStarts } = run.lists
  const total = run.messagesAfter(run.steps)
  const sent = Array.from({ length: run.nodes }, (_, node) => run.sentBy(node).length)
  expect(sent.reduce((sum, one) => sum + one, 0)).toBe(total)
  expect(stepStarts.at(-1)).toBe(run.lists.from.length)
  for (let step = 1; step <= run.steps; step++) {
    const [from, to] = run.messagesOf(step)
    const senders = new Set<number>()
    for (let index = from; index < to; index++) {
      const message = run.message(index)
      expect(senders.has(message.from), 'a node sends one message a step').toBe(false)
      senders.add(message.from)
      expect(run.hasHeard(message.from, step - 1), 'who sends knows').toBe(true)
      expect(run.hasCrashed(message.from, step - 1), 'who sends is up').toBe(false)
      if (message.fate !== FATE.news) continue
      expect([heardAt[message.to], heardFrom[message.to]]).toEqual([step, message.from])
    }
  }
}

describe.each(protocols)('%s', (protocol) => {
  test('has consistent counts, with and without faults', () => {
    for (const nodes of [1, 2, 3, 64, 300]) {
      for (const faults of [{}, { loss: 0.3, crash: 0.2 }, { loss: 1 }]) {
        const crashes = nodes > 3 ? [{ node: 0, afterStep: 3 }] : []
        expectSound(traceRun({ protocol, nodes, ...faults }, { seed: nodes, crashes }))
      }
    }
  })

  test('gives the same run for the same seed', () => {
    const scenario = { protocol, nodes: 200, loss: 0.1 } as const
    expect(traceRun(scenario, { seed: 5 }).lists).toEqual(traceRun(scenario, { seed: 5 }).lists)
    const other = traceRun(scenario, { seed: 6 }).lists
    expect(other.to).not.toEqual(traceRun(scenario, { seed: 5 }).lists.to)
  })
})

test('a direct broadcast informs one node per step, gossip one per informed node', () => {
  const direct = traceRun({ protocol: 'direct', nodes: 1000 }, { seed: 1 })
  expect([direct.steps, direct.knowingAfter(22), direct.busiestAfter(22)]).toEqual([999, 23, 22])
  const gossip = traceRun({ protocol: 'push', nodes: 1000, fanout: 2 }, { seed: 1 })
  expect(gossip.steps).toBe(2 * gossip.rounds)
  expect(gossip.knowingAfter(2)).toBe(3)
})

test('rounds and messages of gossip follow the exact distribution', () => {
  const runs = 2000
  const scenario = { protocol: 'push', nodes: 100, fanout: 2 } as const
  const played = Array.from({ length: runs }, (_, seed) => traceRun(scenario, { seed }))
  const law = exactSpread(scenario)
  const informed = (round: number): number =>
    played.reduce((sum, run) => sum + run.knowingAfter(round * 2), 0) / runs
  for (const { round, mean, sd } of law.byRound.slice(1)) {
    const standardErrors = Math.abs(informed(round) - mean) / Math.max(sd / Math.sqrt(runs), 0.001)
    expect(standardErrors, `round ${round}`).toBeLessThan(4.5)
  }
  const messages = played.reduce((sum, run) => sum + run.messagesAfter(run.steps), 0) / runs
  expect(Math.abs(messages / (law.messages ?? Number.NaN) - 1)).toBeLessThan(0.02)
})

test('a crash or a loss never makes the rumor arrive earlier', () => {
  const scenario = { protocol: 'push', nodes: 500, fanout: 2 } as const
  for (let seed = 1; seed <= 30; seed++) {
    const calm = traceRun(scenario, { seed })
    const lossy = traceRun({ ...scenario, loss: 0.2 }, { seed })
    const headless = traceRun(scenario, { seed, crashes: [{ node: 0, afterStep: 4 }] })
    for (const run of [lossy, headless]) expect(run.rounds).toBeGreaterThanOrEqual(calm.rounds)
  }
})

test('a crash of the source ends a direct broadcast, but not gossip', () => {
  const crashes = [{ node: 0, afterStep: 6 }]
  const direct = traceRun({ protocol: 'direct', nodes: 100 }, { seed: 1, crashes })
  expect([direct.steps, direct.knowingAfter(6), direct.allKnowAfter]).toEqual([6, 7, undefined])
  const gossip = traceRun({ protocol: 'push', nodes: 100 }, { seed: 1, crashes })
  expect(gossip.knowingAfter(gossip.steps)).toBe(100)
})

test('the counts of living nodes agree with the single nodes after every step', () => {
  const crashes = [0, 3, 7, 90].map((node, at) => ({ node, afterStep: 3 + 4 * at }))
  const run = traceRun({ protocol: 'push', nodes: 100, crash: 0.3 }, { seed: 1, crashes })
  for (let step = 0; step <= run.steps; step++) {
    const alive = [...Array(100).keys()].filter((node) => !run.hasCrashed(node, step))
    const knowing = alive.filter((node) => run.hasHeard(node, step)).length
    expect(run.livingAfter(step)).toEqual({ alive: alive.length, knowing })
  }
})

test('a spared node starts alive, and a node crashes once, at the earliest of its crashes', () => {
  const crashes = [4, 9].map((afterStep) => ({ node: 0, afterStep }))
  const scenario = { protocol: 'push', nodes: 100, crash: 0.3 } as const
  const { crashedAt, heardAt } = traceRun(scenario, { seed: 1, crashes, spared: [99] }).lists
  expect([crashedAt[0], crashedAt[98], crashedAt[99]]).toEqual([4, 0, -1])
  expect(heardAt[99]).toBeGreaterThan(0)
})

test('all living nodes know only once the last one that lacks the rumor has crashed', () => {
  const scenario = { protocol: 'memberlist', nodes: 20, fanout: 1, loss: 0.7 } as const
  const runs = Array.from({ length: 20 }, (_, seed) => traceRun(scenario, { seed }))
  const { lists, steps } =
    runs.find((run) => run.allKnowAfter === undefined) ?? expect.fail('all reached all')
  const crashes = [...lists.heardAt].flatMap((at, node) =>
    at === -1 ? { node, afterStep: steps } : [],
  )
  expect(traceRun(scenario, { seed: lists.seed, crashes }).allKnowAfter).toBe(steps)
})

test('a node that would crash after the end of the run counts as missed', () => {
  const crashes = [{ node: 1, afterStep: 500 }]
  const run = traceRun({ protocol: 'direct', nodes: 2, loss: 1 }, { seed: 1, crashes })
  expect(run.allKnowAfter).toBeUndefined()
})

test('a chain of 10,000 nodes asks each node twice for its targets, not in every round', () => {
  const { tree } = habits
  let asked = 0
  const spy = vi.spyOn(habits, 'tree').mockImplementation((plan, draws) => {
    const habit = tree(plan, draws)
    const tells = (node: number): readonly number[] => {
      asked++
      return habit.tells(node)
    }
    return { ...habit, tells }
  })
  const run = traceRun({ protocol: 'tree', nodes: 10_000, fanout: 1 }, { seed: 1 })
  spy.mockRestore()
  expect([run.rounds, run.knowingAfter(run.steps)]).toEqual([9999, 10_000])
  expect(asked).toBeLessThanOrEqual(20_000)
})

test('too many nodes for a trace are rejected with the limit', () => {
  expect(() => traceRun({ protocol: 'push', nodes: 10_001 }, { seed: 1 })).toThrow(/10000/)
})

test('a long run pauses at least once a step, so that a page stays responsive', () => {
  const work = traceRunInSteps({ protocol: 'push', nodes: 10_000, fanout: 10 }, { seed: 1 })
  let pauses = 0
  let step = work.next()
  for (; step.done !== true; step = work.next()) pauses++
  expect(pauses).toBeGreaterThanOrEqual(step.value.steps)
})
