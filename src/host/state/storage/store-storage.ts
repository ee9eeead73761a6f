// Keeps the state of a cluster in a database. One member writes for all (store-writers.ts), so the load does not grow with
// their number. It has the shared values like any member. The others send it their changed rows, and ask it to confirm
// their writes (flushes.ts).
//
// Invariant: a changed row stays noted at its member until the writer has confirmed that the database has it. And a node is
// complete only if it has read the database, or has caught up with a member that is complete.

import { backOffMs } from '../../../core/base/back-off.ts'
import {
  type Durability,
  HearsayError,
  type KeptRecord,
  MARK,
  type MemberView,
  SHARED_CHANNEL,
} from '../../../core/index.ts'
import type { NodeMessages } from '../../api/messages-api.ts'
import type { StateStore } from '../../api/store-api.ts'
import { WaitGroup, waitAtMost } from '../../base/async/waiting.ts'
import { Deadline } from '../../base/deadline.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import { messageOf } from '../../base/thrown.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { DiskReport } from '../../reports/activity/sources.ts'
import { diskAdvice, STORE_FAILED } from './disk.ts'
import { Flushes, GROUP_MS } from './flushes.ts'
import { Persistence } from './persistence.ts'
import { countersOf, noCounts, type Storage, type StorageParts, sharedBook } from './storage.ts'
import { StoreDisk } from './store-disk.ts'
import { StorePosts } from './store-posts.ts'
import { StoreWriters } from './store-writers.ts'

const REQUEST = 'hearsay:store'
const ROWS_MAX = 2000
/** A writer that gives no answer in this time may have been replaced. */
const ASK_MS = 2000
/** How long a call looks for a writer that answers. */
const FLUSH_MS = 10_000
const PAUSE_MS_MIN = 50
const PAUSE_MS_MAX = 1000
/** A writer looks for the logs of others: soon for the last writes of its predecessor, and then rarely. */
const FIRST_REVIEW_MS = 10_000
const REVIEW_MS = 3_600_000
const CLOSE_MS = 5000
const LATE =
  'state.store has needed over a second, and calls wait no longer for it; check the database, its pool, and the path to the member that writes to it'

export interface StoreStorageParts
  extends StorageParts,
    Pick<NodeMessages, 'request' | 'onRequest'> {
  readonly store: StateStore
  readonly durability: Durability
}

/** The last write of a member. */
interface Reach {
  readonly generation: number
  readonly version: number
}

export class StoreStorage implements Storage {
  isComplete = false
  lateText: string | undefined
  readonly isKeeping = true
  readonly #parts: StoreStorageParts
  readonly #writers: StoreWriters
  readonly #counts = noCounts()
  readonly #pauses: WaitGroup
  readonly #election: Deadline
  readonly #flushes: Flushes
  readonly #posts: StorePosts
  readonly #nextReview: Deadline
  /** Present while this node is the writer. */
  #log: { readonly disk: StoreDisk; readonly persistence: Persistence } | undefined
  /** What the start has read, for a node that becomes the writer right away. */
  #loaded: StoreDisk | undefined
  #reach: Reach = { generation: 0, version: 0 }
  /** The reach at the last flush that has ended; undefined before the first one of a leave. */
  #flushed: Reach | undefined
  #isLeaving = false
  #hasGivenUp = false
  #idCount = 0
  /** The id of a log or a post must never repeat, and a virtual clock gives one seed for a whole process. */
  readonly #newId = () => this.#parts.clock.seed() + this.#idCount++

