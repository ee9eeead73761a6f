// Judges whether an application gets fewer good answers under one rule than under another.

import type { Application } from './application.ts'
import { ORDERS } from './play.ts'

/** Resolves with the good answers of one round. */
export type Rounds = (round: number) => Promise<number>

export interface Loss {
  /** The mean numbers of good answers. */
  readonly expected: number
  readonly got: number
}

const LOSS_SHARE_MAX = 0.02
/** A full queue magnifies chance. So a loss counts only if the mean still shows it after each of so many rounds. */
const ROUNDS = 6
/** Pools are overloaded if the plain rule answers less than this share of the orders. */
const OVERLOADED_SHARE = 0.8

export async function findLoss(baseline: Rounds, tested: Rounds): Promise<Loss | undefined> {
  let [expected, got] = [0, 0]
  for (let round = 0; round < ROUNDS; round++) {
    got += await tested(round)
    if (got === (round + 1) * ORDERS) return undefined
    expected += await baseline(round)
    if (got >= (1 - LOSS_SHARE_MAX) * expected) return undefined
  }
  return { expected: Math.round(expected / ROUNDS), got: Math.round(got / ROUNDS) }
}

/**
 * Names the reason if this application looks like another one that depends on the estimate.
 * No rule can then serve both, so it only must not fare worse than in the last release.
 */
export function conflictOf(
  { pool, trouble, troubled, workers }: Application,
  { expected }: Loss,
): string | undefined {
  if (trouble === 'quick errors' && troubled > workers / 2)
    return 'most workers fail at once, so the healthy ones look like a slow minority'
  if (pool > 0 && expected < OVERLOADED_SHARE * ORDERS)
    return 'the pools are overloaded, and only later load shows whether moving or refusing a request pays'
  return undefined
}
