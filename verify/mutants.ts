// Tests the tests of the simulator: puts one defect at a time into the core and checks that the
// storms find it. Prints a table of defects with the invariant that found each one first, and the
// seed at which the intended invariant did. Fails if a defect is not found, or if the correct core
// fails one of the seeds.
//
//   npm run verify mutants -- [--state | --api] [--seeds 200] [--only NAME,…] [--quick] [--jobs 2]
//
// With --api it uses defects of the host, which `npm run verify api-storm` must find in the situation of each.
// With --state it uses defects of replicated state. Up to 6,000 schedules of `npm run verify prove`
// must find them, or storms with replicated state if only these check the invariant. The seeds are
// 1, 2, 3 … as in `npm run verify storm`. With --quick the seed that is known to find a defect runs first,
// and any invariant counts: a check within a minute. It leaves out defects that a test file must find;
// `--only tests` runs these alone.

import { availableParallelism } from 'node:os'
import { readFlags } from '../bench/support/flags.ts'
import { progress } from '../bench/support/lines.ts'
import { apiMutants } from './mutants/api-table.ts'
import { bundleMutants, SOUND } from './mutants/build.ts'
import { runTests } from './mutants/by-tests.ts'
import { causalityMutants } from './mutants/causality-table.ts'
import { councilMutants } from './mutants/council-table.ts'
import { deploymentMutants } from './mutants/deployments-table.ts'
import { historyMutants } from './mutants/histories-table.ts'
import { type Caught, hunt } from './mutants/hunt.ts'
import { jobMutants } from './mutants/jobs-table.ts'
import { limitMutants } from './mutants/limits-table.ts'
import type { Hunters, Mutant } from './mutants/mutant.ts'
import { planFor } from './mutants/situation.ts'
import { stateMutants } from './mutants/state-table.ts'
import { testedStateMutants } from './mutants/state-tests-table.ts'
import { storeMutants } from './mutants/store-table.ts'
import { mutants } from './mutants/table.ts'
import { tieMutants } from './mutants/ties-table.ts'

const flags = readFlags(
  'npm run verify mutants -- [--state | --api] [--seeds N] [--only NAME,…] [--quick] [--jobs 2]',
  'Breaks the core on purpose, one defect at a time, and asks whether the storms notice.',
)
const isState = flags.has('state')
const isApi = flags.has('api')
const usual: Hunters = isApi ? 'storms of the API' : isState ? 'proofs' : 'storms'
const seedsMax = flags.integer('seeds', isState ? 6000 : 200)
/** One storm with replicated state takes as long as dozens of schedules. */
const STORMS_MAX = 200
const jobs = flags.integer('jobs', Math.min(2, availableParallelism()))
const only = flags.text('only', '').split(',').filter(Boolean)
const isQuick = flags.has('quick')
const ofCore = isState ? [...stateMutants, ...(isQuick ? [] : testedStateMutants)] : mutants
const table = isApi
  ? [
      ...apiMutants,
      ...jobMutants,
      ...councilMutants,
      ...deploymentMutants,
      ...historyMutants,
      ...causalityMutants,
      ...limitMutants,
      ...storeMutants,
      ...tieMutants,
    ]
  : ofCore
const isCalled = ({ name, by }: Mutant, given: string) => name === given || by === given
const wanted = table.filter((one) => only.length === 0 || only.some((name) => isCalled(one, name)))
const unknown = only.find((name) => !table.some((one) => isCalled(one, name)))
if (unknown !== undefined) {
  const names = table.map(({ name }) => name)
  console.error(`no mutant is called '${unknown}'; there are: ${names.join(', ')}`)
  process.exit(2)
}

const startMs = performance.now()
progress(`compiling ${wanted.length} mutants …`)
await bundleMutants([SOUND, ...wanted.filter(({ by }) => by !== 'tests')], isApi ? 'api' : 'core')
const hunts = await inTurns(wanted, async (mutant) => {
  const result = await huntOne(mutant)
  if (result.first === undefined) progress(`${mutant.name} survives`)
  return result
})
const sound: Caught[] = []
for (const by of new Set(wanted.map(huntersOf))) {
  sound.push(await checkSound(by))
}
report()

function huntersOf(mutant: Mutant): Hunters {
  return mutant.by ?? usual
}

