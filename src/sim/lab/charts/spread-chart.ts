// Charts of how a rumor spreads: the share of alive nodes that have it after each round. They show
// samples with a 5–95 % range, the exact expectation where there is one, and the rule of thumb; or
// the curves of several protocols.

import { countText, percentText } from './format.ts'
import type { Caption, Size } from './frame.ts'
import { type LineChart, lineChart, type Series } from './line-chart.ts'
import { mostOf } from './scales.ts'

/** Sample figures for one round, as shares of the living nodes. */
export interface SpreadRow {
  readonly round: number
  readonly mean: number
  readonly low: number
  readonly high: number
}

/** Data for a chart of how a message spreads by rounds. */
export interface SpreadChart {
  readonly caption: Caption
  readonly size?: Size | undefined
  readonly rows: readonly SpreadRow[]
  readonly runs: number
  /** Expected share after round 0, 1, …, by the exact calculation. */
  readonly exact?: readonly number[]
  /** A rule of thumb for the same shares, with its name. */
  readonly formula?: { readonly label: string; readonly shares: readonly number[] }
  /** Median number of rounds until all nodes knew, and the share of runs in which they did. */
  readonly toAll?: { readonly medianRounds: number; readonly share: number }
}

/** Draws one protocol's curve. */
export function spreadChart(chart: SpreadChart): string {
  const { rows, runs, exact, formula, toAll } = chart
  const last = rows.at(-1)?.round ?? 1
  const series: Series[] = []
  if (exact !== undefined) series.push(curve('exact expectation', 1, 'line', exact, last))
  if (formula !== undefined) series.push(curve(formula.label, 2, 'dashed', formula.shares, last))
  series.push({
    label: runs === 1 ? 'the run' : `mean of ${countText(runs)} runs`,
    colour: 0,
    look: exact === undefined ? 'dots' : 'points',
    points: rows.map(({ round, mean }) => ({ x: round, y: mean })),
    band: {
      label: '5–95 % of the runs',
      ranges: rows.map(({ round, low, high }) => ({ x: round, low, high })),
    },
    tell: ({ x, y }) => `round ${x}: ${percentText(y)}`,
  })
  return lineChart({
    caption: chart.caption,
    size: chart.size,
    ...axes(last),
    series,
    marks: toAll === undefined ? [] : [{ x: toAll.medianRounds, label: medianText(toAll) }],
  })
}

function medianText({ medianRounds, share }: NonNullable<SpreadChart['toAll']>): string {
  if (share === 1) return `all nodes have it: round ${medianRounds} (median)`
  return `all have it: round ${medianRounds} (median of ${percentText(share)} of runs)`
}

function curve(
  label: string,
  colour: number,
  look: Series['look'],
  shares: readonly number[],
  last: number,
): Series {
  const points = shares.slice(0, last + 1).map((y, x) => ({ x, y }))
  return { label, colour, look, points }
}

function axes(last: number): Pick<LineChart, 'x' | 'y'> {
  return {
    x: { label: 'round', min: 0, max: Math.max(last, 1), exact: true, ticks: Math.min(last, 12) },
    y: { label: 'alive nodes that have it', min: 0, max: 1, format: percentText, exact: true },
  }
}

/** The curve of one protocol over time. */
export interface TimedCurve {
  readonly label: string
  readonly colour: number
  /** `step`: the share stays constant until the next point. */
  readonly look?: 'line' | 'points' | 'step'
  /** Shares of alive nodes that have it, by time in ms from 0. */
  readonly points: readonly { readonly timeMs: number; readonly share: number }[]
}

/** Data for a chart that compares protocols over time. */
export interface CompareChart {
  readonly caption: Caption
  readonly size?: Size | undefined
  readonly curves: readonly TimedCurve[]
}

/** Position of the start on a logarithmic axis, which has no 0. */
const BEGINNING_MS = 0.5

/** Draws several protocols' curves over one logarithmic time axis. */
export function compareChart({ caption, size, curves }: CompareChart): string {
  const times = curves.flatMap(({ points }) => points.map(({ timeMs }) => timeMs))
  const last = mostOf(times, 1)
  return lineChart({
    caption,
    size,
    x: {
      label: 'ms since the start',
      kind: 'log',
      min: BEGINNING_MS,
      max: last,
      exact: true,
    },
    y: { label: 'alive nodes that have it', min: 0, max: 1, format: percentText, exact: true },
    series: curves.map(({ label, colour, look = 'line', points }) => ({
      label,
      colour,
      look: look === 'step' ? 'line' : look,
      points: (look === 'step' ? stepsOf(points) : points).map(({ timeMs, share }) => ({
        x: Math.max(timeMs, BEGINNING_MS),
        y: share,
      })),
    })),
  })
}

/** Adds a point before each change, so that the curve has steps. */
function stepsOf(points: TimedCurve['points']): TimedCurve['points'] {
  return points.flatMap((point, at) => {
    const before = points[at - 1]
    return before === undefined ? [point] : [{ ...point, share: before.share }, point]
  })
}
