// Predicts the behaviour of a cluster from trials of the production core and runs of the rounds
// engine, with the formula for each figure. Trials have a limited number of members. For larger
// clusters the core's formulas scale the figures, and the result says so.

import {
  type Config,
  crashCheckMs,
  type Millis,
  pushPullIntervalMs,
  suspicionMinMs,
} from '../../../core/index.ts'
import { count, type Distribution, distributionOf } from '../rounds/counts.ts'
import { copiesAtOnce } from '../rounds/eager.ts'
import { thumbRounds } from '../rounds/estimates.ts'
import type { Summary } from '../rounds/summary.ts'
import { meanToFirstProbe, probeFailure } from '../rounds/swim.ts'
import type { PlanTrial } from './trial.ts'

/** The data for an outlook. */
export interface OutlookParts {
  readonly nodes: number
  readonly loss: number
  readonly rumorsPerSecond: number
  readonly rumorBytes: number
  /** The options of the cluster; name and address do not matter. */
  readonly config: Config
  readonly trials: readonly PlanTrial[]
  /** The spread of a rumor among all nodes, and among as many as the trials have members. */
  readonly spread: Summary
  readonly spreadOfTrial: Summary
}

/** A measured figure and the value of a formula; undefined where there is none. */
export interface Estimate {
  readonly measured: number | undefined
  readonly low?: number | undefined
  readonly high?: number | undefined
  readonly formula?: number | undefined
}

/** The predicted times, traffic and false alarms of a cluster. */
export interface Outlook {
  /** Hops or ticks until all members know a rumor. */
  readonly rounds: Estimate
  readonly timeMs: Estimate
  readonly timeMs99: Estimate
  readonly timeMs50: Estimate
  /** Share of rumors that reach all members without a push/pull. */
  readonly reachedAll: Estimate
  /** Payload that a member sends per second. */
  readonly idleBytes: Estimate
  readonly rumorsBytes: Estimate
  readonly bytes: Estimate
  readonly packets: Estimate
  /** Time in ms from the loss of a host to the first, and to the last, detection. */
  readonly firstMs: Estimate
  readonly allMs: Estimate
  /** Time in ms until all know of a killed process. It has no formula if only probes detect it. */
  readonly killedMs?: Estimate
  /** In the whole cluster. */
  readonly wrongSuspicionsPerDay: Estimate
  readonly falseAlarmsPerDay: Estimate
  readonly memberHours: number
  /** Number of members in the trials, and whether their figures were scaled. */
  readonly members: number
  readonly isScaled: boolean
  /** Time in ms between two push/pulls of a member, which repair a missed rumor. */
  readonly pushPullMs: Millis
}

/** Describes the formula of each figure. */
export const outlookFormulas = {
  rounds: 'log(n) / log(1 + k) + ln(n) / k; k: copies told at once (strict: fan-out) × (1 − loss)',
  timeMs: 'rounds × latency (strict: × gossip interval)',
  rumorsBytes: 'rumors a second × copies a node × (payload + 45 bytes)',
  firstMs: 'T × (time to first probe + 1) + suspicion multiplier × log10(n) × T; T: probe interval',
  killedMs: 'three rounds of pings, each T / 20; with strict as long as a lost host',
  wrongSuspicionsPerDay:
    'n × 86,400 s / T × (1 − q²) × (1 − q⁴)^(relays + 1); q = 1 − loss; + 1: by stream',
  falseAlarmsPerDay:
    'at most false suspicions × 2 × share of nodes that miss a rumor (the suspicion, or its refutation)',
} as const

const DAY_S = 86_400
const MESSAGE_BYTES = 45

/** Computes the outlook; without trials it has only the spread and the formulas. */
export function outlookOf(parts: OutlookParts): Outlook {
  const { nodes, config, trials, spread } = parts
  const members = trials[0]?.members ?? nodes
  const idleBytes = idleOf(parts, members)
  const rumorsBytes = rumorsOf(parts)
  const detection = detectionOf(parts, members)
  const alarms = alarmsOf(parts)
  const rounds = roundsFormula(parts)
  const roundMs = config.strict ? config.gossipIntervalMs : spread.plan.latencyMs
  return {
    rounds: { ...ranged(spread.toAll), formula: rounds },
    timeMs: { ...ranged(spread.toAllMs), formula: rounds * roundMs },
    timeMs99: ranged(spread.to99Ms),
    timeMs50: ranged(spread.toHalfMs),
    reachedAll: { measured: spread.reachedAll },
    idleBytes,
    rumorsBytes,
    bytes: { measured: sum(idleBytes.measured, rumorsBytes.measured) },
    packets: { measured: mean(trials.map((trial) => trial.idlePackets)) },
    ...detection,
    ...alarms,
    members,
    isScaled: members < nodes,
    pushPullMs: pushPullIntervalMs(config.pushPullIntervalMs, nodes),
  }
}

