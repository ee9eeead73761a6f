// One term of a node as the writer of the database. It keeps the node's log, merges the logs of other writers, and looks
// whether the database still has what it confirmed.
//
// Each write does that by itself (store-disk.ts). A check follows the last write, and another one ends the term.

import type { HearsayError } from '../../../core/index.ts'
import { waitAtMost } from '../../base/async/waiting.ts'
import { Deadline } from '../../base/deadline.ts'
import { type DiskCounts, Persistence } from './persistence.ts'
import { type StorageParts, sharedBook } from './storage.ts'
import type { StoreDisk } from './store-disk.ts'

/** A writer looks for the logs of others: soon for the last writes of its predecessor, and then rarely. */
const FIRST_REVIEW_MS = 10_000
const REVIEW_MS = 3_600_000
/** While a member is silent, it looks this often for the writes of another side. A log that has grown is read whole. */
const NEWS_MS = 15_000
/** A failover loses the latest commits. A database that is idle afterwards may go to sleep. */
const CHECK_MS = 30_000
const LAST_CHECK_MS = 3000
const UNCHECKED =
  'state.store does not answer, so this node could not check that it still has all it confirmed; check the database'

export class StoreLog {
  readonly #parts: StorageParts
  readonly #disk: StoreDisk
  readonly #persistence: Persistence
  readonly #nextReview: Deadline
  readonly #nextNews: Deadline
  readonly #nextCheck: Deadline
  /** Each write postpones the check, without setting the timer. */
  #checkAtMs = 0

  constructor(parts: StorageParts, disk: StoreDisk, counts: DiskCounts) {
    const { clock, logger } = parts
    this.#parts = parts
    this.#disk = disk
    this.#persistence = new Persistence({
      ...{ clock, counts, disk, logger, path: 'state.store', book: sharedBook(parts) },
      ...{ durability: 'fsync', fileBytes: undefined },
      retryMs: () => disk.retryMs,
    })
    this.#nextReview = new Deadline(clock, () => void this.#review())
    this.#nextNews = new Deadline(clock, () => void disk.loadNews().catch(() => this.expectNews()))
    this.#nextCheck = new Deadline(clock, (atMs) =>
      atMs < this.#checkAtMs ? this.#nextCheck.by(this.#checkAtMs) : void this.#check(),
    )
    this.#nextReview.by(clock.now() + FIRST_REVIEW_MS)
    this.rewrite()
  }

  get isFailing(): boolean {
    return this.#persistence.failureCode !== undefined
  }

  keep(records: Parameters<Persistence['keep']>[0]): void {
    this.#persistence.keep(records)
    if (records.length > 0) this.#planCheck()
  }

  written(isUrgent: boolean): Promise<void> | undefined {
    return this.#persistence.written(isUrgent)
  }

  /** Plans to merge what other writers have added. Their logs stay, or each side would write all state again and again. */
  expectNews(): void {
    this.#nextNews.by(this.#parts.clock.now() + NEWS_MS)
  }

  /** Begins the log anew, with a snapshot. */
  rewrite(): void {
    this.#persistence.replace()
    this.#planCheck()
  }

  /** Stores the rest. Resolves with the failure if the database lacks something. */
  async close(): Promise<HearsayError | undefined> {
    const { clock, logger } = this.#parts
    for (const timer of [this.#nextReview, this.#nextNews, this.#nextCheck]) timer.stop()
    const isWritten = this.written(false)?.catch(() => {}) === undefined
    if (
      isWritten &&
      (await waitAtMost(clock, { timeoutMs: LAST_CHECK_MS }, this.#check())) !== true
    )
      logger.warn({}, UNCHECKED)
    return await this.#persistence.close()
  }

  #planCheck(): void {
    this.#checkAtMs = this.#parts.clock.now() + CHECK_MS
    this.#nextCheck.by(this.#checkAtMs)
  }

  /** Resolves with whether the database has answered. */
  async #check(): Promise<boolean> {
    const isLost = await this.#disk.isLost().catch(() => undefined)
    if (isLost === undefined) this.#planCheck()
    else if (isLost) this.rewrite()
    return isLost !== undefined
  }

  async #review(): Promise<void> {
    const { clock, logger } = this.#parts
    this.#nextReview.by(clock.now() + REVIEW_MS)
    // The next write reports a database that is down.
    const unreadable = await this.#disk.load().catch(() => undefined)
    if (unreadable) logger.error({}, unreadable.message)
    if (this.#disk.hasMerged) this.rewrite()
    else await this.#check()
  }
}
