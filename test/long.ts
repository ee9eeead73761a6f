// The test files that take the most processor time. `npm test` leaves them out, `npm run test:long`
// and `.ci/run full` run them. `.ci/run` names those of majorities, leases and partitions.

import { existsSync } from 'node:fs'

export const LONG: readonly string[] = [
  'test/agent/sim-detect.test.ts',
  'test/scenarios/apart-for-days.test.ts',
  'test/scenarios/event-missed-in-a-long-partition.test.ts',
  'test/scenarios/healed-among-the-dead.test.ts',
  'test/scenarios/living-name-stays.test.ts',
  'test/scenarios/long-partition-heals.test.ts',
  'test/scenarios/mass-start-hindered.test.ts',
  'test/scenarios/one-forged-packet.test.ts',
  'test/scenarios/semi-detached.test.ts',
  'test/scenarios/state/busy-keys.test.ts',
  'test/scenarios/state/compaction.test.ts',
  'test/scenarios/state/converges.test.ts',
  'test/scenarios/state/counters-of-deployments.test.ts',
  'test/scenarios/state/custom-compaction.test.ts',
  'test/scenarios/state/deployments-at-random.test.ts',
  'test/scenarios/state/deployments-in-part.test.ts',
  'test/scenarios/state/deployments.test.ts',
  'test/scenarios/state/disk.test.ts',
  'test/scenarios/state/equal-halves.test.ts',
  'test/scenarios/state/full.test.ts',
  'test/scenarios/state/gone.test.ts',
  'test/scenarios/state/large-transfers.test.ts',
  'test/scenarios/state/leases.test.ts',
  'test/scenarios/state/nothing-twice.test.ts',
  'test/scenarios/state/packed-feeds.test.ts',
  'test/scenarios/state/pressure.test.ts',
  'test/scenarios/state/quiet.test.ts',
  'test/scenarios/state/short-lived.test.ts',
  'test/scenarios/state/skew.test.ts',
  'test/scenarios/state/transfers-and-forgetting.test.ts',
  'test/scenarios/state/ttl-and-clocks.test.ts',
  'test/scenarios/state/turnover.test.ts',
  'test/scenarios/state/writers-tell-all.test.ts',
  'test/scenarios/three-way-split.test.ts',
  'test/sim/lab/detect/trial.test.ts',
  'test/sim/model-comparison.test.ts',
  'test/sim/proof/small-chunks.test.ts',
  'test/verify/api.test.ts',
  'test/verify/proof.test.ts',
  'test/verify/state.test.ts',
  'test/verify/storms.test.ts',
]

/** A file that was renamed must not be left out of both commands. */
for (const path of LONG) {
  if (!existsSync(new URL(`../${path}`, import.meta.url))) {
    throw new Error(`test/long.ts lists ${path}, which does not exist: bring the list up to date`)
  }
}
