// Keeps the state of a cluster in a database. One member writes for all (store-writers.ts), so the load does not grow with
// their number. It has the shared values like any member. The others send it their changed rows, and ask it to confirm
// their writes (flushes.ts).
//
// Invariant: a changed row stays noted at its member until the writer has confirmed that the database has it. And a node is
// complete only if it has read the database, or has caught up with a voter that is complete.

import { backOffMs } from '../../../core/base/back-off.ts'
import {
  type Durability,
  GROUP_MS,
  HearsayError,
  type KeptRecord,
  MARK,
  type MemberView,
  SHARED_CHANNEL,
} from '../../../core/index.ts'
import type { NodeMessages } from '../../api/messages-api.ts'
import { WaitGroup, waitAtMost } from '../../base/async/waiting.ts'
import { Deadline } from '../../base/deadline.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import { messageOf } from '../../base/thrown.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { DiskReport } from '../../reports/activity/sources.ts'
import { diskAdvice, STORE_FAILED } from './disk.ts'
import { Flushes } from './flushes.ts'
import { OtherSide } from './other-side.ts'
import { countersOf, noCounts, type Storage, type StorageParts, type Voters } from './storage.ts'
import { refusalOf, StoreCalls, type StoreCallsParts } from './store-calls.ts'
import { StoreDisk } from './store-disk.ts'
import { StoreLog } from './store-log.ts'
import { StorePosts } from './store-posts.ts'
import { StoreStandIns } from './store-stand-ins.ts'
import { StoreWriters } from './store-writers.ts'

const REQUEST = 'hearsay:store'
const ROWS_MAX = 2000
const REPEATS_MAX = ROWS_MAX / 2
/** A writer that gives no answer in this time may have been replaced. */
const ASK_MS = 2000
/** How long a call looks for a writer that answers. */
const FLUSH_MS = 10_000
const PAUSE_MS_MIN = 50
const PAUSE_MS_MAX = 1000
/** A start beside other members waits so long to learn whether its role has the rights. */
const PROBE_MS = 1000
const CLOSE_MS = 5000
/** A call waits for up to two flushes, so two of this length make it late. */
const SLOW_MS = 500
const LATE =
  'state.store has needed over a second, and calls wait no longer for it; look whether the member that writes to it was blocked or out of reach, and else check the database'

