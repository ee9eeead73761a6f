// Exact distributions and random draws of SWIM's failure detector, in probe periods (Das, Gupta, Motivala 2002 §3–4).
// They check the formulas of the simulator, and the reference values.

import {
  checkDetection,
  type DetectionScenario,
  type Draws,
  type ProbeScenario,
  probeFailure,
  thresholdOf,
} from '#internal/sim'

/**
 * Probability that no member has probed the crashed one after 0, 1, 2, … periods, until it is
 * negligible.
 */
export function undetectedBy(scenario: DetectionScenario): readonly number[] {
  const { probers, others, order } = checkDetection(scenario)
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

/** Draws the first period, from 1, in which the crashed member is probed; all probe together. */
export function drawFirstDetection(scenario: DetectionScenario, draws: Draws): number {
  const { probers, others, order } = checkDetection(scenario)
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
  const { probers, others } = checkDetection(scenario)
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
