// Shortens a failing plan: leaves out one fault, workload or setting at a time while the same rule
// still breaks.

import type { Plan } from './plan.ts'
import { type Outcome, runPlan } from './run.ts'

const SETTINGS = [
  'turnsMs',
  'roles',
  'membersPerHost',
  'packetBytesMax',
  'network',
  'payloadCopies',
  'storeKeys',
  'seeds',
  'splitBrain',
] as const

export async function shrink(failed: Outcome, play = runPlan): Promise<Outcome> {
  const rule = failed.violations[0]?.rule
  for (const plan of smallerThan(failed.plan)) {
    const outcome = await play(plan)
    if (outcome.violations[0]?.rule === rule) return await shrink(outcome, play)
  }
  return failed
}

function* smallerThan(plan: Plan): Generator<Plan> {
  const { faults, workloads } = plan
  if (workloads.length > 2) for (const name of workloads) yield { ...plan, workloads: [name] }
  for (const at of workloads.keys()) yield { ...plan, workloads: workloads.toSpliced(at, 1) }
  for (const at of faults.keys()) yield { ...plan, faults: faults.toSpliced(at, 1) }
  if (plan.hasTinyLimits) yield { ...plan, hasTinyLimits: false }
  for (const key of SETTINGS) if (plan[key] !== undefined) yield { ...plan, [key]: undefined }
  if (plan.isEncrypted) yield { ...plan, isEncrypted: false }
  if (plan.nodes > 2) yield { ...plan, nodes: plan.nodes - 1 }
}
