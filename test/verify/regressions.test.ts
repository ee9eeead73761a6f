// Runs storms that failed once, shortened to what the failure needs. They are stored as plans,
// because the plan of a seed changes with each new fault. `npm run verify storm` writes such a plan after
// a failure.

import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { StormPlan } from '../../verify/sim/storm/plan.ts'
import { runPlan } from '../../verify/sim/storm/run.ts'

const folder = new URL('./regressions/', import.meta.url)

for (const file of readdirSync(folder)) {
  test(`no invariant breaks in the storm ${file.replace('.json', '')}`, () => {
    const plan: StormPlan = JSON.parse(readFileSync(new URL(file, folder), 'utf8'))
    expect(runPlan(plan).failure).toBeUndefined()
  })
}
