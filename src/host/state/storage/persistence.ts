// Writes one state file: collects records into jobs, tells when a new generation is on disk, and lets callers wait
// for the disk. If it fails or hangs, they get an error; the node continues, logs the problem and tries again.
// `core/disk/write-queue.ts` decides when to write.
//
// One job runs at a time, and ends as done or failed. Invariant: the core may use a new generation
// only after its record is on disk. After a crash in between, the next run could use the same
// generation and its versions again.

import {
  HearsayError,
  type KeptRecord,
  type Millis,
  type RowRecord,
  WriteQueue,
  type WriteQueueOptions,
} from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline, NEVER } from '../../base/deadline.ts'
import { codeOf, messageOf } from '../../base/thrown.ts'
import { type Disk, diskAdvice, HANGING } from './disk.ts'

export type DiskCounts = Record<'jobs' | 'replaced' | 'bytes' | 'failures', number>

export interface PersistenceParts extends WriteQueueOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly disk: Disk
  /** For messages. */
  readonly path: string
  readonly counts: DiskCounts
  /** No job runs before `release`. */
  readonly isHeld?: boolean
  readonly onLife?: (generation: number) => void
}

/** A job that takes longer counts as a failure until it ends. */
const HANGING_MS = 30_000
const SETTLED = Promise.resolve()

/** The callers that wait for one job. */
interface Waiters {
  isUrgent: boolean
  readonly promise: Promise<void>
  readonly settle: (error?: HearsayError) => void
}

export class Persistence {
  /** The code of the failure that lasts. */
  failureCode: string | undefined
  readonly #parts: PersistenceParts
  readonly #queue: WriteQueue
  /** For the next job, and for one that hangs. It is never postponed, so jobs in a row share one timer. */
  readonly #alarm: Deadline
  /** Ends the wait of `close`. */
  readonly #givenUp = Promise.withResolvers<void>()
  #hangsAtMs = NEVER
  #isHeld: boolean
  #ofNextJob: Waiters | undefined
  #ofRunningJob: Waiters | undefined
  /** The number of records that the running job completes. */
  #runningUpTo = 0
  #lives: { readonly upTo: number; readonly generation: number }[] = []
  #running: Promise<void> | undefined
  #failure: HearsayError | undefined
  #isClosed = false

  constructor(parts: PersistenceParts) {
    this.#parts = parts
    this.#isHeld = parts.isHeld ?? false
    this.#queue = new WriteQueue(parts)
    this.#alarm = new Deadline(parts.clock, () => this.#ring())
  }

  /** Takes records, in order. */
  keep(records: readonly (KeptRecord | RowRecord)[]): void {
    this.#queue.give(records, this.#parts.clock.now())
    for (const record of records) {
      if (record.record !== 'life') continue
      this.#lives.push({ upTo: this.#queue.given, generation: record.generation })
    }
    this.#rearm()
  }

  /** Lets jobs run, and makes the next one write a new file. */
  replace(): void {
    this.#isHeld = false
    this.#queue.replace(this.#parts.clock.now())
    this.#rearm()
  }

