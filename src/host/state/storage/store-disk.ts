// A database as the disk of a node. Its writer keeps a log there, which is a state file in parts.
//
// Several members may write at once, as in a partition, each into a log of its own. Invariant: a log is deleted only together
// with the beginning of one whose writer has merged it, and only if it has not grown since. So no writer needs a lock.

import {
  type DiskJob,
  HearsayError,
  holdsAll,
  readPastDamage,
  recover,
} from '../../../core/index.ts'
import type { LogEnd, StateStore, StoredLog } from '../../api/store-api.ts'
import { wait } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { messageOf } from '../../base/thrown.ts'
import { type Disk, STORE_FAILED } from './disk.ts'
import { absorb, type StorageParts, sharedBook } from './storage.ts'

/** A call that ends later does no harm. */
const CALL_MS = 20_000

export class StoreDisk implements Disk {
  readonly #parts: StorageParts
  readonly #store: StateStore
  readonly #newId: () => number
  /** The log of this node; undefined after a failure, which may have left anything. */
  #own: LogEnd | undefined
  /** The logs that this node holds all of. */
  #merged: LogEnd[] = []
  /** Another writer has taken the log over. To take that writer's log in turn would never end. */
  #yields = false
  #isFresh = false

  constructor(parts: StorageParts, store: StateStore, newId: () => number) {
    this.#parts = parts
    this.#store = store
    this.#newId = newId
  }

  /** Whether a snapshot would free other logs. */
  get hasMerged(): boolean {
    return this.#merged.length > 0
  }

  /** Merges the logs of all other writers into this node. Resolves with the error for a log that cannot be read. */
  async load(): Promise<HearsayError | undefined> {
    const { clock, config } = this.#parts
    const logs = await answerOf(clock, this.#store.read(config.label, this.#own?.id ?? ''))
    const merged: LogEnd[] = []
    const unreadable: StoredLog[] = []
    for (const log of logs) {
      const { id, parts, bytes } = log
      const found = recover(bytes)
      if (found.kind !== 'sound' || found.lostBytes > 0) unreadable.push(log)
      else {
        const rows = found.rows.at(clock.now() + clock.wallOffset())
        const onMerged = () => merged.push({ id, parts })
        await absorb(this.#parts, { copies: found.book.copies, rows, onMerged })
      }
    }
    this.#merged = merged
    this.#isFresh = true
    return unreadable.map((log) => this.#judgeUnreadable(log)).find((error) => error !== undefined)
  }

  async prepare(): Promise<void> {
    if (!this.#isFresh && !this.#yields) await this.load()
  }

  async run({ kind, bytes }: DiskJob): Promise<void> {
    const [{ clock, config }, own] = [this.#parts, this.#own]
    this.#own = undefined
    this.#isFresh = false
    if (kind === 'append' && own !== undefined) {
      const end = { id: own.id, parts: own.parts + 1 }
      this.#yields = !(await answerOf(clock, this.#store.append(config.label, { ...end, bytes })))
      if (!this.#yields) this.#own = end
      else await this.run({ kind: 'replace', bytes: sharedBook(this.#parts).file(0) })
      return
    }
    const end = { id: this.#newId().toString(36), parts: 1 }
    const merged = this.#yields ? [] : [...this.#merged, ...(own ? [own] : [])]
    this.#yields = false
    await answerOf(clock, this.#store.begin(config.label, { ...end, bytes }, merged))
    this.#merged = []
    this.#own = end
  }

  /** The next writer in this process begins a new log. */
  close(): Promise<void> {
    this.#isFresh = false
    return Promise.resolve()
  }

  #judgeUnreadable({ id, parts, bytes }: StoredLog): HearsayError | undefined {
    const { config, machine } = this.#parts
    const found = recover(bytes)
    const { copies } = readPastDamage(bytes, config).book
    if (found.kind === 'sound' && copies.length > 0 && holdsAll(machine.state.copies(), copies))
      return void this.#merged.push({ id, parts })
    const [reason, text] =
      found.kind === 'newer'
        ? ['newer', 'was written by a later release; use that release']
        : [
            'damaged',
            'is damaged; restore the table from a backup, or delete the rows of that log to start without its values',
          ]
    return new HearsayError('HEARSAY_DATA_DIR', `the log ${id} in state.store ${text}`, { reason })
  }
}

/** Limits the wait for a call to the database, and gives its failures one code. */
export async function answerOf<T>(clock: Clock, answer: Promise<T>): Promise<T> {
  try {
    return await wait<T>({
      clock,
      waiting: { timeoutMs: CALL_MS },
      what: 'the answer of the database',
      begin: ({ resolve, reject }) => void answer.then(resolve, reject),
    })
  } catch (cause) {
    throw Object.assign(new Error(messageOf(cause)), { code: STORE_FAILED })
  }
}
