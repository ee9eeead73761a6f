// The logistic curve of Serf's old convergence page, for comparison with samples and exact results.
// It describes an epidemic in continuous time at half the fan-out, and is only a rough estimate.

/**
 * Share of `nodes` that know after `rounds`, by the logistic curve of Serf's old convergence page.
 * The growth rate is half the fan-out, reduced by loss and failed nodes.
 */
export function serfLogistic(
  { nodes, fanout, loss = 0, failed = 0 }: SerfSetting,
  rounds: number,
): number {
  const growth = (fanout / 2) * (1 - loss) * (1 - failed)
  return 1 / (1 + (nodes + 1) * Math.exp(-growth * rounds))
}

/** The settings of Serf's convergence simulator. */
export interface SerfSetting {
  readonly nodes: number
  readonly fanout: number
  /** Shares from 0 to 1; 0 by default. */
  readonly loss?: number
  readonly failed?: number
}
