// `npm run verify recovery`: checks that an overload ends when its cause ends, and that deployments and wide topics
// cost each member little. Work takes CPU time here, which it does in no other simulation.

import { resolve } from 'node:path'
import { readFlags } from '../bench/support/flags.ts'
import { calibrate } from './recovery/costs.ts'
import type { Verdict } from './recovery/judge.ts'
import { loadWithProcesses } from './recovery/processes.ts'
import { RealService } from './recovery/real-service.ts'
import { play, type Scenario, TRIGGERS } from './recovery/scenario.ts'
import { countPublish, countStep } from './recovery/traffic.ts'
import { VirtualService } from './recovery/virtual-service.ts'

const PARTS = { overloads, steps, topics, deployments, real, calibration }
const USUAL_PARTS = ['overloads', 'steps', 'topics']
/** Quiet members get the least quota, although a join costs them as much as it costs busy ones. */
const QUIET = { members: 30, load: 0.2, seeds: 5 }

const flags = readFlags(
  'npm run verify recovery -- [--only PART] [--members N] [--trigger NAME] [--seed 1] [--seeds 5] [--quota N] [--load 1] [--surge N]',
  `  --only      ${USUAL_PARTS.join(', ')}; only on request deployments, and real and calibration, which need an idle machine
  --trigger   ${Object.keys(TRIGGERS).join(', ')}
  --seeds     the number of seeds for each overload; by default 1, and ${QUIET.seeds} in the part deployments
  --quota     the CPU quota in millicores; by default the one that docs/performance/cpu.md advises
  --load      a multiple of the usual 4.5 calls a second on each member; ${QUIET.load} in the part deployments
  --surge     the members that a deployment replaces at once; by default a quarter`,
)
const only = flags.choice('only', Object.keys(PARTS))
const trigger = flags.choice('trigger', Object.keys(TRIGGERS))
const seed = flags.integer('seed', 1)
const usual = only === 'deployments' ? QUIET : { load: 1, seeds: 1 }
const seeds = flags.integer('seeds', usual.seeds, 1)
const settings = {
  millicores: flags.has('quota') ? flags.integer('quota', 1, 1) : undefined,
  load: flags.number('load', usual.load),
  surge: flags.has('surge') ? flags.integer('surge', 1, 1) : undefined,
}
const library = await loadWithProcesses()
const counts = { passed: 0, failed: 0 }
for (const name of only ? [only] : USUAL_PARTS) await PARTS[name as keyof typeof PARTS]()
if (only !== 'calibration')
  console.log(`recovery: ${counts.passed} passed, ${counts.failed} failed`)
process.exitCode = counts.failed === 0 ? 0 : 1

function overloads(): Promise<void> {
  return playSeeds(scenarios([5, 12, 18, 32, 64], Object.keys(TRIGGERS)))
}

async function steps(): Promise<void> {
  for (const size of sizes([...Array.from({ length: 38 }, (_, at) => 3 + at), 100]))
    report(`${size} members, a leave and a join`, await countStep(library, size, seed))
}

async function topics(): Promise<void> {
  for (const size of sizes([30, 60, 100]))
    report(`${size} members, a wide topic`, await countPublish(library, size, seed))
}

function deployments(): Promise<void> {
  return playSeeds(scenarios([QUIET.members], ['deployment']))
}

async function playSeeds(all: readonly Scenario[]): Promise<void> {
  for (const scenario of all)
    for (let one = seed; one < seed + seeds; one++) {
      const service = await VirtualService.start(library, scenario.members, one)
      report(`${titleOf(scenario)}, seed ${one}`, await play(service, scenario))
    }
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
