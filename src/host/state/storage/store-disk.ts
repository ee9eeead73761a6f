// A database as the disk of a node. Its writer keeps a log there, which is a state file in parts.
//
// Several members may write at once, as in a partition, each into a log of its own. Invariant: a log is deleted only after
// the beginning of one whose writer has merged it, and only if it has not grown since. So no writer needs a lock.
// A part is added only to a log that has all earlier ones. So each write notices a lost commit, and a snapshot repairs it.
//
// Each part ends with its time. A restored log that is older than the memory of deletions stays unmerged, as an old folder
// does (old-copy.ts). Its age counts from now at a running member, and from the latest log at the first one.

import { BACK_OFF_MS_MAX, BACK_OFF_MS_MIN, backOffMs } from '../../../core/base/back-off.ts'
import {
  concat,
  type DiskJob,
  encodeRecord,
  HearsayError,
  holdsAll,
  type Millis,
  readPastDamage,
  recover,
} from '../../../core/index.ts'
import type { LogEnd, StoredLog } from '../../api/store-api.ts'
import { show } from '../../base/texts.ts'
import type { Disk } from './disk.ts'
import { knowsFeeds, OLD_MS, wallMsOf } from './old-copy.ts'
import { absorb, type StorageParts, sharedBook } from './storage.ts'
import { INTEGER_MAX, type StoreCalls } from './store-calls.ts'

/** The pause between two probes is this share of the outage so far. A single member refuses writes during that pause. */
const PAUSE_SHARE = 1 / 60
const KNOWN_MAX = 256
const LEFT_OUT =
  'this log in state.store is older than the memory of deletions in the cluster, so its shared values are left out; to return to a backup, stop all members before you restore it; otherwise delete the rows of this log'

interface Outage {
  readonly sinceMs: Millis
  /** The retries that have failed although their probe had succeeded. Each has moved the whole state. */
  largeRetries: number
  isProbed: boolean
}

export class StoreDisk implements Disk {
  /** The pause after the last failure. */
  retryMs: Millis = BACK_OFF_MS_MIN
  onFailure: (() => void) | undefined
  readonly #parts: StorageParts
  readonly #calls: StoreCalls
  /** The log of this node; undefined during a write, and after a failure, which may have left anything. */
  #own: LogEnd | undefined
  /** The logs that this node holds all of. */
  #merged: LogEnd[] = []
  /** The logs that it has read, merged or not. */
  #known: readonly LogEnd[] = []
  /** Its own latest log, at a length that it never reaches. So no read brings it. */
  #written: readonly LogEnd[] = []
  /** The log is lost, perhaps to another writer. To take that writer's log in turn would never end. */
  #yields = false
  #isFresh = false
  #outage: Outage | undefined

  constructor(parts: StorageParts, calls: StoreCalls) {
    this.#parts = parts
    this.#calls = calls
  }

  /** Whether a snapshot would free other logs. */
  get hasMerged(): boolean {
    return this.#merged.length > 0
  }

  /** Merges the logs of all other writers into this node. Resolves with the error for a log that cannot be read. */
  async load(): Promise<HearsayError | undefined> {
    const { logs, ends } = await this.#calls.read(this.#own ? this.#written : [])
    this.#known = ends
    return await this.#adopt(logs, wallMsOf(this.#parts))
  }

  /** The same for the logs that have grown since the last read. Without those, the database sends nothing. */
  async loadNews(): Promise<void> {
    const { logs, ends } = await this.#calls.read([...this.#known, ...this.#written])
    const isUnchanged = ({ id }: LogEnd) => !ends.some((end) => end.id === id)
    this.#known = [...this.#known.filter(isUnchanged), ...ends].slice(-KNOWN_MAX)
    await this.#merge(logs, wallMsOf(this.#parts))
  }

  /** Merges all logs for a node that has no other source. It cannot know whether state under other keys is its own. */
  async loadFirst(): Promise<HearsayError | undefined> {
    const { logs, ends } = await this.#calls.read([])
    if (logs.length > 0 || ends.length === 0) return await this.#adopt(logs)
    const text = `state.store has the state of the label ${show(this.#parts.config.label)} under another key; give each cluster a label of its own, or start once with the old and the new key in keyring; without the old key, see docs/state/postgresql.md#labels-and-keys`
    return new HearsayError('HEARSAY_DATA_DIR', text, { reason: 'other-key' })
  }

