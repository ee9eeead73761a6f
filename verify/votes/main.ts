// Enumerates the council's terms, roll calls and votes for small clusters, and requires that the same search
// rejects each planted fault. invariants.ts says what is checked, and scenarios.ts within which bounds.

import { readFlags } from '../../bench/support/flags.ts'
import { PLANTS, PRODUCTION } from './rules.ts'
import { scenariosOf } from './scenarios.ts'
import { search } from './search.ts'

const flags = readFlags(
  'npm run verify votes -- [--members 3] [--changes 2] [--only NAME]',
  'Enumerates all orders of so many changes of the term, with lost messages, ends of members, and two runs that want one key.',
)
const scenarios = scenariosOf(flags.integer('members', 3, 2), flags.integer('changes', 2, 1))
const only = flags.choice('only', Object.keys(scenarios))
let [states, faults] = [0, 0]

if (!only)
  for (const [name, { shownBy, ...plant }] of Object.entries(PLANTS)) {
    const { counterexample, states } = search(
      { ...PRODUCTION, ...plant },
      scenariosOf(3, 2)[shownBy],
    )
    if (counterexample === undefined) faults++
    console.log(
      counterexample ? `found: ${name} ${states}\n  ${counterexample}` : `NOT FOUND: ${name}`,
    )
  }
for (const [name, scenario] of Object.entries(scenarios)) {
  if (only !== undefined && name !== only) continue
  const result = search(PRODUCTION, scenario)
  states += result.states
  if (result.counterexample !== undefined) faults++
  console.log(
    `${name}: ${result.states} states, ${result.counterexample ?? 'no fault'}`,
    process.cpuUsage().user / 1e6,
  )
}
console.log(`${states} states, ${faults} faults`)
process.exitCode = faults === 0 ? 0 : 1
