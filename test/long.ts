// The test files that take the most processor time. `npm test` leaves them out, `npm run test:long`
// and `.ci/run full` run them. `.ci/run` names a share of them.

import { existsSync } from 'node:fs'

export const LONG: readonly string[] = [
  'test/agent/sim-detect.test.ts',
  'test/sim/lab/detect/trial.test.ts',
  'test/sim/second-opinion.test.ts',
  'test/storms/proof.test.ts',
  'test/stories/apart-for-days.test.ts',
  'test/stories/event-missed-in-a-long-partition.test.ts',
  'test/stories/healed-among-the-dead.test.ts',
  'test/stories/long-partition-heals.test.ts',
  'test/stories/one-forged-packet.test.ts',
  'test/stories/three-way-split.test.ts',
  'test/stories/state/converges.test.ts',
  'test/stories/state/deployments-at-random.test.ts',
  'test/stories/state/deployments-in-part.test.ts',
  'test/stories/state/deployments.test.ts',
  'test/stories/state/disk.test.ts',
  'test/stories/state/equal-halves.test.ts',
  'test/stories/state/full.test.ts',
  'test/stories/state/gone.test.ts',
  'test/stories/state/large-transfers.test.ts',
  'test/stories/state/leases.test.ts',
  'test/stories/state/nothing-twice.test.ts',
  'test/stories/state/packed-feeds.test.ts',
  'test/stories/state/pressure.test.ts',
  'test/stories/state/quiet.test.ts',
  'test/stories/state/short-lived.test.ts',
  'test/stories/state/skew.test.ts',
]

/** A file that was renamed must not be left out of both commands. */
for (const path of LONG) {
  if (!existsSync(new URL(`../${path}`, import.meta.url))) {
    throw new Error(`test/long.ts lists ${path}, which does not exist: bring the list up to date`)
  }
}
