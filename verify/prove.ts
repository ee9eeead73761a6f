// `npm run verify prove -- --runs 10000`: tests replicated state with random schedules. Prints each
// error with the command that repeats it, and a count by kind at the end. Exit code 0 only without
// errors.
//
//   npm run verify prove -- [--runs 1000] [--from 1]
//   npm run verify prove -- --seed S

import { readFlags } from '../bench/support/flags.ts'
import { Progress } from '../bench/support/progress.ts'
import { FLAWS } from './sim/proof/flaw.ts'
import { proveSchedule } from './sim/proof/proof.ts'

/** Number of errors printed in full; the others are only counted. */
const TOLD_MAX = 10

const flags = readFlags(
  'npm run verify prove -- [--runs 1000] [--from 1] [--seed S]',
  'Plays replicated state by random schedules against a plain oracle, and tells each flaw with its seed.',
)
const isOne = flags.text('seed', '') !== ''
const runs = isOne ? 1 : flags.integer('runs', 1000)
const from = isOne ? flags.integer('seed', 0, 0) : flags.integer('from', 1, 0)
const startMs = performance.now()
const countByKind = new Map(FLAWS.map((kind) => [kind, 0]))
const progress = new Progress(runs, 'runs')
let steps = 0
let flaws = 0
for (let seed = from; seed < from + runs; seed++) {
  const outcome = proveSchedule(seed)
  steps += outcome.steps
  if (outcome.flaw !== undefined) {
    const { kind, what } = outcome.flaw
    countByKind.set(kind, (countByKind.get(kind) ?? 0) + 1)
    if (flaws++ < TOLD_MAX) {
      progress.say(
        `${kind} in run ${seed}: ${what}\n  again: npm run verify prove -- --seed ${seed}`,
      )
    }
  }
  progress.show(seed - from + 1, flaws)
}
progress.end()
const counts = [...countByKind].map(([kind, count]) => `${count} ${kind}`)
const seconds = ((performance.now() - startMs) / 1000).toFixed(1)
console.log(`${runs} runs, ${counts.join(', ')}; ${steps} steps, ${seconds} s`)
process.exitCode = flaws === 0 && runs > 0 ? 0 : 1
