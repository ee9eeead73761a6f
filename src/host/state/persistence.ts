// Keeps a node's state on its disk: writes the core's records in groups, tells the core when a
// new generation is on disk, and lets writes wait until they are as durable as promised. If the
// disk fails or hangs, waiting writes reject with an error code; the node continues, logs the problem and
// tries again. `core/disk/write-queue.ts` decides when to write.
//
// One job runs at a time, and ends as done or failed. Invariant: the core may use a new generation
// only after its record is on disk. After a crash in between, the next run could use the same
// generation and its versions again.

import {
  type Command,
  type DiskJob,
  HearsayError,
  type KeptRecord,
  type Millis,
  WriteQueue,
} from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { Alarm, Clock } from '../base/clock.ts'
import { codeOf, messageOf } from '../base/thrown.ts'
import type { DiskReport } from '../reports/activity/sources.ts'
import { diskAdvice, HANGING, type OpenedDisk } from './disk.ts'

export interface Persistence {
  /** Gives the core the state of its earlier runs. Called before its start. */
  begin(): void
  /** Takes records of the core, in order. */
  keep(records: readonly KeptRecord[]): void
  /**
   * Resolves once all records taken so far are as durable as promised; rejects with
   * `HEARSAY_DISK_FAILED` if that is impossible.
   */
  settled(): Promise<void>
  /** Writes the remaining records, then releases the disk. */
  close(): Promise<void>
  counters(): Readonly<Record<string, number>>
  /** Undefined without a disk. */
  report(): DiskReport | undefined
}

interface PersistenceParts {
  readonly clock: Clock
  readonly logger: Logger
  /** Gives the core a command without waiting for the outcome. */
  readonly tell: (command: Command) => void
}

/** Without a disk, the result does nothing. */
export function persistenceOf(
  parts: PersistenceParts & { readonly opened: OpenedDisk | undefined },
): Persistence {
  const { opened } = parts
  return opened === undefined ? NO_PERSISTENCE : new DiskPersistence({ ...parts, opened })
}

const SETTLED = Promise.resolve()
const NO_PERSISTENCE: Persistence = {
  begin: () => {},
  keep: () => {},
  settled: () => SETTLED,
  close: () => SETTLED,
  counters: () => ({}),
  report: () => undefined,
}

/** A job that takes longer counts as a failure until it ends. */
const HANGING_MS = 30_000

interface Waiter {
  readonly upTo: number
  readonly resolve: () => void
  readonly reject: (error: HearsayError) => void
}

class DiskPersistence implements Persistence {
  readonly #parts: PersistenceParts & { readonly opened: OpenedDisk }
  readonly #queue: WriteQueue
  readonly #alarm: Alarm
  readonly #hangingAlarm: Alarm
  #alarmAtMs = Number.POSITIVE_INFINITY
  #waiters: Waiter[] = []
  #lives: { readonly upTo: number; readonly generation: number }[] = []
  #running: Promise<void> | undefined
  #failure: HearsayError | undefined
  #failureCode = ''
  #isClosed = false
  readonly #counts = { jobs: 0, replaced: 0, bytes: 0, failures: 0 }

