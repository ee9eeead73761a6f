// The checked options of a node, as options.ts returns them.

import type { CoreOptions } from '../core/index.ts'
import type { FindSeeds, LoggerOption, NodeOptions } from '../host/index.ts'
import type { StatePlan } from '../host/state/storage/state-options.ts'

/** The checked options; addresses are not resolved yet. */
export interface Plan {
  readonly name: string | undefined
  readonly bind: PartialEndpoint
  readonly advertise: PartialEndpoint
  readonly seeds: readonly string[]
  readonly findSeeds: FindSeeds | undefined
  readonly aloneAfterMs: number | undefined
  readonly waitUntilReady: boolean
  readonly splitBrain?: NodeOptions['splitBrain']
  readonly logger: LoggerOption | undefined
  readonly leaveTimeoutMs: number
  readonly signal: AbortSignal | undefined
  readonly state: StatePlan
  readonly tracing?: NodeOptions['tracing']
  /** The node has neither `keyring` nor `plaintext`, so protected-mode.ts applies. */
  readonly hasAutomaticKey: boolean
  /** All options of the core except name and address. */
  readonly core: Omit<CoreOptions, 'name' | 'advertise'>
}

export interface PartialEndpoint {
  readonly host?: string | undefined
  readonly port?: number | undefined
}
