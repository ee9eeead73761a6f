// The storms that hunt a defect of the API. A seed gives another run after each change of the protocol, so a
// mutant names the situation that exposes it, and seeds vary only victims, calls and timing.

import { Random } from 'hearsay/core'
import { drawPlan, type Plan } from '../api-storm/plan.ts'
import { planOf } from '../api-storm/workloads/all.ts'
import type { Mutant } from './mutant.ts'

const CALM = { nodes: 4, delayMs: 5, isEncrypted: false, hasTinyLimits: false }

/** A mutant without a situation gets the random storms of a sweep. */
export function planFor({ situation, by }: Mutant, seed: number): Plan {
  if (situation === undefined) {
    if (by === 'storms of presence') return drawPlan(seed, ['presence'])
    return planOf(seed, by === 'storms of jobs' ? 'jobs' : 'messages')
  }
  const random = new Random(seed)
  const faults = situation.faults.map(([kind, atMs, forMs]) => ({
    kind,
    atMs,
    forMs,
    seed: random.bits(),
  }))
  return { ...CALM, ...situation, seed, faults }
}
