// Passes the job of the writer to another member, if the writer's own role or connection fails.
//
// After each failure, the writer asks one member, and a different one each time. That member takes the job only if its probe
// of the database succeeds. So the job stays where it is while the database fails for all.

import type { NodeMessages } from '../../api/messages-api.ts'
import type { StorageParts } from './storage.ts'
import type { StoreCalls } from './store-calls.ts'
import type { StoreWriters } from './store-writers.ts'

const REQUEST = 'hearsay:store-stand-in'
/** Includes a new connection to the database. */
const ASK_MS = 5000
const REPLACED =
  'this node cannot write to state.store, so another member now writes for all; check the role of this node, and its path to the database'

export interface StandInParts
  extends Pick<StorageParts, 'config' | 'logger'>,
    Pick<NodeMessages, 'request' | 'onRequest'> {
  readonly calls: StoreCalls
  readonly writers: StoreWriters
  /** Whether this node has all that is stored, and stays. */
  readonly mayWrite: () => boolean
  /** Whether this node is the writer, and its last write has failed. */
  readonly isFailing: () => boolean
  readonly onChange: () => void
}

export class StoreStandIns {
  readonly #parts: StandInParts
  #turn = 0
  #isAsking = false

  constructor(parts: StandInParts) {
    this.#parts = parts
    parts.onRequest(REQUEST, () => this.#answer())
  }

  async seek(): Promise<void> {
    const { isFailing, logger, onChange, request, writers } = this.#parts
    const { others } = writers
    if (this.#isAsking || others.length === 0) return
    const name = others[this.#turn++ % others.length] as string
    this.#isAsking = true
    const answer = await request(name, REQUEST, '', { timeoutMs: ASK_MS }).catch(() => undefined)
    this.#isAsking = false
    if (answer?.text !== 'true') return
    if (isFailing()) logger.warn({ writer: name }, REPLACED)
    writers.standIn = name
    onChange()
  }

  async #answer(): Promise<boolean> {
    const { calls, config, mayWrite, onChange, writers } = this.#parts
    const canWrite = await calls.probe().then(mayWrite, () => false)
    if (!canWrite) return false
    writers.standIn = config.name
    onChange()
    return true
  }
}
