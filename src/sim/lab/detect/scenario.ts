// The scenario of a detector trial: the number of members, and which of them crash or stall at
// which time. It depends only on the seed, so that every detector gets exactly the same faults.

import { type Millis, Random } from '../../../core/index.ts'

/** All parameters that are needed to repeat a trial. */
export interface Scenario {
  /** Number of members, 2 to 1000. */
  readonly nodes: number
  /** Number of members that crash, one after the other, in the first half of the trial. */
  readonly crashes: number
  /** Number of members that stall: their messages wait in both directions, their timers run. */
  readonly stalled: number
  /** Length of one stall. */
  readonly stallMs: Millis
  /** Time between two stalls. */
  readonly betweenMs: Millis
  /** Share of datagrams and of segments lost, 0 to 1. */
  readonly loss: number
  /** Length of the trial. */
  readonly lengthMs: Millis
  readonly seed: number
}

/** A fault, with its time in ms from the start of the trial. */
export interface Fault {
  readonly atMs: Millis
  readonly kind: 'crash' | 'stall' | 'unstall'
  readonly member: number
}

/** The faults of a trial. Members are numbered from 0. */
export interface Plot {
  readonly crashing: readonly number[]
  readonly stalling: readonly number[]
  /** Ordered by time. */
  readonly faults: readonly Fault[]
}

/**
 * Draws the faults of a scenario from its seed. All stalls happen together, as in Lifeguard's
 * experiment; no member both stalls and crashes.
 */
export function plotOf(scenario: Scenario): Plot {
  const random = new Random(scenario.seed)
  const order = Array.from({ length: scenario.nodes }, (_, member) => member)
  random.shuffle(order)
  const stalling = order.slice(0, scenario.stalled)
  const crashing = order.slice(scenario.stalled, scenario.stalled + scenario.crashes)
  const faults = [...crashes(scenario, crashing, random), ...stalls(scenario, stalling)]
  return { crashing, stalling, faults: faults.sort((a, b) => a.atMs - b.atMs) }
}

/** Spreads the crashes over the first half, so that even the last one can be detected. */
function crashes(
  { lengthMs }: Scenario,
  members: readonly number[],
  random: Random,
): readonly Fault[] {
  const partMs = lengthMs / 2 / Math.max(1, members.length)
  return members.map((member, index) => ({
    kind: 'crash',
    member,
    atMs: (index + random.fraction()) * partMs,
  }))
}

function stalls(
  { stallMs, betweenMs, lengthMs }: Scenario,
  members: readonly number[],
): readonly Fault[] {
  const faults: Fault[] = []
  if (stallMs <= 0) return faults
  for (let atMs = 0; atMs < lengthMs; atMs += stallMs + betweenMs) {
    for (const member of members) faults.push({ atMs, kind: 'stall', member })
    const endMs = Math.min(atMs + stallMs, lengthMs)
    for (const member of members) faults.push({ atMs: endMs, kind: 'unstall', member })
  }
  return faults
}

/** Describes the first invalid field and its range; undefined if the scenario is valid. */
export function scenarioProblem(scenario: Scenario): string | undefined {
  const { nodes, crashes: crashing, stalled, loss, stallMs, betweenMs, lengthMs } = scenario
  if (!isWhole(nodes, 2, NODES_MAX)) return `nodes: a whole number from 2 to ${NODES_MAX} expected`
  if (!isWhole(crashing, 0, nodes - 1)) return `crashes: a whole number below ${nodes} expected`
  if (!isWhole(stalled, 0, nodes - 1)) return `stalled: a whole number below ${nodes} expected`
  if (crashing + stalled > nodes - 1) {
    return 'crashes and stalled: at least one member must stay healthy to detect the crashes'
  }
  if (!(loss >= 0 && loss < 1)) return 'loss: a share from 0 to below 1 expected'
  if (stalled > 0 && !(stallMs > 0)) return 'stallMs: a time above 0 expected'
  if (stalled > 0 && !(betweenMs > 0)) return 'betweenMs: a time above 0 expected'
  if (!(lengthMs > 0 && lengthMs <= LENGTH_MS_MAX)) {
    return `lengthMs: a time above 0 and up to ${LENGTH_MS_MAX} expected`
  }
  return undefined
}

const NODES_MAX = 1000
const LENGTH_MS_MAX = 24 * 3_600_000

function isWhole(value: number, min: number, max: number): boolean {
  return Number.isInteger(value) && value >= min && value <= max
}