function ranged({ mean: measured, p5: low, p95: high }: Distribution): Estimate {
  return Number.isNaN(measured) ? { measured: undefined } : { measured, low, high }
}

/** Idle traffic: probes cost the same in any cluster, push/pulls grow with the table. */
function idleOf({ nodes, config, trials }: OutlookParts, members: number): Estimate {
  const pace = (n: number) => n / pushPullIntervalMs(Math.max(1, config.pushPullIntervalMs), n)
  const datagrams = mean(trials.map((trial) => trial.idleDatagramBytes))
  const streams = mean(trials.map((trial) => trial.idleStreamBytes))
  if (datagrams === undefined || streams === undefined) return { measured: undefined }
  return { measured: datagrams + (streams * pace(nodes)) / pace(members) }
}

/** In a larger cluster each member sends a rumor a few times more. */
function rumorsOf(parts: OutlookParts): Estimate {
  const { trials, spread, spreadOfTrial, rumorsPerSecond, rumorBytes } = parts
  const copies = spread.messages.mean / spread.plan.alive
  const copiesOfTrial = spreadOfTrial.messages.mean / spreadOfTrial.plan.alive
  const measured = mean(trials.map((trial) => trial.rumorsBytes))
  return {
    measured:
      measured === undefined || copiesOfTrial === 0
        ? measured
        : (measured * copies) / copiesOfTrial,
    formula: rumorsPerSecond * copies * (rumorBytes + MESSAGE_BYTES),
  }
}

/** A suspicion lasts longer in a larger cluster; the time before it does not change. */
function detectionOf(
  { nodes, config, trials }: OutlookParts,
  members: number,
): Pick<Outlook, 'firstMs' | 'allMs' | 'killedMs'> {
  const { probeIntervalMs, suspicionMult } = config
  const suspicion = (n: number) => suspicionMinMs(suspicionMult, n, probeIntervalMs)
  const longer = suspicion(nodes) - suspicion(members)
  const timesOf = (key: 'firstMs' | 'allMs' | 'killedMs', moreMs = longer) => {
    const counts = new Map<number, number>()
    for (const { [key]: ms } of trials) if (ms !== undefined) count(counts, ms + moreMs)
    return ranged(distributionOf(counts))
  }
  const wait = nodes < 3 ? 1 : meanToFirstProbe({ members: nodes })
  const formula = probeIntervalMs * (wait + 1) + suspicion(nodes)
  const killedMs = { ...timesOf('killedMs', 0), formula: crashCheckMs(config) }
  return { firstMs: { ...timesOf('firstMs'), formula }, allMs: timesOf('allMs'), killedMs }
}

function alarmsOf({ nodes, loss, config, trials, spread }: OutlookParts) {
  const memberSeconds = trials.reduce((total, trial) => total + trial.memberSeconds, 0)
  const perDay = (times: number) => (times / memberSeconds) * DAY_S * nodes
  const seen = (key: 'wrongSuspicions' | 'falseAlarms') => {
    if (memberSeconds === 0) return { measured: undefined }
    const times = trials.reduce((total, trial) => total + trial[key], 0)
    // No event in n trials means a rate of at most 3 / n, with 95 % confidence.
    return { measured: perDay(times), high: times === 0 ? perDay(3) : undefined }
  }
  const relays = config.indirectChecks + (config.tcpPings ? 1 : 0)
  const fails = probeFailure({ inTime: 1 - loss, relays })
  const suspicions = ((nodes * DAY_S * 1000) / config.probeIntervalMs) * fails
  return {
    wrongSuspicionsPerDay: { ...seen('wrongSuspicions'), formula: suspicions },
    falseAlarmsPerDay: {
      ...seen('falseAlarms'),
      formula: suspicions * 2 * missedShare(spread),
    },
    memberHours: memberSeconds / 3600,
  }
}

/** Share of nodes that miss a rumor; if none did, the upper bound that the runs allow. */
function missedShare({ coverage, runs, plan }: Summary): number {
  return Math.max(1 - coverage, 3 / (runs * plan.alive))
}

/** Rounds until all members know, by the rule of thumb. */
function roundsFormula({ config, spread }: OutlookParts): number {
  const { plan } = spread
  if (plan.nodes < 2) return 0
  const fanout = config.strict ? Math.min(plan.fanout, plan.nodes - 1) : copiesAtOnce(plan)
  return thumbRounds({ ...plan, fanout })
}

function mean(values: readonly number[]): number | undefined {
  if (values.length === 0) return undefined
  return values.reduce((total, value) => total + value, 0) / values.length
}

function sum(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined || b === undefined ? undefined : a + b
}