  constructor(parts: StoreStorageParts) {
    const { clock, rows } = parts
    this.#parts = parts
    this.#writers = new StoreWriters(parts.config.name)
    this.#pauses = new WaitGroup(clock)
    this.#election = new Deadline(clock, () => this.#elect())
    this.#flushes = new Flushes(clock, (isUrgent) => this.#flush(isUrgent))
    this.#flushes.onLate = () => warnEachMinute(parts, { writer: this.#writers.first }, LATE)
    this.#posts = new StorePosts(parts, parts.store, this.#newId, () => this.#log !== undefined)
    this.#nextReview = new Deadline(clock, () => void this.#review())
    rows.onChange = () => this.#planRows()
    rows.onFlush = () => this.confirmed(true)
    rows.onPost = (changes) => this.#posts.send(changes)
    parts.onRequest(REQUEST, ({ from, text }) => this.#answer(from, text))
  }

  // ---- the start --------------------------------------------------------------------------

  begin(): void {
    this.#parts.commands.tell({ kind: 'restore' })
  }

  started(): void {}

  async complete(): Promise<void> {
    const { clock, commands, hasPeers, rows } = this.#parts
    this.lateText = 'the database of state.store has not answered yet'
    for (let tries = 0; !(await this.#takeFromMember()) && !(await this.#load()); tries++)
      await this.#pauses.pause(backOffMs(tries, PAUSE_MS_MIN, PAUSE_MS_MAX), {})
    this.lateText = undefined
    if (!hasPeers()) rows.resumeAfterFullStop()
    this.isComplete = true
    this.#planRows()
    commands.tell({ kind: 'add-marks', marks: MARK.hasStore })
    // Members that start together see each other's marks meanwhile.
    this.#election.by(clock.now() + GROUP_MS)
  }

  /** A member shows its mark only when it has all that is stored. */
  async #takeFromMember(): Promise<boolean> {
    const { others } = this.#writers
    const name = others[this.#parts.clock.seed() % others.length]
    if (name === undefined) return false
    const sync = { kind: 'state-sync', peers: { name }, timeoutMs: ASK_MS } as const
    return (await this.#parts.commands.ask(sync, 'synced')).synced > 0
  }

  /** Rejects if a log cannot be read. */
  async #load(): Promise<boolean> {
    const disk = new StoreDisk(this.#parts, this.#parts.store, this.#newId)
    const ended = await disk.load().catch((error) => messageOf(error))
    if (typeof ended === 'object') throw ended
    if (ended === undefined) this.#loaded = disk
    else {
      this.lateText = `state.store cannot be read: ${ended}; check the database and its pool`
      warnEachMinute(this.#parts, {}, `not ready: ${this.lateText}`)
    }
    return ended === undefined
  }

  // ---- the writer -------------------------------------------------------------------------

  memberSeen(member: MemberView): void {
    this.#posts.memberSeen(member)
    // A leaving node becomes the writer only for changes of its own.
    if (this.#writers.note(member) && this.isComplete && !this.#isLeaving)
      this.#election.by(this.#parts.clock.now() + PAUSE_MS_MIN)
  }

  /** Begins or ends the log of this node. Returns it. */
  #elect(): Persistence | undefined {
    const { clock, config, logger, store } = this.#parts
    const [log, loaded] = [this.#log, this.#loaded]
    this.#loaded = undefined
    if (!this.isComplete || this.#writers.first !== config.name) {
      this.#log = undefined
      void log?.persistence.close()
    } else if (log === undefined) {
      const disk = loaded ?? new StoreDisk(this.#parts, store, this.#newId)
      const persistence = new Persistence({
        ...{ clock, disk, logger, path: 'state.store', counts: this.#counts },
        ...{
          book: sharedBook(this.#parts),
          durability: 'fsync',
          fileBytes: undefined,
          groupMs: GROUP_MS,
          retryMsMax: PAUSE_MS_MAX,
        },
      })
      this.#log = { disk, persistence }
      persistence.replace()
      this.#nextReview.by(clock.now() + FIRST_REVIEW_MS)
    }
    return this.#log?.persistence
  }

  async #review(): Promise<void> {
    const log = this.#log
    if (log === undefined) return
    this.#nextReview.by(this.#parts.clock.now() + REVIEW_MS)
    // The next write reports a database that is down.
    const unreadable = await log.disk.load().catch(() => undefined)
    if (unreadable) this.#parts.logger.error({}, unreadable.message)
    if (log.disk.hasMerged && this.#log === log) log.persistence.replace()
  }

  keep(records: readonly KeptRecord[]): void {
    for (const record of records) if (record.record === 'entry') this.#reach = record
    this.#log?.persistence.keep(records)
  }

  /** Resolves with nothing once the database has what the member has sent and written, or with the failure. */
  async #answer(from: string, text: string) {
    const { rows } = this.#parts
    const { generation, version, isUrgent, sent } = fieldsOf(JSON.parse(text))
    const reach = { generation: numberOf(generation, 0), version: numberOf(version, 0) }
    if (this.#elect() === undefined) return { isRefused: true }
    for (const row of listOf(sent, ROWS_MAX)) {
      const [table, written] = listOf(row, 2)
      rows.receive([textOf(table), written])
    }
    if (!(await this.#receives(from, reach))) return { isRefused: true }
    const persistence = this.#elect()
    if (persistence === undefined) return { isRefused: true }
    return await this.#write(persistence, isUrgent === true).then(
      () => ({}),
      (error) => ({ failure: messageOf(error) }),
    )
  }

  async #receives(name: string, reach: Reach): Promise<boolean> {
    const { commands, machine } = this.#parts
    if (machine.state.seen(name, reach.generation) >= reach.version) return true
    const mark = { name, channel: SHARED_CHANNEL, ...reach }
    const command = { kind: 'state-await', mark, from: name, timeoutMs: ASK_MS } as const
    return (await commands.outcome(command)).kind === 'ok'
  }

  async #write(persistence: Persistence, isUrgent: boolean): Promise<void> {
    const { rows } = this.#parts
    const changes = rows.take()
    persistence.keep(changes.map(rows.recordOf))
    try {
      await persistence.written(isUrgent)
    } catch (error) {
      // Another member may be the writer when the database returns.
      rows.putBack(changes)
      throw error
    }
  }

  // ---- all members ------------------------------------------------------------------------

  settled(): Promise<void> | undefined {
    const { durability, hasPeers } = this.#parts
    return durability !== 'fsync' && hasPeers() ? undefined : this.#flushes.done()
  }

  confirmed(isUrgent: boolean): Promise<unknown> | undefined {
    return this.isComplete ? this.#flushes.prompt(isUrgent) : undefined
  }

  handOver(): boolean {
    if (!this.#isLeaving) this.#flushed = undefined
    this.#isLeaving = true
    if (!this.isComplete || this.#hasGivenUp) return true
    if (this.#flushes.isBusy) return false
    if (this.#flushed === this.#reach && !this.#parts.rows.hasChanges) return true
    // Other members keep the state while the database is down, and `close` reports it if none does.
    this.#flushes.done().catch(() => (this.#hasGivenUp = true))
    return false
  }

  #planRows(): void {
    if (this.isComplete && this.#parts.rows.hasChanges) this.#flushes.plan()
  }

  /** Resolves when the database has the writes and rows that this node has now. */
  async #flush(isUrgent: boolean): Promise<void> {
    const [{ clock, rows }, reach] = [this.#parts, this.#reach]
    const endMs = clock.now() + FLUSH_MS
    for (let [left, tries] = [rows.changeCount, 0]; ;) {
      const persistence = this.#elect()
      if (persistence !== undefined) {
        await this.#write(persistence, isUrgent)
        break
      }
      const problem = await this.#send(reach, isUrgent || left > ROWS_MAX)
      if (problem === undefined) left -= ROWS_MAX
      else if (clock.now() >= endMs) throw notStored(problem)
      else await this.#pauses.pause(backOffMs(tries++, PAUSE_MS_MIN, PAUSE_MS_MAX), {})
      if (problem === undefined && left <= 0) break
    }
    if (isUrgent) this.#flushed = reach
    this.#planRows()
  }

  /** Sends the next rows to the writer. Resolves with the problem if another try may help. */
  async #send({ generation, version }: Reach, isUrgent: boolean): Promise<string | undefined> {
    const { request, rows } = this.#parts
    const [writer, changes] = [this.#writers.first, rows.take(ROWS_MAX)]
    const sent = changes.map(rows.sentRowOf)
    const payload = JSON.stringify({ generation, version, isUrgent, sent })
    const { failure, isRefused } = await request(writer, REQUEST, payload, {
      timeoutMs: ASK_MS,
    }).then(
      ({ text }) => fieldsOf(JSON.parse(text)),
      () => fieldsOf({ isRefused: true }),
    )
    if (failure === undefined && isRefused === undefined) return undefined
    rows.putBack(changes)
    if (failure !== undefined)
      throw new HearsayError('HEARSAY_DISK_FAILED', textOf(failure, 10_000))
    return `${writer} writes to it for all members, and has not confirmed that; check it with hearsay doctor`
  }

  async close(): Promise<HearsayError | undefined> {
    const { clock, rows } = this.#parts
    const persistence = this.#log?.persistence
    this.isComplete = false
    this.#log = undefined
    rows.onChange = undefined
    for (const part of [this.#election, this.#flushes, this.#nextReview, this.#posts]) part.stop()
    this.#pauses.end(new HearsayError('HEARSAY_CLOSED', 'this node has ended'))
    if (persistence === undefined) return undefined
    persistence.keep(rows.take().map(rows.recordOf))
    let failure: HearsayError | undefined = notStored(
      `the database has not answered; ${diskAdvice(STORE_FAILED)}`,
    )
    const closed = persistence.close().then((ended) => (failure = ended))
    await waitAtMost(clock, { timeoutMs: CLOSE_MS }, closed)
    return this.#parts.hasPeers() ? undefined : failure
  }

  counters() {
    return countersOf(this.#counts, this.#log?.persistence.failureCode !== undefined)
  }

  report(): DiskReport {
    const isFailing = this.#log?.persistence.failureCode !== undefined
    return { place: 'store', ...(isFailing && { failure: STORE_FAILED }) }
  }
}

function notStored(why: string): HearsayError {
  return new HearsayError('HEARSAY_DISK_FAILED', `state.store may lack the last changes: ${why}`)
}
