// `npm run verify api-storm`: runs whole nodes under random faults, and checks their calls against
// docs/guarantees.md. Shortens failing plans. The exit code is 0 only if every storm holds, and
// every rule has judged enough cases.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { readFlags } from '../bench/support/flags.ts'
import { Progress } from '../bench/support/progress.ts'
import { shortfalls } from './api-storm/coverage.ts'
import {
  drawDeployment,
  drawLargePlan,
  drawSmallPlan,
  drawWidePlan,
  type Plan,
} from './api-storm/plan.ts'
import type { Outcome } from './api-storm/run.ts'
import { shrink } from './api-storm/shrink.ts'
import { groupsOf, NAMED_GROUPS, planOf, WORKLOADS } from './api-storm/workloads/all.ts'
import { spreadOver } from './support/pool.ts'

const PLANS = 'build/storms'
const REQUIRED: readonly (keyof Plan)[] = ['seed', 'nodes', 'delayMs', 'workloads', 'faults']
const NAMES = Object.keys(WORKLOADS)

const flags = readFlags(
  'npm run verify api-storm -- [--seeds 200] [--from 1] [--seed S] [--plan FILE] [--only A,B [--large | --wide]] [--deploy] [--shrink 3] [--workers 2]',
  `Checks the guarantees of the public API under random faults. --deploy plays only deployments. --only takes ${NAMES.join(', ')}; or else one of ${NAMED_GROUPS.join(', ')}.`,
)

const only = flags.text('only', '')
const isDeploy = flags.has('deploy')
const drawSize = flags.has('wide')
  ? drawWidePlan
  : flags.has('large')
    ? drawLargePlan
    : drawSmallPlan
const draw = isDeploy ? drawDeployment : drawSize
const plans = readPlans()
const unknown = plans[0]?.workloads.find((name) => !NAMES.includes(name))
if (unknown !== undefined)
  refuse(`no workload is called "${unknown}"; there are ${NAMES.join(', ')}`)

const startMs = performance.now()
const progress = new Progress(plans.length, 'storms')
const failures: Outcome[] = []
const counts = new Map<string, number>()
let played = 0
await spreadOver<Plan, Outcome>({
  module: new URL('./api-storm/worker.js', import.meta.url),
  items: plans,
  taskOf: (plan) => plan,
  workers: flags.integer('workers', 2),
  onResult: (outcome) => {
    const [first] = outcome.violations
    if (first !== undefined) {
      failures.push(outcome)
      progress.say(`--seed ${outcome.plan.seed} fails ${first.rule}: ${first.what}`)
    }
    for (const [name, count] of Object.entries(outcome.counts))
      counts.set(name, count + (counts.get(name) ?? 0))
    progress.show(++played, failures.length)
  },
})
progress.end()
for (const failure of failures.slice(0, flags.integer('shrink', 3, 0)))
  printFailure(await shrink(failure))
for (const [name, count] of [...counts].sort()) console.log(`${String(count).padStart(8)}  ${name}`)
const isWhole = only === '' && !isDeploy
const lacking = isWhole ? shortfalls(counts, new Set(plans.map(({ seed }) => seed)).size) : []
for (const line of lacking) console.log(line)
const seconds = Math.round((performance.now() - startMs) / 1000)
console.log(`${played - failures.length} of ${played} storms of the API hold; ${seconds} s`)
process.exitCode = failures.length + lacking.length === 0 ? 0 : 1

function readPlans(): readonly Plan[] {
  const file = flags.text('plan', '')
  if (file !== '') return [readPlan(file)]
  const plansOf = (seed: number) => {
    const named = NAMED_GROUPS.find((group) => group === only)
    if (named !== undefined) return [planOf(seed, named)]
    if (only !== '') return [draw(seed, only.split(','))]
    if (isDeploy) return [planOf(seed, 'deployments')]
    return groupsOf(seed).map((group) => planOf(seed, group))
  }
  if (flags.text('seed', '') !== '') return plansOf(flags.integer('seed', 1, 0))
  const from = flags.integer('from', 1, 0)
  return Array.from({ length: flags.integer('seeds', 200) }, (_, at) => plansOf(from + at)).flat()
}

function readPlan(file: string): Plan {
  try {
    const plan = JSON.parse(readFileSync(file, 'utf8').trim())
    const missing = REQUIRED.filter((key) => plan?.[key] === undefined)
    if (missing.length > 0) throw new Error(`it lacks ${missing.join(', ')}`)
    return plan
  } catch (error) {
    return refuse(
      `--plan takes a file that a failed storm has written; ${file}: ${(error as Error).message}`,
    )
  }
}

function printFailure({ plan, violations }: Outcome): void {
  const file = `${PLANS}/api-${plan.seed}.json`
  mkdirSync(PLANS, { recursive: true })
  writeFileSync(file, `${JSON.stringify(plan, undefined, 2)}\n`)
  console.log(`storm ${plan.seed}, shortened: ${plan.nodes} nodes, ${plan.workloads.join(', ')}`)
  for (const { atMs, kind, forMs } of plan.faults)
    console.log(`  at ${atMs} ms: ${kind}, ${forMs} ms`)
  for (const { rule, what } of violations.slice(0, 3)) console.log(`  ${rule}: ${what}`)
  console.log(`  again: npm run verify api-storm -- --plan ${file}`)
}

function refuse(text: string): never {
  console.error(text)
  process.exit(2)
}
