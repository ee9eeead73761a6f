// The interface of a row: a fault for a cluster that agrees, and figures with limits. The row ends
// its fault; the runner checks that the members agree again.

import type { Cluster } from './support/cluster.ts'

/** The measured figures by their names, which end with the unit. */
export type Figures = Readonly<Record<string, number>>

/** The limits of a figure. */
export interface Bound {
  readonly min?: number
  /** Applies on any machine, however busy. */
  readonly max?: number
  /**
   * What Serf reaches on a quiet machine, with some margin; applies only in comparisons with Serf.
   */
  readonly bar?: number
}

/** Duration and strength: in CI all rows together take only minutes. */
export interface Pace {
  /** Duration in ms of a fault that may lead to failures. */
  readonly hold: (shortS: number, longS: number) => number
  /** The prefix of the fault test's control groups. */
  readonly group: string
}

export interface Row {
  /** `N1-30`: the id of the fault, and its variant. */
  readonly id: string
  readonly fault: string
  readonly bounds: Readonly<Record<string, Bound>>
  /** Whether it also runs in the short variant. */
  readonly isShort: boolean
  /** Whether real Serf agents can run it. */
  readonly alsoSerf: boolean
  /** The row starts its own processes on so many hosts. It has a lane for itself, without agents. */
  readonly hosts?: number
  readonly run: (cluster: Cluster, pace: Pace) => Promise<Figures>
}

/** True if every figure with a limit was measured and is within it. */
export function holds(row: Row, figures: Figures, serf: Figures = {}): boolean {
  return Object.entries(row.bounds).every(([name, bound]) =>
    isWithin(figures[name], bound, serf[name]),
  )
}

/** `serf`: Serf's figures in the same run, if it ran the row. */
export function isWithin(
  value: number | undefined,
  bound: Bound | undefined,
  serf: number | undefined,
): boolean {
  if (bound === undefined) return true
  if (value === undefined || Number.isNaN(value)) return false
  return value >= (bound.min ?? -Infinity) && value <= mostOf(bound, serf)
}

/** The limit of a figure: in comparisons with Serf, also what Serf itself needed. */
export function mostOf({ max = Infinity, bar }: Bound, serf: number | undefined): number {
  if (bar === undefined || serf === undefined || Number.isNaN(serf)) return max
  return Math.min(max, Math.max(bar, serf))
}

/** Proof that the fault had an effect; a row without one proves nothing. */
export const STRUCK: Readonly<Record<string, Bound>> = { 'packets hit': { min: 1 } }
