// Visits all worlds of a scenario, breadth first, so that a counterexample has the fewest steps.

import { faultOfWorld } from './invariants.ts'
import type { Rule } from './rules.ts'
import { runSteps } from './run-steps.ts'
import type { Scenario } from './scenarios.ts'
import { termSteps } from './term-steps.ts'
import { Model, type World } from './world.ts'

export interface Result {
  readonly states: number
  readonly counterexample?: string
}

interface Path {
  readonly step: () => string
  readonly before?: Path | undefined
}

export function search(rule: Rule, scenario: Scenario): Result {
  const model = new Model(rule, scenario)
  let states = 0
  for (const [world, start] of model.firstWorlds()) {
    const result = searchFrom(model, world, start)
    states += result.states
    if (result.counterexample !== undefined) return { ...result, states }
  }
  return { states }
}

function searchFrom(model: Model, first: World, start: string): Result {
  const seen = new Set([model.keyOf(first)])
  let next: [World, Path][] = [[first, { step: () => start }]]
  let before: Path | undefined
  let counterexample: string | undefined
  const visit = (world: World, step: () => string, faultOfStep?: string) => {
    const isNew = seen.size < seen.add(model.keyOf(world)).size
    const fault = faultOfStep ?? (isNew ? faultOfWorld(model, world) : undefined)
    if (fault !== undefined) counterexample ??= `${fault}, after: ${stepsOf({ step, before })}`
    if (isNew) next.push([world, { step, before }])
  }
  while (next.length > 0) {
    const present = next
    next = []
    for (const [world, path] of present) {
      before = path
      termSteps(model, world, visit)
      runSteps(model, world, visit)
      if (counterexample !== undefined) return { states: seen.size, counterexample }
    }
  }
  return { states: seen.size }
}

const stepsOf = ({ before, step }: Path): string =>
  before ? `${stepsOf(before)}; ${step()}` : step()
