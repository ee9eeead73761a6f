// Enumerates the council's terms, roll calls and votes for small clusters, and requires that the same search
// rejects each planted fault. invariants.ts says what is checked, and scenarios.ts within which bounds.

import { readFlags } from '../../bench/support/flags.ts'
import { PLANTS, PRODUCTION } from './rules.ts'
import { scenariosOf } from './scenarios.ts'
import { search } from './search.ts'

/** The size at which each planted fault shows. */
const [MEMBERS, CHANGES] = [3, 2]

const flags = readFlags(
  `npm run verify votes -- [--members ${MEMBERS}] [--changes ${CHANGES}] [--only SCENARIO]`,
  'Enumerates all orders of so many changes of the term, with lost messages, ends of members, and runs that want one key.',
)
const scenarios = scenariosOf(
  flags.integer('members', MEMBERS, 2),
  flags.integer('changes', CHANGES, 2),
)
const only = flags.choice('only', Object.keys(scenarios))
let [states, faults] = [0, 0]

for (const [name, { seats, shownBy, ...plant }] of Object.entries(only ? {} : PLANTS)) {
  const scenario = scenariosOf(MEMBERS, CHANGES)[shownBy]
  const starts = seats === undefined ? scenario.starts : [seats]
  const { counterexample } = search({ ...PRODUCTION, ...plant }, { ...scenario, starts })
  if (counterexample === undefined) faults++
  console.log(counterexample ? `found: ${name}\n  ${counterexample}` : `NOT FOUND: ${name}`)
}
for (const [name, scenario] of Object.entries(scenarios)) {
  if (only !== undefined && name !== only) continue
  const result = search(PRODUCTION, scenario)
  states += result.states
  if (result.counterexample !== undefined) faults++
  console.log(`${name}: ${result.states} states, ${result.counterexample ?? 'no fault'}`)
}
console.log(`${states} states, ${faults} faults`)
process.exitCode = faults === 0 ? 0 : 1
