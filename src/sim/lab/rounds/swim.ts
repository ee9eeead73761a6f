// SWIM's failure detector in probe periods (Das, Gupta, Motivala 2002 §3–4): the time until some
// member first probes a crashed one, and the probability that a probe of a living member fails.
// Each has an exact distribution and a random draw. Suspicion and gossip after the first probe are
// not included.

import { HearsayError } from '../../../core/index.ts'
import type { Draws } from './draws.ts'
import { thresholdOf } from './draws.ts'

/**
 * `random`: in each period a member probes a random other one. `round-robin`: it probes all others
 * in shuffled order, then shuffles again (SWIM §4.3, memberlist).
 */
export type ProbeOrder = 'random' | 'round-robin'

/** A cluster in which one member has crashed. */
export interface DetectionScenario {
  /** Number of members, including the crashed one, 2 to 10,000,000. */
  readonly members: number
  /** Number of other crashed members, 0 to members − 2; 0 by default. */
  readonly faultyOthers?: number
  /** `random` by default. */
  readonly order?: ProbeOrder
}

/**
 * Probability that no member has probed the crashed one after 0, 1, 2, … periods, until it is
 * negligible.
 */
export function undetectedBy(scenario: DetectionScenario): readonly number[] {
  const { probers, others, order } = checked(scenario)
  const alone = (periods: number): number =>
    order === 'random' ? (1 - 1 / others) ** periods : roundRobinMissed(others, periods)
  const chances = [1]
  while ((chances.at(-1) ?? 0) > 1e-15) chances.push(alone(chances.length) ** probers)
  return chances
}

/**
 * Probability that one member has not probed a given other one after this number of probes in
 * shuffled order, starting at a random place of its list.
 */
function roundRobinMissed(others: number, probes: number): number {
  // Sum over the position at the time of the crash, 0 to others − 1. The entry must be missing both
  // in the rest of this list and in the first probes of the next one.
  let sum = 0
  for (let done = 0; done < others; done++) {
    const here = Math.min(probes, others - done)
    const next = Math.min(probes - here, others)
    sum += ((others - here) / others) * ((others - next) / others)
  }
  return sum / others
}

/** Expected number of periods until one given member probes the crashed one, with round-robin. */
export function oneMemberDelay({ members }: DetectionScenario): number {
  let sum = 0
  for (let probes = 0; probes < 2 * members; probes++) {
    sum += roundRobinMissed(members - 1, probes)
  }
  return sum
}

/** The longest time for one given member with round-robin: almost two lists. */
export function oneMemberDelayMax({ members }: DetectionScenario): number {
  return 2 * (members - 1) - 1
}

/**
 * Expected number of periods until the first probe of the crashed member, if each member probes at
 * its own random phase; random order.
 */
export function meanToFirstProbe(scenario: DetectionScenario): number {
  const { probers, others } = checked(scenario)
  // By time t within a period, a member has probed with probability t, and hit with 1 / others.
  const missed = 1 - 1 / others
  const withinOne = (others / (probers + 1)) * (1 - missed ** (probers + 1))
  return withinOne / (1 - missed ** probers)
}

/** Draws the first period, from 1, in which the crashed member is probed; all probe together. */
export function drawFirstDetection(scenario: DetectionScenario, draws: Draws): number {
  const { probers, others, order } = checked(scenario)
  if (order === 'random') {
    for (let period = 1; ; period++) {
      for (let i = 0; i < probers; i++) if (draws.below(others) === 0) return period
    }
  }
  let first = 2 * others
  for (let i = 0; i < probers; i++) first = Math.min(first, drawRoundRobin(others, draws))
  return first
}

/** Draws how many probes one member needs to reach a given entry, from a random place. */
export function drawRoundRobin(others: number, draws: Draws): number {
  const done = draws.below(others)
  const position = draws.below(others)
  return position >= done ? position - done + 1 : others - done + draws.below(others) + 1
}

/**
 * Draws the time, in periods, of the first probe of the crashed member, with random phases. It
 * ignores `order` and always uses random order.
 */
export function drawFirstProbe(scenario: DetectionScenario, draws: Draws): number {
  const { probers, others } = checked(scenario)
  let first = Number.POSITIVE_INFINITY
  for (let i = 0; i < probers; i++) {
    const phase = draws.bits() / 4_294_967_296
    let period = 0
    // Stop when this member can no longer be the first.
    while (phase + period < first && draws.below(others) !== 0) period++
    first = Math.min(first, phase + period)
  }
  return first
}

/** Probabilities for one probe of a healthy member. */
export interface ProbeScenario {
  /** Probability that a packet arrives in time, 0 to 1 (the paper's q_ml). */
  readonly inTime: number
  /** Number of members asked for an indirect probe (k), 0 or more. */
  readonly relays: number
  /** Share of members that work, 0 to 1 (the paper's q_f); 1 by default. */
  readonly working?: number
}

/** Probability that both the direct and all indirect probes of a living member fail. */
export function probeFailure({ inTime, relays, working = 1 }: ProbeScenario): number {
  return (1 - inTime ** 2) * (1 - working * inTime ** 4) ** relays
}

/**
 * The SWIM paper's rate of false alarms: the expected wrong suspicions of one member within the
 * mean time to detect a crash. If all members work, that time is e / (e − 1) periods.
 */
export function falseAlarmRate(scenario: ProbeScenario): number {
  const { working = 1 } = scenario
  return working * probeFailure(scenario) * (Math.exp(working) / Math.expm1(working))
}

/** Expected wrong suspicions in the whole cluster in one period: each working member probes once. */
export function clusterFalseReports(scenario: ProbeScenario, members: number): number {
  return members * (scenario.working ?? 1) * probeFailure(scenario)
}

/** Draws one probe of a living member; true if it fails. */
export function drawProbeFails(
  { inTime, relays, working = 1 }: ProbeScenario,
  draws: Draws,
): boolean {
  const arrives = thresholdOf(inTime)
  const works = thresholdOf(working)
  const passes = (legs: number): boolean => {
    for (let leg = 0; leg < legs; leg++) if (!draws.isBelow(arrives)) return false
    return true
  }
  if (passes(2)) return false
  for (let relay = 0; relay < relays; relay++) if (draws.isBelow(works) && passes(4)) return false
  return true
}

interface Checked {
  /** Number of members that probe. */
  readonly probers: number
  /** Number of members that each of them may probe. */
  readonly others: number
  readonly order: ProbeOrder
}

function checked({ members, faultyOthers = 0, order = 'random' }: DetectionScenario): Checked {
  const probers = members - 1 - faultyOthers
  if (!Number.isInteger(members) || members > 10_000_000 || !(probers >= 1) || faultyOthers < 0) {
    throw new HearsayError(
      'HEARSAY_CONFIG',
      `Nobody can detect a crash among ${members} members of which ${faultyOthers} more have crashed: members must be a whole number from 2 to 10000000, and at least one must be left to probe.`,
    )
  }
  return { probers, others: members - 1, order }
}
