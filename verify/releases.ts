// `npm run verify releases`: plays the same seeded applications and faults on the last release and on today's
// package, and prints what has become worse: more failed calls, longer waits, or other results.
// Each seed draws a scenario and an application of workers.

import { readFlags } from '../bench/support/flags.ts'
import { drawApplication } from './estimates/application.ts'
import { goodAnswers, ORDERS } from './estimates/play.ts'
import { withoutExpected } from './releases/expected.ts'
import { Figures, findWorse } from './releases/figures.ts'
import { LAST_RELEASE } from './releases/last-release.ts'
import { type Library, loadLibrary } from './releases/library.ts'
import { drawScenario, playScenario } from './releases/scenario.ts'

const flags = readFlags(
  'npm run verify releases -- [--seeds 56] [--seed N]',
  '  --seed  plays this seed alone, or --seeds from it on',
)
const firstSeed = flags.integer('seed', 1)
const seeds = flags.integer('seeds', flags.has('seed') ? 1 : 56)

const [before, now] = [await loadLibrary('last release'), await loadLibrary('today')]
let breaks = 0
for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
  const scenario = drawScenario(seed)
  await compare(scenario, async (...run) => withoutExpected(scenario, await playScenario(...run)))
  await compare(drawApplication(seed), playOrders)
}
console.log(`behaviour against ${LAST_RELEASE.version}: ${breaks} of ${2 * seeds} runs are worse`)
if (breaks > 0) console.log('Add --seed N to play one seed again.')
process.exitCode = breaks === 0 ? 0 : 1

async function compare<Plan>(
  plan: Plan,
  play: (library: Library, plan: Plan, round: number) => Promise<Figures>,
): Promise<void> {
  const worse = await findWorse(
    (round) => play(before, plan, round),
    (round) => play(now, plan, round),
  )
  if (worse.length === 0) return
  breaks++
  console.log([`  BREAK ${JSON.stringify(plan)}`, ...worse].join('\n      '))
}

/** Whole percents, since a few orders more or less depend on the turn in which a trouble begins. */
async function playOrders(...run: Parameters<typeof goodAnswers>): Promise<Figures> {
  const failed = ORDERS - (await goodAnswers(...run))
  return new Figures([['percent of orders that fail', Math.floor((100 * failed) / ORDERS)]])
}
