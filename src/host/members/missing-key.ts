// Warns a node without a key if a process on the ports of `localhost` has its label and a key. The node still
// starts, since that process may belong to another project. The core's seed-check.ts tells a key from another label.

import type { Address, AddressKey, Config, JoinFailure } from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { Commands } from '../base/async/commands.ts'
import { warnOnce } from '../base/warning-limit.ts'

interface MissingKeyParts {
  readonly commands: Commands
  readonly config: Config
  readonly logger: Logger
}

const MISSING_KEY =
  'this node has no key, but a process on this machine has the same label and a key; they form two clusters, and each runs every job; set keyring to its key, or choose another label if it is another project'

export class MissingKey {
  readonly #parts: MissingKeyParts
  /** The other process counts and logs each check, so it gets only one. */
  #checked = new Set<AddressKey>()

  constructor(parts: MissingKeyParts) {
    this.#parts = parts
  }

  /** Takes all local processes that have rejected one round of joins. */
  rejectedBy(failures: readonly JoinFailure[]): void {
    if (this.#parts.config.strict) return
    const earlier = this.#checked
    this.#checked = new Set(failures.map(({ address }) => address.key))
    // Only the end of the node rejects a check.
    for (const { address } of failures)
      if (!earlier.has(address.key)) this.#check(address).catch(() => {})
  }

  async #check(address: Address): Promise<void> {
    const { commands, config, logger } = this.#parts
    const { finding } = await commands.ask({ kind: 'check-seed', address }, 'seed-checked')
    // A blocked process has shown nothing, so the next round checks it again.
    if (finding === 'silent') this.#checked.delete(address.key)
    if (finding === 'other-key')
      warnOnce(logger, { seed: String(address), label: config.label }, MISSING_KEY)
  }
}
