// The charts of `hearsay sim detect`: the time until a crash is noticed, by size of the cluster,
// which needs further trials, and the false alarms about healthy members.

import { defaultOf, suspicionMinMs } from '../../core/index.ts'
import {
  alarmsChart,
  countText,
  type DetectionCurve,
  type DetectorName,
  detectionChart,
  figureText,
  meanToFirstProbe,
  type Scenario,
  summariseDetector,
  type Trial,
} from '../../sim/index.ts'
import { durationText } from '../terminal/time.ts'
import type { DetectAsked } from './detect-flags.ts'
import type { Picture } from './report-page.ts'
import type { Stage } from './run-scenario.ts'
import { playTrials } from './run-trials.ts'
import { counted } from './scenario-text.ts'

/** Long enough for a crash in the first half to be noticed in the second. */
const LENGTH_MS = 60_000
const RUNS_MAX = 20
const SMALLEST = 4
const PROBE_MS = 1000

/** Draws charts by name; `trials` are those of the answer. */
export async function drawDetect(
  stage: Stage,
  asked: DetectAsked,
  trials: readonly Trial[],
  names: readonly string[],
): Promise<readonly Picture[]> {
  const pictures: Picture[] = []
  if (names.includes('sizes')) {
    const scenarios = sizeScenarios(asked)
    const { trials: played } = await playTrials(stage, asked.detectors, scenarios)
    if (played.length > 0) pictures.push({ name: 'sizes', svg: sizesPicture(asked, played) })
  }
  if (names.includes('alarms')) {
    pictures.push({ name: 'alarms', svg: alarmsPicture(asked, trials) })
  }
  return pictures
}

/** Returns the sizes of clusters: 4, 8, 16 … up to the requested number of members. */
function sizesOf({ grid }: DetectAsked): readonly number[] {
  const sizes: number[] = []
  for (let size = SMALLEST; size < grid.nodes; size *= 2) sizes.push(size)
  return [...sizes, grid.nodes]
}

/** Builds scenarios with one crash and no stalls, for each size as many as runs were requested. */
function sizeScenarios(asked: DetectAsked): readonly Scenario[] {
  const { loss, seed, runs } = asked.grid
  return sizesOf(asked).flatMap((nodes) =>
    Array.from({ length: Math.min(runs, RUNS_MAX) }, (_, run) => ({
      nodes,
      crashes: 1,
      stalled: 0,
      stallMs: 0,
      betweenMs: 0,
      loss,
      lengthMs: LENGTH_MS,
      seed: seed + run,
    })),
  )
}

function sizesPicture(asked: DetectAsked, trials: readonly Trial[]): string {
  const curves = asked.detectors.map((detector, colour) => curveOf(detector, colour, asked, trials))
  const { runs, seed, loss } = asked.grid
  const each = Math.min(runs, RUNS_MAX)
  const seeds = `${each === 1 ? 'one crash' : `median of ${each} crashes`} each, starting with seed ${seed}`
  const told = curves.flatMap(({ label, points }) => {
    const last = points.at(-1)
    return last === undefined ? [] : [`${label} ${figureText(last.medianMs / 1000)} s`]
  })
  return detectionChart({
    caption: {
      id: 'sizes',
      title: 'Detection time of a crash, by size of the cluster',
      subtitle: `until the first verdict; ${seeds}${loss > 0 ? `; ${figureText(loss * 100)} % lost` : ''}`,
      description: `Seconds from a crash to the first verdict, for clusters of ${SMALLEST} to ${asked.grid.nodes} members. At the largest: ${told.join(', ')}.`,
    },
    curves: [...curves, formulaCurve(asked)],
  })
}

function curveOf(
  detector: DetectorName,
  colour: number,
  asked: DetectAsked,
  trials: readonly Trial[],
): DetectionCurve {
  const points = sizesOf(asked).flatMap((members) => {
    const own = trials.filter(({ scenario }) => scenario.nodes === members)
    const { count, p50, p5, p95 } = summariseDetector(detector, own).firstMs
    // One band is enough to show how much the times vary.
    const range = detector === 'hearsay' ? { lowMs: p5, highMs: p95 } : {}
    return count === 0 ? [] : [{ members, medianMs: p50, ...range }]
  })
  // Without stalls Lifeguard behaves like plain SWIM: rings around the dots show both.
  return { label: detector, colour, points, look: detector === 'lifeguard' ? 'rings' : 'dots' }
}

/** Computes the expected time from the defaults: wait for a probe, probe, suspicion. */
function formulaCurve(asked: DetectAsked): DetectionCurve {
  const mult = Number(defaultOf('suspicionMult', 'lan'))
  const points = sizesOf(asked).map((members) => ({
    members,
    medianMs:
      PROBE_MS * (meanToFirstProbe({ members }) + 1) + suspicionMinMs(mult, members, PROBE_MS),
  }))
  return { label: 'SWIM by formula', colour: 4, look: 'dashed', points }
}

/** Draws false alarms by number of stalled members; a single bar each without the experiment. */
function alarmsPicture({ detectors, grid }: DetectAsked, trials: readonly Trial[]): string {
  const summaryOf = (detector: DetectorName, stalled: number) =>
    summariseDetector(
      detector,
      trials.filter(({ scenario }) => scenario.stalled === stalled),
    ).falseAlarms
  const stalls = grid.stallMs.map(durationText).join(', ')
  const told = detectors.map(
    (one) => `${one} ${countText(summariseDetector(one, trials).falseAlarms)}`,
  )
  return alarmsChart({
    caption: {
      id: 'alarms',
      title: `False alarms: healthy members declared failed, ${counted(grid.nodes, 'member')}`,
      subtitle: `others stall for ${stalls}; ${counted(trials.length / detectors.length, 'trial')} of ${durationText(grid.lengthMs)}`,
      description: `False alarms by number of stalled members. In total: ${told.join(', ')}.`,
    },
    label: 'members that stall',
    categories: grid.stalled.map(String),
    series: detectors.map((label, colour) => ({
      label,
      colour,
      alarms: grid.stalled.map((stalled) => summaryOf(label, stalled)),
    })),
  })
}