  constructor(parts: PersistenceParts & { readonly opened: OpenedDisk }) {
    this.#parts = parts
    this.#queue = new WriteQueue(parts.opened)
    this.#alarm = parts.clock.alarm(() => {
      this.#alarmAtMs = Number.POSITIVE_INFINITY
      this.#runDue(this.#parts.clock.now())
    })
    this.#hangingAlarm = parts.clock.alarm(() => {
      const cause = new Error(`the disk has not answered for ${HANGING_MS / 1000} s`)
      this.#reportFailure(cause, HANGING)
    })
  }

  begin(): void {
    const { opened, tell } = this.#parts
    tell({ kind: 'restore', kept: opened.kept })
  }

  keep(records: readonly KeptRecord[]): void {
    this.#queue.give(records, this.#parts.clock.now())
    for (const record of records) {
      if (record.record !== 'life') continue
      this.#lives.push({ upTo: this.#queue.given, generation: record.generation })
    }
    this.#rearm()
  }

  readonly settled = (): Promise<void> => {
    const upTo = this.#queue.given
    if (this.#queue.safe >= upTo) return Promise.resolve()
    if (this.#failure !== undefined) return Promise.reject(this.#failure)
    return new Promise((resolve, reject) => void this.#waiters.push({ upTo, resolve, reject }))
  }

  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#alarm.clear()
    await this.#running
    this.#runDue(Number.POSITIVE_INFINITY)
    await this.#running
    await this.#parts.opened.disk.close()
  }

  counters(): Readonly<Record<string, number>> {
    return {
      disk_writes_total: this.#counts.jobs,
      disk_bytes_written_total: this.#counts.bytes,
      disk_rewrites_total: this.#counts.replaced,
      disk_failures_total: this.#counts.failures,
      disk_failing: this.#failure === undefined ? 0 : 1,
    }
  }

  report(): DiskReport {
    const { damage } = this.#parts.opened
    return { ...(this.#failure && { failure: this.#failureCode }), ...(damage && { damage }) }
  }

  #rearm(): void {
    const { deadline } = this.#queue
    if (this.#isClosed || deadline === this.#alarmAtMs) return
    this.#alarmAtMs = deadline
    if (deadline === Number.POSITIVE_INFINITY) this.#alarm.clear()
    else this.#alarm.set(deadline)
  }

  #runDue(now: Millis): void {
    const { clock, opened } = this.#parts
    const { given } = this.#queue
    const job = this.#queue.take(now, clock.now() + clock.wallOffset())
    if (job === undefined) return this.#rearm()
    this.#hangingAlarm.set(clock.now() + HANGING_MS)
    const ended = opened.disk.run(job).then(
      () => this.#done(job, given),
      (error: unknown) => this.#failed(error),
    )
    this.#running = ended.then(() => {
      this.#running = undefined
      this.#hangingAlarm.clear()
      this.#rearm()
    })
  }

  /** Handles a completed job: all records up to `upTo` are on the disk. */
  #done(job: DiskJob, upTo: number): void {
    const wasFailing = this.#failure !== undefined
    this.#failure = undefined
    this.#queue.ended('done', this.#parts.clock.now())
    this.#counts.jobs++
    this.#counts.bytes += job.bytes.length
    if (job.kind === 'replace') this.#counts.replaced++
    if (wasFailing) this.#parts.logger.info({ path: this.#path }, 'our state is kept on disk again')
    const { safe } = this.#queue
    const settled = this.#waiters.filter((waiter) => waiter.upTo <= safe)
    this.#waiters = this.#waiters.filter((waiter) => waiter.upTo > safe)
    for (const { resolve } of settled) resolve()
    this.#tellLives(upTo)
  }

  #failed(cause: unknown): void {
    this.#queue.ended('failed', this.#parts.clock.now())
    this.#reportFailure(cause, codeOf(cause) || 'error')
  }

  /** Logs a failure, and rejects the writes that wait for the disk until a job succeeds. */
  #reportFailure(cause: unknown, code: string): void {
    this.#failureCode = code
    this.#counts.failures++
    const reason = messageOf(cause)
    const text = `${this.#path} cannot be written: ${reason}; what was set is shared, but a restart forgets it; ${diskAdvice(code)}`
    this.#failure = new HearsayError('HEARSAY_DISK_FAILED', text, { cause })
    this.#parts.logger.error({ path: this.#path, reason }, text)
    const waiters = this.#waiters
    this.#waiters = []
    for (const { reject } of waiters) reject(this.#failure)
  }

  /**
   * Tells the core which new generations are on disk. It must not use one before, so that none is
   * used twice.
   */
  #tellLives(upTo: number): void {
    const told = this.#lives.filter((life) => life.upTo <= upTo)
    this.#lives = this.#lives.filter((life) => life.upTo > upTo)
    for (const { generation } of told) this.#parts.tell({ kind: 'life', generation })
  }

  get #path(): string {
    return this.#parts.opened.path
  }
}
