// The interval experiment of the Lifeguard paper (Dadgar, Phillips, Currey: Lifeguard, 2018, §5).
// Among 128 members, C members stall together for a time D, recover for a moment and stall again,
// for two minutes. Here another member also crashes, so that one series measures both false alarms
// and detection times.

import type { Millis } from '../../../core/index.ts'
import type { Scenario } from './scenario.ts'
import { type DetectorSummary, summariseDetector } from './summary.ts'
import type { DetectorName, Trial } from './trial.ts'

/** Combines each number of stalled members with each length of the stalls. */
export interface Grid extends Omit<Scenario, 'stalled' | 'stallMs'> {
  readonly stalled: readonly number[]
  readonly stallMs: readonly Millis[]
  /** Trials for each combination, each with its own seed. */
  readonly runs: number
}

/** A part of the Lifeguard paper's grid, with 30 combinations. */
export const lifeguardGrid: Grid = {
  nodes: 128,
  crashes: 1,
  stalled: [1, 4, 8, 16, 32],
  stallMs: [128, 512, 2048, 8192, 16_384, 32_768],
  betweenMs: 1024,
  loss: 0,
  lengthMs: 120_000,
  runs: 1,
  seed: 1,
}

/** The scenarios of a grid: all combinations, `runs` times over. Each scenario has its own seed. */
export function gridScenarios(grid: Grid): readonly Scenario[] {
  const { stalled, stallMs, runs, seed, ...common } = grid
  const cells = stallMs.flatMap((ms) => stalled.map((count) => ({ stallMs: ms, stalled: count })))
  return Array.from({ length: runs }, (_, run) =>
    cells.map((cell, at) => ({ ...common, ...cell, seed: seed + run * cells.length + at })),
  ).flat()
}

/** The improvement that the paper claims for Lifeguard, and the cost that it allows. */
export const promise = { cutMin: 20, firstRatioMax: 1.15 } as const

/** A detector compared with plain SWIM on the same scenarios. */
export interface Comparison {
  readonly detector: DetectorName
  readonly falseAlarms: number
  readonly falseAlarmsOfSwim: number
  /** False alarms of plain SWIM divided by those of this detector, or by 1 if it had none. */
  readonly falseAlarmsCut: number
  /** Median times of the first and the last detection, divided by those of plain SWIM. */
  readonly firstRatio: number
  readonly allRatio: number
  /** Whether the paper's claim applies to this detector; not to heartbeats. */
  readonly isPromised: boolean
  /** Whether the result is at least `promise.cutMin` and at most `promise.firstRatioMax`. */
  readonly holds: boolean
}

/** Compares each of `detectors` with plain SWIM on `trials`; empty if `detectors` lacks `swim`. */
export function compareWithSwim(
  detectors: readonly DetectorName[],
  trials: readonly Trial[],
): readonly Comparison[] {
  if (!detectors.includes('swim')) return []
  const swim = summariseDetector('swim', trials)
  return detectors
    .filter((detector) => detector !== 'swim')
    .map((detector) => comparison(summariseDetector(detector, trials), swim))
}

function comparison(own: DetectorSummary, swim: DetectorSummary): Comparison {
  const falseAlarmsCut = swim.falseAlarms / Math.max(1, own.falseAlarms)
  const firstRatio = own.firstMs.p50 / swim.firstMs.p50
  return {
    detector: own.detector,
    falseAlarms: own.falseAlarms,
    falseAlarmsOfSwim: swim.falseAlarms,
    falseAlarmsCut,
    firstRatio,
    allRatio: own.allMs.p50 / swim.allMs.p50,
    isPromised: own.detector !== 'heartbeat',
    holds: falseAlarmsCut >= promise.cutMin && firstRatio <= promise.firstRatioMax,
  }
}
