// `npm run verify recovery`: checks that an overload ends when its cause ends, that a deployment fails no more
// calls than in the last release, and that deployments and wide topics cost each member little. Work takes
// CPU time here, which it does in no other simulation.

import { resolve } from 'node:path'
import { readFlags } from '../bench/support/flags.ts'
import { calibrate } from './recovery/costs.ts'
import { compareCounts } from './recovery/count-judge.ts'
import { type Damage, playDeployment, SEEDS_MIN, USUAL_DEPLOYMENT } from './recovery/deployments.ts'
import { loadWithProcesses } from './recovery/processes.ts'
import { RealService } from './recovery/real-service.ts'
import { play, type Scenario, TRIGGERS, type Verdict } from './recovery/scenario.ts'
import { countPublish, countStep } from './recovery/traffic.ts'
import { VirtualService } from './recovery/virtual-service.ts'
import { LAST_RELEASE } from './releases/last-release.ts'
import type { Library } from './releases/library.ts'

const PARTS = { overloads, steps, topics, deployments, real, calibration }
const USUAL_PARTS = ['overloads', 'steps', 'topics']

const flags = readFlags(
  'npm run verify recovery -- [--only PART] [--members N] [--trigger NAME] [--seed 1] [--seeds 5] [--headroom 2] [--quota 54] [--load 1] [--surge N] [--after 30]',
  `  --only      ${USUAL_PARTS.join(', ')}; only on request deployments, and real and calibration, which need an idle machine
  --trigger   ${Object.keys(TRIGGERS).join(', ')}
  --seeds     the number of seeds that the part deployments plays on each release; at least ${SEEDS_MIN}
  --headroom  the CPU quota, as a multiple of the calm need
  --quota     the CPU quota of the part deployments, in millicores
  --load      a multiple of the usual 4.5 calls a second on each member; ${USUAL_DEPLOYMENT.load} in the part deployments
  --surge     the members that a deployment replaces at once; by default a quarter
  --after     the seconds from the end of the trigger to the verdict`,
)
const only = flags.choice('only', Object.keys(PARTS))
const trigger = flags.choice('trigger', Object.keys(TRIGGERS))
const seed = flags.integer('seed', 1)
const settings = {
  headroom: flags.number('headroom', 2),
  load: flags.number('load', 1),
  surge: flags.has('surge') ? flags.integer('surge', 1, 1) : undefined,
  afterSeconds: flags.integer('after', 30, 0),
}
const seeds = flags.integer('seeds', SEEDS_MIN, SEEDS_MIN)
const deployment = {
  members: flags.integer('members', USUAL_DEPLOYMENT.members, 3),
  load: flags.number('load', USUAL_DEPLOYMENT.load),
  millicores: flags.integer('quota', USUAL_DEPLOYMENT.millicores, 1),
  surge: settings.surge,
}
const library = await loadWithProcesses('today')
const counts = { passed: 0, failed: 0 }
for (const name of only ? [only] : USUAL_PARTS) await PARTS[name as keyof typeof PARTS]()
if (only !== 'calibration')
  console.log(`recovery: ${counts.passed} passed, ${counts.failed} failed`)
process.exitCode = counts.failed === 0 ? 0 : 1

async function overloads(): Promise<void> {
  for (const scenario of scenarios([5, 12, 18, 32, 64], Object.keys(TRIGGERS))) {
    const service = await VirtualService.start(library, scenario.members, seed)
    report(titleOf(scenario), await play(service, scenario))
  }
}

async function steps(): Promise<void> {
  for (const size of sizes([...Array.from({ length: 38 }, (_, at) => 3 + at), 100]))
    report(`${size} members, a leave and a join`, await countStep(library, size, seed))
}

async function topics(): Promise<void> {
  for (const size of sizes([30, 60, 100]))
    report(`${size} members, a wide topic`, await countPublish(library, size, seed))
}

async function deployments(): Promise<void> {
  const before = await playSeeds(await loadWithProcesses('last release'))
  const now = await playSeeds(library)
  const title = `${deployment.members} members replaced at ${deployment.millicores}m, against ${LAST_RELEASE.version}`
  const compare = (name: keyof Damage) =>
    compareCounts(
      before.map((run) => run[name]),
      now.map((run) => run[name]),
    )
  report(`${title}, failed calls`, compare('failedCalls'))
  report(`${title}, false failures`, compare('falseFailures'))
  console.log(`     suspicions, not judged: ${compare('suspicions').text}`)
}

async function playSeeds(played: Library): Promise<readonly Damage[]> {
  const runs: Damage[] = []
  for (let at = 0; at < seeds; at++) runs.push(await playDeployment(played, deployment, seed + at))
  return runs
}

async function real(): Promise<void> {
  for (const scenario of scenarios([12], ['throttling']))
    report(titleOf(scenario), await play(new RealService(resolve('dist')), scenario))
}

function calibration(): Promise<void> {
  return calibrate(new RealService(resolve('dist')))
}

function sizes(usual: readonly number[]): readonly number[] {
  return flags.has('members') ? [flags.integer('members', 0, 3)] : usual
}

function scenarios(usualSizes: readonly number[], usualTriggers: readonly string[]): Scenario[] {
  const triggers = (trigger ? [trigger] : usualTriggers) as readonly Scenario['trigger'][]
  return sizes(usualSizes).flatMap((members) =>
    triggers.map((one) => ({ members, trigger: one, ...settings })),
  )
}

function titleOf(scenario: Scenario): string {
  return `${scenario.members} members, trigger ${scenario.trigger}`
}

function report(title: string, { holds, text }: Verdict): void {
  counts[holds ? 'passed' : 'failed']++
  console.log(`${holds ? 'ok  ' : 'FAIL'} ${title}: ${text}`)
}