/** Runs the checks that found defects against the core without any. */
function checkSound(by: Hunters): Promise<Caught> {
  if (isApi && by !== 'tests') {
    const plans = hunts.flatMap(({ mutant, first, aimed = first }) =>
      aimed !== undefined && huntersOf(mutant) === by ? planFor(mutant, aimed.seed) : [],
    )
    return hunt(SOUND, { by, seeds: plans.map(({ seed }) => seed), plans, aim: undefined })
  }
  if (by !== 'tests') return hunt(SOUND, { by, seeds: seedsThatCount(by), aim: undefined })
  const files = wanted.filter((mutant) => mutant.by === by).map(({ aim }) => aim)
  return runTests(SOUND, [...new Set(files)])
}

function huntOne(mutant: Mutant): Promise<Caught> {
  const by = huntersOf(mutant)
  if (by === 'tests') return runTests(mutant, [mutant.aim])
  const count = by === 'proofs' ? seedsMax : Math.min(STORMS_MAX, seedsMax)
  const all = Array.from({ length: count }, (_, index) => index + 1)
  if (isApi) {
    const plans = all.map((seed) => planFor(mutant, seed))
    return hunt(mutant, { by, seeds: all, plans, aim: isQuick ? undefined : mutant.aim })
  }
  const seeds = [...new Set([mutant.seed ?? 1, ...all])]
  if (isQuick) return hunt(mutant, { by, seeds, aim: undefined })
  return hunt(mutant, { by, seeds: mutant.isRare === true ? seeds : all, aim: mutant.aim })
}

/**
 * A full search runs every seed from 1 on until a defect is found; a quick one only known seeds.
 */
function seedsThatCount(by: Hunters): readonly number[] {
  const used = hunts
    .filter(({ mutant }) => huntersOf(mutant) === by)
    .flatMap(({ first, aimed }) => [first?.seed ?? [], aimed?.seed ?? []].flat())
  if (isQuick) return [...new Set(used)]
  const rare = used.filter((seed) => seed > seedsMax)
  const last = Math.max(0, ...used.filter((seed) => seed <= seedsMax))
  return [...new Set(rare), ...Array.from({ length: last }, (_, index) => index + 1)]
}

/** Runs `work` for all `items`, a few at a time; returns the results in their order. */
async function inTurns<T, R>(
  items: readonly T[],
  work: (item: T) => Promise<R>,
): Promise<readonly R[]> {
  const results: R[] = []
  let [next, done] = [0, 0]
  const turn = async (): Promise<void> => {
    for (let index = next++; index < items.length; index = next++) {
      const item = items[index]
      if (item !== undefined) results[index] = await work(item)
      progress(`${++done} of ${items.length}`)
    }
  }
  await Promise.all(Array.from({ length: jobs }, turn))
  return results
}

function report(): void {
  printTable([
    ['mutant', 'what it does', 'caught by', 'seed', 'aimed at', 'seed', 'tried', 's'],
    ...hunts.map(rowOf),
  ])
  const missed = hunts.filter(({ first }) => first === undefined)
  for (const { mutant } of missed) console.log(`not caught: ${mutant.name} ${mutant.defect}`)
  const flaw = sound.find(({ first }) => first !== undefined)?.first
  if (flaw !== undefined) {
    console.log(`the sound core fails seed ${flaw.seed} as well: ${flaw.id}, ${flaw.what}`)
  }
  const verdict = flaw === undefined ? 'passed' : 'FAILED'
  const seconds = Math.round((performance.now() - startMs) / 1000)
  const tried = sound.reduce((sum, { storms }) => sum + storms, 0)
  console.log(
    `${hunts.length - missed.length} of ${hunts.length} mutants caught; ${tried} checks of the sound core ${verdict}; ${seconds} s`,
  )
  process.exitCode = missed.length === 0 && flaw === undefined ? 0 : 1
}

function rowOf({ mutant, first, aimed, storms, tookMs }: Caught): readonly string[] {
  const { name, defect, aim } = mutant
  const [by, at] = [first?.id ?? 'nobody', String(first?.seed ?? '–')]
  const seconds = (tookMs / 1000).toFixed(1)
  const own = isQuick ? '' : String(aimed?.seed ?? '–')
  return [name, defect, by, at, aim, own, String(storms), seconds]
}

function printTable(rows: readonly (readonly string[])[]): void {
  const widths = (rows[0] ?? []).map((_, at) =>
    Math.max(...rows.map((row) => row[at]?.length ?? 0)),
  )
  for (const row of rows) {
    const cells = row.map((cell, at) => cell.padEnd(widths[at] ?? 0))
    console.log(cells.join('  ').trimEnd())
  }
}
