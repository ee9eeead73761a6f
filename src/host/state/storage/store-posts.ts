// Carries the end of a job across a partition, through the database that both sides reach. A member that cannot report
// the end to the seats posts its rows. While a member is silent, the writer reads the posts, and passes them to the seats.
//
// So the key is finished before its lease ends, and no call reads the database. The logs have the same rows, but only
// together with all values.

import type { MemberView, Millis } from '../../../core/index.ts'
import { Deadline } from '../../base/deadline.ts'
import { messageOf } from '../../base/thrown.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { StorageParts } from './storage.ts'
import type { StoreCalls } from './store-calls.ts'
import type { Change } from './stored-rows.ts'

const PAUSE_MS = 1000
/** The pause between two reads is at least this share of the latest silence, since only long leases last that long. */
const PAUSE_SHARE = 1 / 60
const SILENT_MS_MAX = 3_600_000
const FAILED =
  'state.store does not answer, so a job that ends behind a partition may run again; check the database'

export class StorePosts {
  readonly #parts: StorageParts
  readonly #calls: StoreCalls
  readonly #isWriter: () => boolean
  readonly #next: Deadline
  readonly #silentMsByName = new Map<string, Millis>()
  #unsent: Change[] = []
  #knownIds: ReadonlySet<number> = new Set()
  #isBusy = false

  constructor(parts: StorageParts, calls: StoreCalls, isWriter: () => boolean) {
    this.#parts = parts
    this.#calls = calls
    this.#isWriter = isWriter
    this.#next = new Deadline(parts.clock, () => void this.#exchange())
  }

  send(changes: readonly Change[]): void {
    this.#unsent.push(...changes)
    this.#next.by(this.#parts.clock.now())
  }

  memberSeen({ hearsay, name, status }: MemberView): void {
    const nowMs = this.#parts.clock.now()
    if (!hearsay || status === 'alive' || status === 'left') this.#silentMsByName.delete(name)
    else {
      this.#silentMsByName.set(name, nowMs)
      this.#next.by(nowMs + PAUSE_MS)
    }
  }

  stop(): void {
    this.#next.stop()
  }

  async #exchange(): Promise<void> {
    if (this.#isBusy) return
    this.#isBusy = true
    try {
      if (this.#unsent.length > 0) await this.#post()
      if (this.#silentMsByName.size > 0 && this.#isWriter()) await this.#read()
    } catch (error) {
      warnEachMinute(this.#parts, { why: messageOf(error) }, FAILED)
    }
    this.#isBusy = false
    this.#next.by(this.#parts.clock.now() + this.#pauseMs())
  }

  /** Infinite if nothing is left to do. */
  #pauseMs(): Millis {
    const nowMs = this.#parts.clock.now()
    let shortestMs = this.#unsent.length > 0 ? 0 : Number.POSITIVE_INFINITY
    for (const [name, sinceMs] of this.#silentMsByName)
      if (nowMs - sinceMs > SILENT_MS_MAX) this.#silentMsByName.delete(name)
      else shortestMs = Math.min(shortestMs, nowMs - sinceMs)
    return Math.max(PAUSE_MS, shortestMs * PAUSE_SHARE)
  }

  async #post(): Promise<void> {
    const { clock, rows } = this.#parts
    this.#unsent = this.#unsent.filter(([, { untilMs }]) => untilMs > clock.now())
    const records = this.#unsent.map(rows.recordOf)
    await this.#calls.post(records)
    this.#unsent.splice(0, records.length)
  }

  async #read(): Promise<void> {
    const posts = await this.#calls.posts()
    const news = posts.filter(({ id }) => !this.#knownIds.has(id))
    this.#knownIds = new Set(posts.map(({ id }) => id))
    this.#parts.rows.restore(news.flatMap(({ records }) => records))
  }
}
