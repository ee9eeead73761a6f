// Rules of thumb, for comparison with simulated runs: the mean-field curve of a protocol without a
// limit, and an estimate of its rounds. Both ignore randomness at the start and at the end of the
// spread, so charts and tables mark them as estimates.

import type { Plan } from './scenario.ts'

/** The formula of the curve as text; undefined for protocols without one. */
export function thumbFormula({ protocol }: Plan): string | undefined {
  if (protocol === 'push') return 's + (1−s)(1 − e^(−k·s·(1−loss)(1−crash)))'
  if (protocol === 'pull') return 's + (1−s)(1 − (1 − s·(1−crash)(1−loss)²)^k)'
  return undefined
}

/** Shares of living nodes that know after rounds 0 to `rounds`, by `thumbFormula`. */
export function thumbCurve(plan: Plan, rounds: number): readonly number[] | undefined {
  if (thumbFormula(plan) === undefined) return undefined
  const shares = [1 / plan.alive]
  for (let round = 0; round < rounds; round++) shares.push(nextShare(plan, shares[round] ?? 0))
  return shares
}

function nextShare({ protocol, fanout, loss, alive, nodes }: Plan, share: number): number {
  const up = alive / nodes
  const missed =
    protocol === 'push'
      ? Math.exp(-fanout * share * (1 - loss) * up)
      : (1 - share * up * (1 - loss) ** 2) ** fanout
  return share + (1 - share) * (1 - missed)
}

/** Estimated rounds of push without a limit until all living nodes know; about one too few. */
export function thumbRounds({ fanout, loss, alive, nodes }: Plan): number {
  const reach = (fanout * (1 - loss) * alive) / nodes
  return Math.log(alive) / Math.log(1 + reach) + Math.log(alive) / reach
}
