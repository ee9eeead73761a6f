// Visits all worlds of a scenario, depth first, until one breaks an invariant.

import { faultOfWorld } from './invariants.ts'
import type { Rule } from './rules.ts'
import { runSteps } from './run-steps.ts'
import type { Scenario } from './scenarios.ts'
import { termSteps } from './term-steps.ts'
import { tieSteps } from './tie-steps.ts'
import { keyOf, Model, type Visit } from './world.ts'

export interface Result {
  readonly states: number
  /** The broken invariant, and the steps that lead there. */
  readonly counterexample?: string | undefined
}

export function search(rule: Rule, scenario: Scenario): Result {
  const model = new Model(rule, scenario)
  const seen = new Set<string>()
  const path: (() => string)[] = []
  let states = 0
  let counterexample: string | undefined
  const visit: Visit = (world, step, faultOfStep) => {
    if (counterexample !== undefined) return
    const isNew = seen.size < seen.add(keyOf(world)).size
    const fault = faultOfStep ?? (isNew ? faultOfWorld(model, world) : undefined)
    path.push(step)
    if (fault !== undefined)
      counterexample = `${fault}, after: ${path.map((one) => one()).join('; ')}`
    else if (isNew) {
      states++
      termSteps(model, world, visit)
      tieSteps(model, world, visit)
      runSteps(model, world, visit)
    }
    path.pop()
  }
  for (const [world, start] of model.firstWorlds()) {
    seen.clear()
    visit(world, () => start)
  }
  return { states, counterexample }
}
