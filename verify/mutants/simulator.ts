// The checks that `worker.ts` runs against a defect of the core. `build.ts` bundles them with it.

export { proveSchedule } from '../sim/proof/proof.ts'
export { runStorm } from '../sim/storm/run.ts'
