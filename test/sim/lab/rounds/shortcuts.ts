// Single runs and merged samples, each in one call.

import {
  Runner,
  type RunResult,
  type Sample,
  Sampler,
  type SpreadScenario,
} from '../../../../src/sim/index.ts'

export function runScenario(scenario: SpreadScenario, seed: number): RunResult {
  return new Runner(scenario).run(seed)
}

export function mergeSamples(samples: Iterable<Sample>): Sample {
  const sampler = new Sampler()
  for (const sample of samples) sampler.merge(sample)
  return sampler.sample()
}