  /** Resolves once all records taken so far are written; rejects with `HEARSAY_DISK_FAILED`. Undefined if they are. */
  written(isUrgent = true): Promise<void> | undefined {
    const { given, written } = this.#queue
    if (written >= given) return undefined
    if (this.#failure !== undefined) return Promise.reject(this.#failure)
    if (given <= this.#runningUpTo) {
      this.#ofRunningJob ??= waiters()
      return this.#ofRunningJob.promise
    }
    this.#ofNextJob ??= waiters()
    // The calls of one burst share the job.
    if (isUrgent && !this.#ofNextJob.isUrgent) void SETTLED.then(() => this.#hurry())
    this.#ofNextJob.isUrgent ||= isUrgent
    return this.#ofNextJob.promise
  }

  /** Writes the remaining records, then releases the disk. Resolves with the failure if they are lost, or the disk hangs. */
  async close(): Promise<HearsayError | undefined> {
    if (this.#isClosed) return undefined
    this.#isClosed = true
    if (this.failureCode === HANGING && this.#running !== undefined) this.#givenUp.resolve()
    await Promise.race([this.#finish(), this.#givenUp.promise]).finally(() => this.#alarm.stop())
    return this.#failure
  }

  async #finish(): Promise<void> {
    await this.#running
    const mayRetry = !this.#queue.isFailing
    await this.#runRest()
    // The last append may find its file deleted. A new one then gets all records.
    if (mayRetry && this.#queue.isFailing) await this.#runRest()
    this.#watch()
    await this.#parts.disk.close()
  }

  #runRest(): Promise<void> | undefined {
    if (this.#queue.deadline < NEVER) this.#runDue(NEVER)
    return this.#running
  }

  #hurry(): void {
    if (this.#ofNextJob?.isUrgent !== true || this.#isClosed) return
    this.#queue.hurry()
    this.#runDue(this.#parts.clock.now())
  }

  #rearm(): void {
    const isIdle = this.#running === undefined && !this.#isHeld && !this.#isClosed
    this.#alarm.by(isIdle ? this.#queue.deadline : this.#hangsAtMs)
  }

  #ring(): void {
    const nowMs = this.#parts.clock.now()
    if (nowMs >= this.#hangsAtMs) {
      this.#hangsAtMs = NEVER
      const cause = new Error(`the disk has not answered for ${HANGING_MS / 1000} s`)
      this.#reportFailure(cause, HANGING)
      if (this.#isClosed) this.#givenUp.resolve()
    }
    if (!this.#isClosed) this.#runDue(nowMs)
    this.#rearm()
  }

  #watch(): void {
    this.#hangsAtMs = this.#parts.clock.now() + HANGING_MS
    this.#alarm.by(this.#hangsAtMs)
  }

  #runDue(now: Millis): void {
    if (this.#running !== undefined || this.#isHeld || now < this.#queue.deadline) return
    this.#watch()
    this.#running = this.#runJob(now).then(() => {
      this.#running = undefined
      this.#hangsAtMs = NEVER
      this.#hurry()
      this.#rearm()
    })
  }

  async #runJob(now: Millis): Promise<void> {
    const { clock, counts, disk } = this.#parts
    try {
      if (this.#queue.replacesNext && disk.prepare) await disk.prepare()
      const job = this.#queue.take(now, clock.now() + clock.wallOffset())
      if (job === undefined) return
      this.#runningUpTo = this.#queue.given
      this.#ofRunningJob = this.#ofNextJob
      this.#ofNextJob = undefined
      await disk.run(job)
      counts.jobs++
      counts.bytes += job.bytes.length
      if (job.kind === 'replace') counts.replaced++
      this.#done()
    } catch (error) {
      this.#queue.ended('failed', clock.now())
      this.#reportFailure(error, codeOf(error) || 'error')
    }
  }

  #done(): void {
    const { clock, logger, onLife, path } = this.#parts
    if (this.#failure !== undefined) logger.info({ path }, 'our state is kept on disk again')
    this.#failure = undefined
    this.failureCode = undefined
    this.#queue.ended('done', clock.now())
    this.#ofRunningJob?.settle()
    this.#ofRunningJob = undefined
    const stored = this.#lives.filter(({ upTo }) => upTo <= this.#runningUpTo)
    this.#lives = this.#lives.slice(stored.length)
    for (const { generation } of stored) onLife?.(generation)
  }

  /** Logs a failure, and rejects the calls that wait for the disk until a job succeeds. */
  #reportFailure(cause: unknown, code: string): void {
    const { counts, logger, path } = this.#parts
    const reason = messageOf(cause)
    const text = `${path} cannot be written: ${reason}; what was set is shared, but a restart forgets it; ${diskAdvice(code)}`
    const isRepeat = this.#failure?.message === text
    counts.failures++
    this.failureCode = code
    this.#failure = new HearsayError('HEARSAY_DISK_FAILED', text, { cause })
    if (!isRepeat) logger.error({ path, reason }, text)
    for (const waiting of [this.#ofRunningJob, this.#ofNextJob]) waiting?.settle(this.#failure)
    this.#ofRunningJob = undefined
    this.#ofNextJob = undefined
  }
}

function waiters(): Waiters {
  let settle: Waiters['settle'] = () => {}
  const promise = new Promise<void>((resolve, reject) => {
    settle = (error) => (error ? reject(error) : resolve())
  })
  return { isUrgent: false, promise, settle }
}
