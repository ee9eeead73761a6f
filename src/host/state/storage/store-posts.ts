// Connects the sides of a partition through the database that both reach. While a member is silent, the writer of each
// side reads the posts in rounds. A healthy cluster has no rounds.
//
//   the end of a job     A member that cannot report it to the seats posts its rows, and the writer passes them on. So the
//                        key is finished before its lease ends, and no call reads the database.
//   shared values        Each round makes the writer look for logs that have grown (store-log.ts). That needs no post, so
//                        it also finds the last write of a process that has ended.
//   who goes on          other-side.ts

import type { MemberView, Millis } from '../../../core/index.ts'
import { Deadline, NEVER } from '../../base/deadline.ts'
import { messageOf } from '../../base/thrown.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { OtherSide } from './other-side.ts'
import type { StorageParts } from './storage.ts'
import type { StoreCalls } from './store-calls.ts'
import type { StoreLog } from './store-log.ts'
import type { Change } from './stored-rows.ts'

/** The pause between two rounds is a share of the time since the last sign of another side, within these limits. */
const PAUSE_SHARE = 1 / 60
const PAUSE_MS_MIN = 1000
const PAUSE_MS_MAX = 10_000
/** A side that reaches the database gives a sign within seconds, so a longer silence is a lost host. */
const SILENT_MS_MAX = 3_600_000
const FAILED =
  'state.store does not answer while a member is silent, so a job that ends behind a partition may run again; check the database'

export interface StorePostsParts extends Pick<StorageParts, 'clock' | 'logger' | 'rows'> {
  readonly calls: StoreCalls
  readonly otherSide: OtherSide
  /** Undefined unless this node is the writer. */
  readonly log: () => StoreLog | undefined
}

export class StorePosts {
  readonly #parts: StorePostsParts
  readonly #next: Deadline
  readonly #silent = new Set<string>()
  /** When a member last fell silent, or another side last posted. */
  #signMs: Millis = 0
  #unsent: Change[] = []
  #knownIds: ReadonlySet<number> = new Set()
  /** A silence has ended, and the member may have posted or written until then. */
  #isLastRoundDue = false
  #isBusy = false

  constructor(parts: StorePostsParts) {
    this.#parts = parts
    this.#next = new Deadline(parts.clock, () => void this.#exchange())
  }

  send(changes: readonly Change[]): void {
    this.#unsent.push(...changes)
    this.#next.by(this.#parts.clock.now())
  }

  memberSeen({ hasCrashed, hearsay, name, status }: MemberView): void {
    if (!hearsay) return
    if (status === 'suspect' || (status === 'dead' && !hasCrashed)) this.#silent.add(name)
    else if (this.#silent.delete(name) || status === 'dead') this.#isLastRoundDue = true
    else return
    this.hurry()
  }

  /** Begins the rounds, or returns to their shortest pause. */
  hurry(): void {
    this.#signMs = this.#parts.clock.now()
    this.#next.by(this.#signMs + PAUSE_MS_MIN)
  }

  stop(): void {
    this.#next.stop()
  }

  get #mustRead(): boolean {
    return this.#silent.size > 0 || this.#isLastRoundDue || this.#parts.otherSide.isAsking
  }

  async #exchange(): Promise<void> {
    if (this.#isBusy) return
    this.#isBusy = true
    try {
      if (this.#unsent.length > 0) await this.#post()
      if (this.#mustRead) await this.#read()
    } catch (error) {
      warnEachMinute(this.#parts, { why: messageOf(error) }, FAILED)
    }
    this.#isBusy = false
    this.#next.by(this.#parts.clock.now() + this.#pauseMs())
  }

  #pauseMs(): Millis {
    const quietMs = this.#parts.clock.now() - this.#signMs
    if (quietMs > SILENT_MS_MAX) this.#silent.clear()
    if (this.#unsent.length > 0) return PAUSE_MS_MIN
    if (!this.#mustRead) return NEVER
    return Math.min(PAUSE_MS_MAX, Math.max(PAUSE_MS_MIN, quietMs * PAUSE_SHARE))
  }

  async #post(): Promise<void> {
    const { calls, clock, rows } = this.#parts
    this.#unsent = this.#unsent.filter(([, { untilMs }]) => untilMs > clock.now())
    const records = this.#unsent.map(rows.recordOf)
    await calls.post({ records })
    this.#unsent.splice(0, records.length)
  }

  async #read(): Promise<void> {
    const { calls, clock, otherSide, rows } = this.#parts
    const log = this.#parts.log()
    this.#isLastRoundDue = false
    if (log === undefined) return
    log.expectNews()
    const posts = await calls.posts()
    const news = posts.filter(({ id }) => !this.#knownIds.has(id))
    this.#knownIds = new Set(posts.map(({ id }) => id))
    rows.restore(news.flatMap(({ records }) => records))
    if (await otherSide.exchange(posts)) this.#signMs = clock.now()
  }
}
