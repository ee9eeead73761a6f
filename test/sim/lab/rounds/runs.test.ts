// Tests single runs of the rounds engine: properties that all protocols share, and edge cases such
// as a single node, total loss, or more targets than nodes.

import { describe, expect, test } from 'vitest'
import { HearsayError } from '../../../../src/core/index.ts'
import {
  type ProtocolName,
  protocols,
  type RunResult,
  type SpreadScenario,
} from '../../../../src/sim/index.ts'
import { runScenario } from './shortcuts.ts'

const names = Object.keys(protocols).filter((name): name is ProtocolName =>
  Object.hasOwn(protocols, name),
)
const endless: readonly ProtocolName[] = ['push', 'pull', 'pushpull']

function totalOf(sends: ReadonlyMap<number, number>): number {
  return [...sends].reduce((sum, [sent, nodes]) => sum + sent * nodes, 0)
}

function expectSound(run: RunResult, scenario: SpreadScenario): void {
  const nodes = [...run.sends.values()].reduce((sum, times) => sum + times, 0)
  expect(nodes, 'every alive node is counted once').toBe(run.alive)
  expect(totalOf(run.sends), 'messages by node add up').toBe(run.messages)
  expect(run.messagesByRound.reduce((sum, one) => sum + one, 0)).toBe(run.messages)
  expect(run.informedByRound).toEqual([...run.informedByRound].sort((a, b) => a - b))
  expect(run.informedByRound.length).toBe(run.rounds + 1)
  expect(run.informed).toBeLessThanOrEqual(run.alive)
  expect(run.copies).toBeLessThanOrEqual(run.messages)
  expect(run.alive).toBe(scenario.nodes - Math.round((scenario.crash ?? 0) * scenario.nodes))
}

describe.each(names)('%s', (protocol) => {
  test('gives the same run for the same seed, independent of earlier runs', () => {
    const scenario: SpreadScenario = { protocol, nodes: 300, loss: 0.1, crash: 0.1 }
    const first = runScenario(scenario, 5)
    expect(runScenario(scenario, 5)).toEqual(first)
    expect(runScenario(scenario, 6)).not.toEqual(first)
  })

  test.each([
    { loss: 0, crash: 0 },
    { loss: 0.3, crash: 0 },
    { loss: 0, crash: 0.4 },
    { loss: 0.2, crash: 0.2 },
    { loss: 0.2, crash: 0.2, repairEvery: 3 },
    { loss: 1, crash: 0, repairEvery: 2 },
  ])('has consistent counts with %o', (mishaps) => {
    for (const nodes of [2, 3, 7, 64, 501]) {
      const scenario = { protocol, nodes, ...mishaps }
      expectSound(runScenario(scenario, nodes), scenario)
    }
  })

  test('ends at once with a single node', () => {
    const run = runScenario({ protocol, nodes: 1 }, 1)
    expect(run).toMatchObject({ rounds: 0, informed: 1, toAll: 0, to99: 0, messages: 0 })
  })

  test('reaches the other node if there are two', () => {
    const run = runScenario({ protocol, nodes: 2, repairEvery: 2 }, 1)
    expect(run.informed).toBe(2)
  })

  test('ends with only the source informed if every message is lost', () => {
    const run = runScenario({ protocol, nodes: 50, loss: 1 }, 1)
    expect(run.informed).toBe(1)
    expect(run.toAll).toBeUndefined()
    expect(run.rounds).toBeLessThan(1000)
  })

  test('ends with all alive nodes informed if all others have crashed', () => {
    const run = runScenario({ protocol, nodes: 50, crash: 1 }, 1)
    expect(run).toMatchObject({ alive: 1, informed: 1, toAll: 0 })
  })

  test('reaches all nodes with anti-entropy, even if all messages are lost', () => {
    const run = runScenario({ protocol, nodes: 200, loss: 0.6, crash: 0.2, repairEvery: 4 }, 3)
    expect(run.informed).toBe(160)
  })
})

