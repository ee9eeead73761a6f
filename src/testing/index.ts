// Entry point `hearsay/testing`: virtual clusters for the tests of applications, and a fake clock.

export type { MessageLimits } from '../host/index.ts'
export { ManualClock } from './manual-clock.ts'
export type { SimClusterOptions, SimNodeOptions } from './sim-cluster/options.ts'
export type { SimCluster } from './sim-cluster/sim-cluster.ts'
export { simCluster } from './sim-cluster/start.ts'
export { type VirtualStore, virtualStore } from './virtual-store.ts'
