// Predicts from the options how long a crash takes to be noticed. The agent prints the times when
// it starts, and `hearsay up` compares them with its measurements. Follows SWIM §4 for the wait
// until a probe and Lifeguard §4.2 for the suspicion.

import { crashCheckMs } from '../core/index.ts'
import { ageText } from './terminal/time.ts'

export interface DetectionOptions {
  /** Members before the crash, the crashed one included. */
  readonly members: number
  readonly probeIntervalMs: number
  readonly suspicionMult: number
}

export interface DetectionTimes {
  /** For a killed process whose host stays up; undefined if that takes as long as a lost host. */
  readonly killedMs?: number | undefined
  readonly usualMs: number
  /** Holds while no packet is lost and no survivor is overloaded. */
  readonly worstMs: number
}

/** Time for the news to reach all members. */
const SPREAD_MS = 1000

/** The usual and the longest time until all know; Infinity without probes or without survivors. */
export function detectionTimes(options: DetectionOptions): DetectionTimes {
  const { members, probeIntervalMs, suspicionMult } = options
  const survivors = members - 1
  if (probeIntervalMs <= 0 || survivors < 1) {
    return { usualMs: Number.POSITIVE_INFINITY, worstMs: Number.POSITIVE_INFINITY }
  }
  const shortestMs = suspicionMult * Math.max(1, Math.log10(members)) * probeIntervalMs
  const firstProbeMs = probeIntervalMs / (1 - Math.exp(-1))
  // A survivor probes all others in rounds of random order. At worst it probes the crashed member
  // first in one round and last in the next. If all survivors are that slow, their confirmations
  // have arrived by then, and only the shortest suspicion timeout remains.
  const lastProbeMs = Math.max(1, 2 * survivors - 1) * probeIntervalMs
  return {
    usualMs: firstProbeMs + probeIntervalMs + shortestMs,
    worstMs: lastProbeMs + 2 * probeIntervalMs + shortestMs + SPREAD_MS,
  }
}

/** Detection times from a node's effective options. */
export function detectionOf(
  config: Readonly<Record<string, unknown>>,
  members: number,
): DetectionTimes {
  const number = (name: string) => {
    const value = config[name]
    return typeof value === 'number' ? value : 0
  }
  const probeIntervalMs = number('probeIntervalMs')
  const killedMs = crashCheckMs({
    probeIntervalMs,
    fastCrashDetection: config.fastCrashDetection === true,
    strict: config.strict === true,
    tcpOnly: config.tcpOnly === true,
  })
  const times = detectionTimes({
    members,
    probeIntervalMs,
    suspicionMult: number('suspicionMult'),
  })
  return { killedMs, ...times }
}

/** The times in words, to follow "detected". */
export function detectionText({ killedMs, usualMs, worstMs }: DetectionTimes): string {
  const silent = `in about ${ageText(usualMs)}, at most ${ageText(worstMs)}`
  return killedMs === undefined ? silent : `in about ${ageText(killedMs)}; a lost host ${silent}`
}
