// `npm run verify estimates`: compares the estimates for requests with the plain rules that they replace,
// which are to take turns and to refuse nothing. It fails if an application loses over 2% of its good answers.
//
// The judge excuses a loss of any size in two cases, if the result is at most 2% below that of the last release:
//   - Pools are overloaded: the plain rules answer under 80% of the orders. So this check does not show that refusing pays.
//   - Most workers answer with quick errors.
// It prints these as known conflicts.

import { readFlags } from '../bench/support/flags.ts'
import { type Application, drawApplication } from './estimates/application.ts'
import { conflictOf, findLoss, type Rounds } from './estimates/judge.ts'
import { goodAnswers } from './estimates/play.ts'
import { type Edit, type Library, loadLibrary } from './releases/library.ts'

const TAKES_TURNS: Edit = { file: 'shared/host.js', from: ' && isPrompt(one)', to: '' }
const REFUSES_NOTHING: Edit = {
  file: 'shared/host.js',
  from: '!shedder.refuses(request.arrival)',
  to: 'true',
}

const flags = readFlags(
  'npm run verify estimates -- [--seeds 90] [--seed N]',
  '  --seed  plays this seed alone, or --seeds from it on',
)
const firstSeed = flags.integer('seed', 1)
const seeds = flags.integer('seeds', flags.has('seed') ? 1 : 90)

const baseline = await loadLibrary('today', [TAKES_TURNS, REFUSES_NOTHING])
const library = await loadLibrary('today')
const [harmed, inConflict] = [new Set<number>(), new Set<number>()]
for (let seed = firstSeed; seed < firstSeed + seeds; seed++) await check(drawApplication(seed))
console.log(`${seeds} applications: ${harmed.size} harmed, ${inConflict.size} in a known conflict`)
if (harmed.size > 0) console.log('Narrow the estimate. Add --seed N to play one application again.')
process.exitCode = harmed.size === 0 ? 0 : 1

async function check(application: Application): Promise<void> {
  const tested = roundsOf(library, application)
  const loss = await findLoss(roundsOf(baseline, application), tested)
  if (loss === undefined) return
  const conflict = conflictOf(application, loss)
  const isKnown =
    conflict !== undefined &&
    !(await findLoss(roundsOf(await loadLibrary('last release'), application), tested))
  const list = isKnown ? inConflict : harmed
  list.add(application.seed)
  const figures = `${loss.got} good answers, against ${loss.expected}`
  console.log(isKnown ? `conflict: ${figures}; ${conflict}` : `HARM: ${figures}`)
  console.log(`  ${JSON.stringify(application)}`)
}

/** Plays each round at most once. */
function roundsOf(library: Library, application: Application): Rounds {
  const results: Promise<number>[] = []
  return (round) => {
    results[round] ??= goodAnswers(library, application, round)
    return results[round]
  }
}
