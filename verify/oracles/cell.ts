// The interface of a reference value: its place in the file, and how to check it. The size of a
// sample depends on the cost of a run, so that no check takes much longer than another.

import {
  hasExactSpread,
  type Sample,
  type SpreadScenario,
  type Summary,
  sampleMany,
  summarise,
} from '#internal/sim'
import type { Check } from './checks.ts'
import { hasExactReach } from './exact-reach.ts'

export interface Cell {
  /** Its place in the file, e.g. `dissemination[17]`. */
  readonly place: string
  /** A short description. */
  readonly label: string
  readonly check: (effort: Effort) => readonly Check[]
}

export interface Effort {
  /** 1 is the usual size of samples. */
  readonly factor: number
  readonly seed: number
}

const RUNS_MIN = 32
/** Least number of runs; with fewer the deviation would be meaningless. */
const RUNS_LEAST = 8
const RUNS_MAX = 2000
/** Approximate number of messages in a sample at factor 1. */
const MESSAGES = 12_000_000
/** The same if an exact distribution is checked as well. */
const MESSAGES_BESIDE_LAW = 5_000_000

export interface Taken {
  readonly sample: Sample
  readonly summary: Summary
}

/** A sample with as many runs as the number of `messages` in a run allows. */
export function takeSample(scenario: SpreadScenario, messages: number, effort: Effort): Taken {
  const { factor, seed } = effort
  const hasLaw = hasExactSpread(scenario) || hasExactReach(scenario)
  const affordable = ((hasLaw ? MESSAGES_BESIDE_LAW : MESSAGES) * factor) / messages
  const least = RUNS_MIN * Math.min(1, factor)
  const most = RUNS_MAX * Math.max(1, factor)
  const runs = Math.ceil(Math.max(RUNS_LEAST, least, Math.min(most, affordable)))
  const sample = sampleMany(scenario, { runs, seed })
  return { sample, summary: summarise(scenario, sample) }
}