describe('fan-out', () => {
  test.each(endless)(
    '%s reaches all in one or two rounds with more targets than nodes',
    (protocol) => {
      const run = runScenario({ protocol, nodes: 20, fanout: 100 }, 1)
      expect(run.toAll).toBe(1)
      expect(run.busiestByRound[1]).toBeLessThanOrEqual(19 + 19)
    },
  )

  test('distinct targets include all other nodes if k is their number', () => {
    for (const nodes of [2, 5, 17, 18, 100]) {
      expect(runScenario({ protocol: 'push', nodes, fanout: nodes - 1 }, 9).toAll).toBe(1)
    }
  })
})

describe('load', () => {
  test('the source of a direct broadcast sends to all nodes, the others send nothing', () => {
    const { sends, busiest } = runScenario({ protocol: 'direct', nodes: 1000 }, 1)
    expect([...sends]).toEqual([
      [0, 999],
      [999, 1],
    ])
    expect(busiest).toBe(999)
  })

  test('a push node sends exactly k messages per round', () => {
    const run = runScenario({ protocol: 'push', nodes: 1000, fanout: 2 }, 1)
    expect(new Set(run.busiestByRound.slice(1))).toEqual(new Set([2]))
    expect(run.busiest).toBe(2 * run.rounds)
  })

  test('a tree sends one message to each node, and at most k from each', () => {
    const run = runScenario({ protocol: 'tree', nodes: 1000, fanout: 3 }, 1)
    expect(run).toMatchObject({ messages: 999, busiest: 3, informed: 1000 })
    expect(run.rounds).toBe(6)
  })

  test('a node stops exactly at its limit, even within a round', () => {
    const run = runScenario({ protocol: 'memberlist', nodes: 1000 }, 1)
    expect(run.sends).toEqual(new Map([[16, 1000]]))
  })
})

describe('time', () => {
  test('a round of gossip takes one tick, a hop of a tree one message latency', () => {
    const push = runScenario({ protocol: 'push', nodes: 100, roundMs: 50 }, 1)
    expect(push.msByRound.at(-1)).toBe(50 * push.rounds)
    const tree = runScenario({ protocol: 'tree', nodes: 100, latencyMs: 3 }, 1)
    expect(tree.msByRound.at(-1)).toBe(3 * tree.rounds)
  })

  test('the immediate copies of hearsay take one latency each, the others wait for ticks', () => {
    const run = runScenario({ protocol: 'hearsay', nodes: 1000, latencyMs: 1 }, 1)
    expect(run.msByRound[run.toAll ?? 0]).toBeLessThan(10)
    expect(run.msByRound.at(-1)).toBeGreaterThan(200)
  })
})

describe('an invalid scenario', () => {
  const problemsOf = (scenario: SpreadScenario): readonly string[] => {
    try {
      runScenario(scenario, 1)
      return []
    } catch (error) {
      expect(error).toBeInstanceOf(HearsayError)
      return error instanceof HearsayError ? error.problems : []
    }
  }

  test('gets an error with each invalid value and its range', () => {
    expect(problemsOf({ protocol: 'push', nodes: 0, loss: 1.5, fanout: 2.5 })).toEqual([
      'nodes is 0, it must be a whole number from 1 to 20000000',
      'loss is 1.5, it must be a number from 0 to 1',
      'fanout is 2.5, it must be a whole number from 1 to 10000',
    ])
  })

  test('gets an error that lists the protocols with the option', () => {
    expect(problemsOf({ protocol: 'direct', nodes: 10, fanout: 2 })[0]).toContain(
      'fanout has no effect on direct, only on tree, push',
    )
  })

  test('gets an error for unknown options and protocols', () => {
    const mistyped: object = { protocol: 'push', nodes: 10, fannout: 2 }
    expect(problemsOf(mistyped as SpreadScenario)[0]).toContain(
      'unknown option fannout; the options are nodes',
    )
    const unknown: object = { protocol: 'shout', nodes: 10 }
    expect(problemsOf(unknown as SpreadScenario)[0]).toContain(
      "protocol is 'shout', it must be one of direct",
    )
    const empty: object = { protocol: 'push' }
    expect(problemsOf(empty as SpreadScenario)).toEqual(['nodes is missing, e.g. nodes: 1000'])
  })
})
