// SWIM's failure detector in probe periods (Das, Gupta, Motivala 2002 §3–4): the time until some
// member first probes a crashed one, and the probability that a probe of a living member fails.
// Suspicion and gossip after the first probe are not included.

import { HearsayError } from '../../../core/index.ts'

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
 * Expected number of periods until the first probe of the crashed member, if each member probes at
 * its own random phase; random order.
 */
export function meanToFirstProbe(scenario: DetectionScenario): number {
  const { probers, others } = checkDetection(scenario)
  // By time t within a period, a member has probed with probability t, and hit with 1 / others.
  const missed = 1 - 1 / others
  const withinOne = (others / (probers + 1)) * (1 - missed ** (probers + 1))
  return withinOne / (1 - missed ** probers)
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

interface Checked {
  /** Number of members that probe. */
  readonly probers: number
  /** Number of members that each of them may probe. */
  readonly others: number
  readonly order: ProbeOrder
}

/** Throws `HEARSAY_CONFIG` for an invalid scenario. */
export function checkDetection({
  members,
  faultyOthers = 0,
  order = 'random',
}: DetectionScenario): Checked {
  const probers = members - 1 - faultyOthers
  if (!Number.isInteger(members) || members > 10_000_000 || !(probers >= 1) || faultyOthers < 0) {
    throw new HearsayError(
      'HEARSAY_CONFIG',
      `Nobody can detect a crash among ${members} members of which ${faultyOthers} more have crashed: members must be a whole number from 2 to 10000000, and at least one must be left to probe.`,
    )
  }
  return { probers, others: members - 1, order }
}
