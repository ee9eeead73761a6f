// Runs some storms by seed: random faults with all checkers, then a calm phase in which all members
// must agree. `npm run verify storm` runs any number. A failure prints the command that repeats it.

import { expect, onTestFinished, test, vi } from 'vitest'
import { Core } from '../../src/core/index.ts'
import { drawPlan } from '../../verify/sim/storm/draw.ts'
import { addCounts, type Counts as StormCounts } from '../../verify/sim/storm/event-counts.ts'
import { faultNames } from '../../verify/sim/storm/faults.ts'
import { runPlan, runStorm } from '../../verify/sim/storm/run.ts'

const SEEDS = 40
const TRANSITIONS_SHOWN = 60

let counts: StormCounts = {}

for (let seed = 1; seed <= SEEDS; seed++) {
  test(`no invariant breaks in storm ${seed}`, () => {
    const { failure, tail, ...outcome } = runStorm(seed)
    counts = addCounts(counts, outcome.counts)
    if (failure === undefined) return
    const { id, what, atMs } = failure
    const lines = [
      `storm ${seed}: ${id} at ${atMs} ms: ${what}`,
      `npm run verify storm -- --seed ${seed}`,
      ...tail.slice(-TRANSITIONS_SHOWN),
    ]
    throw new Error(lines.join('\n'))
  })
}

test('the counts of a storm include those of processes that have restarted', () => {
  const drawn = drawPlan(1, { membersMax: 4 })
  const [who = '', via = ''] = drawn.members
  const strikes = [
    { atMs: 1000, kind: 'crash', params: { who, silent: false } },
    { atMs: 2000, kind: 'restart', params: { who, via } },
  ] as const
  const counters = vi.spyOn(Core.prototype, 'counters').mockReturnValue({ state_runs: 1 })
  onTestFinished(() => counters.mockRestore())
  const outcome = runPlan({ ...drawn, strikes, trials: [] }, { twice: false })
  expect(outcome.counts['state state_runs']).toBe(drawn.members.length + 1)
})

test('these storms contain every fault and every status', () => {
  for (const name of faultNames) expect(counts[`fault ${name}`], name).toBeGreaterThan(0)
  const turns = Object.keys(counts).filter((what) => what.startsWith('row '))
  for (const status of ['alive', 'suspect', 'dead', 'left', 'forgotten']) {
    expect(turns.some((turn) => turn.includes(`-> ${status} by`))).toBe(true)
  }
})