  /** Whether the database lacks a part that it has confirmed. A running or failed write finds that out by itself. */
  async isLost(): Promise<boolean> {
    const own = this.#own
    if (own === undefined || (await this.#calls.has(own)) || this.#own !== own) return false
    this.#yields = true
    return true
  }

  prepare(): Promise<void> {
    return this.#prepare().catch((error) => this.#fail(error))
  }

  run(job: DiskJob): Promise<void> {
    return this.#run(job).catch((error) => this.#fail(error))
  }

  async close(): Promise<void> {}

  async #prepare(): Promise<void> {
    if (this.#outage !== undefined) {
      await this.#calls.probe()
      this.#outage.isProbed = true
    }
    if (!this.#isFresh && !this.#yields) await this.load()
  }

  async #run({ kind, bytes: records }: DiskJob): Promise<void> {
    const ceilingMs = Math.max(0, Math.floor(wallMsOf(this.#parts)))
    const bytes = concat(records, encodeRecord({ record: 'clock', ceilingMs }))
    const own = this.#own
    this.#own = undefined
    this.#isFresh = false
    if (kind === 'append' && own !== undefined) {
      this.#own = await this.#calls.append(own, bytes)
      this.#yields = this.#own === undefined
      if (this.#yields) await this.#run({ kind: 'replace', bytes: sharedBook(this.#parts).file(0) })
      return
    }
    const merged = this.#yields ? [] : [...this.#merged, ...(own ? [own] : [])]
    this.#yields = false
    this.#own = await this.#calls.begin(bytes, merged)
    this.#written = [{ id: this.#own.id, parts: INTEGER_MAX }]
    this.#merged = []
    this.#outage = undefined
  }

  #fail(error: unknown): never {
    const nowMs = this.#parts.clock.now()
    this.#outage ??= { sinceMs: nowMs, largeRetries: 0, isProbed: false }
    const { isProbed, sinceMs } = this.#outage
    const leastMs = isProbed ? backOffMs(this.#outage.largeRetries++) : BACK_OFF_MS_MIN
    this.retryMs = Math.max(leastMs, Math.min(BACK_OFF_MS_MAX, (nowMs - sinceMs) * PAUSE_SHARE))
    this.#outage.isProbed = false
    this.onFailure?.()
    throw error
  }

  /** Merges all logs, so that the next snapshot can replace them. */
  async #adopt(logs: readonly StoredLog[], currentMs?: Millis): Promise<HearsayError | undefined> {
    const { merged, unreadable } = await this.#merge(logs, currentMs)
    this.#merged = merged
    this.#isFresh = true
    return unreadable.map((log) => this.#judgeUnreadable(log)).find((error) => error !== undefined)
  }

  async #merge(logs: readonly StoredLog[], currentMs: Millis | undefined) {
    const parts = this.#parts
    const merged: LogEnd[] = []
    const unreadable: StoredLog[] = []
    const sound = logs.flatMap((log) => {
      const found = recover(log.bytes)
      if (found.kind !== 'sound' || found.lostBytes > 0) unreadable.push(log)
      else return [{ ...found, end: { id: log.id, parts: log.parts }, atMs: found.book.ceilingMs }]
      return []
    })
    sound.sort((one, other) => other.atMs - one.atMs)
    const oldMs = Math.min(wallMsOf(parts), currentMs ?? sound[0]?.atMs ?? 0) - OLD_MS
    for (const { atMs, book, end, rows: latest } of sound) {
      const [{ copies }, rows] = [book, latest.at(wallMsOf(parts))]
      // A log without a time has the time 0, and may be recent.
      if (atMs > 0 && atMs < oldMs && !knowsFeeds(parts, copies)) {
        parts.logger.warn({ log: end.id }, LEFT_OUT)
        parts.rows.restore(rows)
      } else await absorb(parts, { copies, rows, onMerged: () => merged.push(end) })
    }
    return { merged, unreadable }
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