export interface StoreStorageParts
  extends StorageParts,
    StoreCallsParts,
    Pick<NodeMessages, 'request' | 'onRequest'> {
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
  readonly #otherSide: OtherSide
  readonly #calls: StoreCalls
  readonly #standIns: StoreStandIns
  /** Present while this node is the writer. */
  #log: StoreLog | undefined
  /** Resolves when the logs of its earlier terms are complete. */
  #closedLogs: Promise<unknown> | undefined
  /** What the start has read, for a node that becomes the writer right away. */
  #loaded: StoreDisk | undefined
  #reach: Reach = { generation: 0, version: 0 }
  /** The reach at the last flush that has ended; undefined before the first one of a leave. */
  #flushed: Reach | undefined
  #isLeaving = false
  #hasGivenUp = false
  /** The last member that has delayed a flush, and so those behind it. It may not be the writer any more. */
  #slowWriter: string | undefined

  constructor(parts: StoreStorageParts) {
    const { clock, rows } = parts
    this.#parts = parts
    this.#writers = new StoreWriters(parts.config.name)
    this.#pauses = new WaitGroup(clock)
    this.#election = new Deadline(clock, () => this.#elect())
    this.#flushes = new Flushes(clock, (isUrgent) => this.#flush(isUrgent))
    this.#flushes.onLate = () =>
      warnEachMinute(parts, { writer: this.#slowWriter ?? this.#writers.first }, LATE)
    this.#calls = new StoreCalls(parts)
    const shared = { ...parts, calls: this.#calls, writers: this.#writers }
    this.#otherSide = new OtherSide({ ...shared, isLeaving: () => this.#isLeaving })
    this.#posts = new StorePosts({ ...shared, otherSide: this.#otherSide, log: () => this.#log })
    this.#standIns = new StoreStandIns({
      ...shared,
      mayWrite: () => this.isComplete && !this.#isLeaving,
      isFailing: () => this.#log?.isFailing === true,
      onChange: () => this.#elect(),
    })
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
    const { clock, commands, hasPeers, logger, rows } = this.#parts
    this.lateText = 'the database of state.store has not answered yet'
    // A role that lacks a right stops a deployment, before that has replaced the members that can write.
    const refused = this.#calls.probe().catch(refusalOf)
    const probed = waitAtMost(clock, { timeoutMs: PROBE_MS }, refused)
    for (let tries = 0; !(await this.#takeFromMember()) && !(await this.#load()); tries++)
      await this.#pauses.pause(backOffMs(tries, PAUSE_MS_MIN, PAUSE_MS_MAX), {})
    await probed
    const refusal = await Promise.race([refused, undefined])
    if (refusal) throw refusal
    void refused.then((late) => late && logger.error({}, late.message))
    this.lateText = undefined
    if (!hasPeers()) rows.resumeAfterFullStop()
    this.isComplete = true
    this.#planRows()
    commands.tell({ kind: 'add-marks', marks: MARK.hasStore })
    // Members that start together see each other's marks meanwhile.
    this.#election.by(clock.now() + GROUP_MS)
  }

  /**
   * A member shows its mark only when it has all that is stored. But no vote asks a leaf for the finished jobs that it has read,
   * and another release hands over no counts of rate limits.
   */
  async #takeFromMember(): Promise<boolean> {
    const { voters } = this.#writers
    const name = voters[this.#parts.clock.seed() % voters.length]
    if (name === undefined || this.#otherSide.voters?.areMixed()) return false
    const sync = { kind: 'state-sync', peers: { name }, timeoutMs: ASK_MS } as const
    return (await this.#parts.commands.ask(sync, 'synced')).synced > 0
  }

  /** Rejects if only an operator can make the state readable. */
  async #load(): Promise<boolean> {
    const disk = new StoreDisk(this.#parts, this.#calls)
    const ended = await disk.loadFirst().catch((error) => refusalOf(error) ?? messageOf(error))
    if (typeof ended === 'object') throw ended
    if (ended === undefined) this.#loaded = disk
    else {
      this.lateText = `state.store cannot be read: ${ended}; check the database and the settings of its pool`
      warnEachMinute(this.#parts, {}, `not ready: ${this.lateText}`)
    }
    return ended === undefined
  }

  // ---- the writer -------------------------------------------------------------------------

  memberSeen(member: MemberView): void {
    this.#posts.memberSeen(member)
    const isWriterLost = this.#writers.isLost(member)
    // A leaving node becomes the writer only for changes of its own.
    if (this.#writers.note(member) && this.isComplete && !this.#isLeaving)
      this.#election.by(this.#parts.clock.now() + PAUSE_MS_MIN)
    // That writer can no longer notice lost commits, and the snapshot of the next one has only its own rows.
    if (!isWriterLost || this.#writers.first === this.#parts.config.name) return
    this.#parts.rows.repeatAll()
    this.#planRows()
  }

  /** Begins or ends the log of this node. Returns it. */
  #elect(): StoreLog | undefined {
    const [log, loaded] = [this.#log, this.#loaded]
    this.#loaded = undefined
    if (!this.isComplete || this.#writers.first !== this.#parts.config.name) {
      this.#log = undefined
      if (log) this.#closedLogs = Promise.all([this.#closedLogs, log.close()]).then(() => {})
    } else this.#log ??= this.#newLog(loaded)
    return this.#log
  }

  #newLog(disk = new StoreDisk(this.#parts, this.#calls)): StoreLog {
    const log = new StoreLog(this.#parts, disk, this.#counts)
    disk.onFailure = () => this.#log === log && void this.#standIns.seek()
    return log
  }

  keep(records: readonly KeptRecord[]): void {
    for (const record of records) if (record.record === 'entry') this.#reach = record
    this.#log?.keep(records)
  }

  /** The next process may have only the new key. */
  keysChanged(keyring: readonly Uint8Array[]): void {
    if (this.#calls.addKeys(keyring)) this.#log?.rewrite()
  }

  /** Resolves with nothing once the database has what the member has sent and written, or with the failure. */
  async #answer(from: string, text: string) {
    const { rows } = this.#parts
    const { generation, version, isUrgent, sent } = fieldsOf(JSON.parse(text))
    const reach = { generation: numberOf(generation, 0), version: numberOf(version, 0) }
    const refusal = () => ({ isRefused: true, standIn: this.#writers.standIn })
    if (this.#elect() === undefined) return refusal()
    for (const row of listOf(sent, ROWS_MAX)) {
      const [table, written] = listOf(row, 2)
      rows.receive([textOf(table), written])
    }
    if (!(await this.#receives(from, reach))) return refusal()
    const log = this.#elect()
    if (log === undefined) return refusal()
    return await this.#write(log, isUrgent === true).then(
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

  async #write(log: StoreLog, isUrgent: boolean): Promise<void> {
    const { rows } = this.#parts
    const changes = rows.take()
    log.keep(changes.map(rows.recordOf))
    try {
      await log.written(isUrgent)
    } catch (error) {
      // Another member may be the writer when the database returns.
      rows.putBack(changes)
      throw error
    }
  }

  // ---- all members ------------------------------------------------------------------------

  votersChanged(voters: Voters): void {
    this.#otherSide.voters = voters
    if (this.#otherSide.isAsking) this.#posts.hurry()
  }

  get isOutvoted(): boolean {
    return this.#otherSide.goesOn
  }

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
    this.#parts.rows.fillUp(REPEATS_MAX)
    if (this.isComplete && this.#parts.rows.hasChanges) this.#flushes.plan()
  }

  /** Resolves when the database has the writes and rows that this node has now. */
  async #flush(isUrgent: boolean): Promise<void> {
    const [{ clock, rows }, reach] = [this.#parts, this.#reach]
    const endMs = clock.now() + FLUSH_MS
    for (let [left, tries] = [rows.changeCount, 0]; ;) {
      const [log, writer, sinceMs] = [this.#elect(), this.#writers.first, clock.now()]
      const problem = await (log
        ? this.#write(log, isUrgent)
        : this.#send(reach, isUrgent || left > ROWS_MAX))
      if (clock.now() - sinceMs >= SLOW_MS) this.#slowWriter = writer
      if (log !== undefined) break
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
    const { failure, isRefused, standIn } = await request(writer, REQUEST, payload, {
      timeoutMs: ASK_MS,
    }).then(
      ({ text }) => fieldsOf(JSON.parse(text)),
      () => fieldsOf({ isRefused: true, standIn: this.#writers.standIn }),
    )
    if (failure === undefined && isRefused === undefined) return undefined
    rows.putBack(changes)
    if (failure !== undefined)
      throw new HearsayError('HEARSAY_DISK_FAILED', textOf(failure, 10_000))
    if (this.#writers.first === writer)
      this.#writers.standIn = standIn ? textOf(standIn) : undefined
    return `${writer} writes to it for all members, and has not confirmed that; check its load, its network and its log`
  }

  async close(): Promise<HearsayError | undefined> {
    const { clock, hasPeers, rows } = this.#parts
    // When all leave together, a writer that cannot write finds no stand-in.
    const isUnstored = this.#hasGivenUp || (this.#isLeaving && this.#flushes.isBusy)
    const log = this.#log ?? (isUnstored && !hasPeers() ? this.#newLog() : undefined)
    this.isComplete = false
    this.#log = undefined
    rows.onChange = undefined
    for (const part of [this.#election, this.#flushes, this.#posts]) part.stop()
    this.#pauses.end(new HearsayError('HEARSAY_CLOSED', 'this node has ended'))
    log?.keep(rows.take().map(rows.recordOf))
    let failure = log && notStored(`the database has not answered; ${diskAdvice(STORE_FAILED)}`)
    const closed = [this.#closedLogs, log?.close().then((ended) => (failure = ended))]
    await waitAtMost(clock, { timeoutMs: CLOSE_MS }, Promise.all(closed))
    const loss = hasPeers() ? undefined : failure
    await this.#calls.close()
    return loss
  }

  counters() {
    return countersOf(this.#counts, this.#log?.isFailing === true)
  }

  report(): DiskReport {
    return { place: 'store', ...(this.#log?.isFailing && { failure: STORE_FAILED }) }
  }
}

function notStored(why: string): HearsayError {
  return new HearsayError('HEARSAY_DISK_FAILED', `state.store may lack the last changes: ${why}`)
}
