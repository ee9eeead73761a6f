// Judges the processes that reject a join on the ports of `localhost`. All projects of a machine share these ports,
// so most are other projects, which must not delay this node. Two kinds have our label and hold our values, so this
// node waits for them: one with another key than the given one, and one in plaintext beside the automatic key.
// The core's seed-check.ts tells another key from another label.

import type { Address, AddressKey, Config, JoinFailure } from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { Commands } from '../base/async/commands.ts'
import { warnOnce } from '../base/warning-limit.ts'
import { isScanned, showsProcess } from './seed-report.ts'

interface KeyFacts {
  readonly config: Config
  readonly hasAutomaticKey?: boolean | undefined
}

interface LocalProjectsParts extends KeyFacts {
  readonly commands: Commands
  readonly logger: Logger
}

const TWO_CLUSTERS =
  'a process on this machine has the same label and another key; they form two clusters, and each runs every job; give both the same keyring, or choose another label if it is another project'
const IN_PLAINTEXT =
  'it has this label and no key, as with plaintext or release 0.10.0; set plaintext: true (--plaintext) to join it, or stop it first'

/** Whether a local process with our label and another key shows that our key is wrong. */
export const mayHaveWrongKey = ({ config, hasAutomaticKey }: KeyFacts): boolean =>
  !hasAutomaticKey && config.keyring.length > 0 && config.label !== ''

export class LocalProjects {
  readonly #parts: LocalProjectsParts
  /** Whether each process is another project. It counts and logs each check, so it gets only one. */
  #checks = new Map<AddressKey, Promise<boolean>>()

  constructor(parts: LocalProjectsParts) {
    this.#parts = parts
  }

  /** Takes all failures of one round of joins, and returns those that other projects have not caused. */
  async ownFailures(failures: readonly JoinFailure[]): Promise<readonly JoinFailure[]> {
    const earlier = this.#checks
    this.#checks = new Map()
    const judged = await Promise.all(failures.map((failure) => this.#judge(failure, earlier)))
    return judged.filter((failure) => failure !== undefined)
  }

  async #judge(
    failure: JoinFailure,
    earlier: ReadonlyMap<AddressKey, Promise<boolean>>,
  ): Promise<JoinFailure | undefined> {
    const { config, hasAutomaticKey } = this.#parts
    const { address, reason } = failure
    if (!isScanned(failure) || !showsProcess(failure)) return failure
    // Only a process without a key answers a stream that it cannot read.
    if (hasAutomaticKey && reason === 'key' && config.label !== '')
      return { ...failure, detail: IN_PLAINTEXT }
    // Only the end of the node rejects a check.
    const check = earlier.get(address.key) ?? this.#check(address).catch(() => false)
    this.#checks.set(address.key, check)
    return mayHaveWrongKey(this.#parts) && !(await check) ? failure : undefined
  }

  async #check(address: Address): Promise<boolean> {
    const { commands, config, logger } = this.#parts
    if (config.strict) return false
    const { finding } = await commands.ask({ kind: 'check-seed', address }, 'seed-checked')
    if (finding === 'closed') return true
    if (finding === 'other-key' && !mayHaveWrongKey(this.#parts))
      warnOnce(logger, { seed: String(address), label: config.label }, TWO_CLUSTERS)
    // Otherwise the process is blocked, has ended or delays this node, so the next round checks it again.
    else this.#checks.delete(address.key)
    return false
  }
}
