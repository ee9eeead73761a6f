// Plays the rule of the vote (src/host/coordination/leases/protocol/rule.ts) through all small worlds, and requires that the same
// search rejects each unsafe rule. Does the same for a voter's table of claims.

import { readFlags } from '../../bench/support/flags.ts'
import { CASTS, searchMerges, UNSAFE_TABLES } from './merges.ts'
import { earlySettlements, risksBesideEarlier, standstillsIn } from './progress.ts'
import { PRODUCTION, type Rule, UNSAFE, WITHOUT_PAST } from './rules.ts'
import { Safety } from './safety.ts'
import { CROWDED, worldsOf } from './world.ts'

const SHOWN_MAX = 10

const flags = readFlags(
  'npm run verify votes -- [--members 7] [--changes 2]',
  'Enumerates the votes on one key: all views, late members and broken paths during so many joins, leaves, crashes and restarts.',
)
const [size, changes] = [flags.integer('members', 7), flags.integer('changes', 2)]
const names = Array.from({ length: size }, (_, at) => String.fromCharCode(97 + at))
// The first name breaks ties, so small worlds have it at either end.
const rankings = names.flatMap((_, last) => {
  const some = names.slice(0, last + 1)
  return last < 5 ? [some.join(''), some.toReversed().join('')] : [some.join('')]
})
const worlds = [...new Set(rankings)]
  .flatMap((ranked) => [...worldsOf(ranked, changes)])
  .concat(CROWDED)

function counterexampleOf(rule: Rule): string | undefined {
  const safety = new Safety(rule)
  const world = worlds.find((one) => safety.counterexampleIn(one) !== undefined)
  return world && safety.counterexampleIn(world)
}

const faults = [...earlySettlements()]

function requireRejection(name: string, counterexample: string | undefined): void {
  if (counterexample === undefined) faults.push(`not rejected: ${name}`)
  else console.log(`rejected: ${name}\n  ${counterexample}`)
}

for (const [name, Table] of Object.entries(UNSAFE_TABLES))
  requireRejection(name, searchMerges(['lock', 'lock'], Table).fault)
const merges = CASTS.map((cast) => searchMerges(cast))
faults.push(...merges.flatMap(({ fault }) => fault ?? []))
console.log(`claims: ${merges.reduce((sum, { states }) => sum + states, 0)} states of a voter`)
for (const [name, rule] of Object.entries(UNSAFE)) requireRejection(name, counterexampleOf(rule))
requireRejection('newcomers decide alone', new Safety(WITHOUT_PAST).counterexampleIn(CROWDED))
const safety = new Safety(PRODUCTION)
for (const [at, world] of worlds.entries()) {
  const counterexample = safety.counterexampleIn(world)
  if (counterexample !== undefined) faults.push(counterexample)
  faults.push(...standstillsIn(world))
  if (world.changes.length <= 1) faults.push(...risksBesideEarlier(world))
  if (world.ranked !== worlds[at + 1]?.ranked)
    console.log(`members ${world.ranked}: ${faults.length} faults so far`)
}
for (const fault of faults.slice(0, SHOWN_MAX)) console.log(fault)
console.log(`${worlds.length} worlds, ${safety.rounds} rounds, ${faults.length} faults`)
process.exitCode = faults.length === 0 ? 0 : 1
