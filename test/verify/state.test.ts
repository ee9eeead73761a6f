// Runs some storms with replicated state: the usual faults, while members write, delete and expire
// keys. `npm run verify storm -- --state` runs any number.

import { expect, test } from 'vitest'
import { addCounts, type Counts as StormCounts } from '../../verify/sim/storm/event-counts.ts'
import { stateFaultNames } from '../../verify/sim/storm/faults.ts'
import { runStorm } from '../../verify/sim/storm/run.ts'

const SEEDS = Array.from({ length: 20 }, (_, i) => i + 1)
const MEMBERS_MAX = 8

let counts: StormCounts = {}

for (const seed of SEEDS) {
  test(`no invariant breaks in storm ${seed} with replicated state`, () => {
    const { failure, counts: counted } = runStorm(seed, { state: true, membersMax: MEMBERS_MAX })
    counts = addCounts(counts, counted)
    if (failure === undefined) return
    const again = `npm run verify storm -- --state --members ${MEMBERS_MAX} --seed ${seed}`
    throw new Error(`${again}\n${failure.id} at ${failure.atMs} ms: ${failure.what}`)
  })
}

test('these storms contain writes, deletions, expiries and pulls', () => {
  for (const name of stateFaultNames) expect(counts[`fault ${name}`], name).toBeGreaterThan(0)
  for (const what of ['told set', 'told delete', 'told expire', 'state_chunks_sent_total']) {
    expect(counts[`state ${what}`], what).toBeGreaterThan(0)
  }
})
