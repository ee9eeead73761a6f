// Decides when and how records are written to the state file. It collects them into groups, and gives
// the host one job at a time: append to the file, or replace it. The file is replaced when it has
// grown too much, when a write has failed, since its end may be damaged, and for each new generation,
// which must be in the head.
//
// A record waits, is part of the running job, and is then written. Invariant: nothing is appended
// after a failure until the file is replaced. Recovery stops at the first damaged record, and would
// lose all writes behind it.

import { assert } from '../base/assert.ts'
import { backOffMs } from '../base/back-off.ts'
import { ByteWriter } from '../base/bytes.ts'
import { type KeptRecord, type RowRecord, writeRecord } from './records.ts'

/**
 * How safely state is stored. `none`: only generations and limits for stamps are stored. `async`: everything is stored,
 * but writes do not wait for the disk. `fsync`: a write succeeds once it is on disk.
 */
export type Durability = 'none' | 'async' | 'fsync'

/** One write to a state file. */
export type DiskJob =
  /** Append to the file; with `sync`, also flush it to the disk, and check that it is still in its place. */
  | { readonly kind: 'append'; readonly bytes: Uint8Array; readonly sync: boolean }
  /** Replace the whole file atomically, and flush it to the disk. */
  | { readonly kind: 'replace'; readonly bytes: Uint8Array }

export interface WriteQueueOptions {
  readonly durability: Durability
  readonly book: Book
  /** The size of the file; undefined if the first job must make it. */
  readonly fileBytes: number | undefined
  /** The pause after a failure. By default it doubles with each retry. */
  readonly retryMs?: ((retries: number) => number) | undefined
}

/** The present contents of the file. */
export interface Book {
  apply?(record: KeptRecord | RowRecord): void
  file(wallMs: number): Uint8Array
}

/** Records that no caller waits for, such as the copies of other members' writes, are collected for this time. */
export const GROUP_MS = 250
const GROUP_BYTES = 65_536
/** With `async`, a power failure costs at most this much. */
const SYNC_EVERY_MS = 1000
const LOG_BYTES_MIN = 4 * 1_048_576

/** Turns changes of state into writes to the file, and decides when to rewrite it. */
export class WriteQueue {
  readonly #durability: Durability
  readonly #contents: Book
  readonly #retryMs: (retries: number) => number
  #waiting = new ByteWriter()
  #dueMs = Number.POSITIVE_INFINITY
  #mustSync = false
  #mustReplace: boolean
  #given = 0
  #safe = 0
  #inFlight: { readonly job: DiskJob; readonly upTo: number } | undefined
  /** The size of the file when it was last replaced, and the bytes appended since. */
  #headBytes: number
  #logBytes = 0
  #syncDueMs = Number.POSITIVE_INFINITY
  #retries = 0
  #isFailing = false

  constructor(options: WriteQueueOptions) {
    const { durability, book: contents, fileBytes } = options
    this.#retryMs = options.retryMs ?? backOffMs
    this.#durability = durability
    this.#contents = contents
    this.#headBytes = fileBytes ?? 0
    this.#mustReplace = fileBytes === undefined
  }

  /** The number of records given so far. */
  get given(): number {
    return this.#given
  }

  /** The number of records that are as safe as the durability promises. */
  get safe(): number {
    return this.#durability === 'fsync' ? this.#safe : this.#given
  }

  /** The number of records that outlast this process, or are never stored. */
  get written(): number {
    return this.#durability === 'none' ? this.#given : this.#safe
  }

  /** Whether the next job replaces the file. */
  get replacesNext(): boolean {
    return this.#isFailing || this.#hasGrown || this.#mustReplace
  }

  /** Whether the last job failed. */
  get isFailing(): boolean {
    return this.#isFailing
  }

  /** When the next job is due; Infinity if there is none, or while one is running. */
  get deadline(): number {
    if (this.#inFlight !== undefined) return Number.POSITIVE_INFINITY
    return this.#isFailing ? this.#dueMs : Math.min(this.#dueMs, this.#syncDueMs)
  }

  /** Adds records to be stored. */
  give(records: readonly (KeptRecord | RowRecord)[], nowMs: number): void {
    for (const record of records) {
      // Other members may know this generation and these stamps, so no later run may use them
      // again.
      const isUrgent = record.record === 'life' || record.record === 'clock'
      this.#given++
      if (!isUrgent && this.#durability === 'none') continue
      this.#contents.apply?.(record)
      this.#write(record, nowMs + (isUrgent ? 0 : GROUP_MS))
      this.#mustSync ||= isUrgent
      this.#mustReplace ||= record.record === 'life'
    }
  }

  /** Makes the waiting records due at once, since a caller waits for them. A retry keeps its pause. */
  hurry(): void {
    if (!this.#isFailing && this.#dueMs < Number.POSITIVE_INFINITY)
      this.#dueMs = Number.NEGATIVE_INFINITY
  }

  /** Asks for a new file. It counts as one record, so that a caller can wait for it. */
  replace(nowMs: number): void {
    this.#given++
    this.#mustReplace = true
    if (!this.#isFailing) this.#dueMs = Math.min(this.#dueMs, nowMs + GROUP_MS)
  }

  #write(record: KeptRecord | RowRecord, dueMs: number): void {
    // After a failure the whole file is written, and it has this record already.
    if (this.#isFailing && this.#inFlight === undefined) return
    if (!this.#mustReplace) writeRecord(this.#waiting, record)
    // Records must not pile up behind a slow disk. A new file has them all.
    this.#mustReplace ||= this.#waiting.length > this.#logBytesMax
    const isFull = this.#waiting.length >= GROUP_BYTES
    this.#dueMs = Math.min(this.#dueMs, isFull ? Number.NEGATIVE_INFINITY : dueMs)
  }

  /** The next job, if one is due. The host reports its end with `ended`. */
  take(nowMs: number, wallMs: number): DiskJob | undefined {
    if (nowMs < this.deadline) return undefined
    const job: DiskJob = this.replacesNext
      ? { kind: 'replace', bytes: this.#contents.file(wallMs) }
      : this.#appending(nowMs)
    this.#waiting = new ByteWriter()
    this.#mustSync = false
    this.#mustReplace = false
    this.#dueMs = Number.POSITIVE_INFINITY
    if (job.kind === 'replace' || job.sync) this.#syncDueMs = Number.POSITIVE_INFINITY
    else this.#syncDueMs = Math.min(this.#syncDueMs, nowMs + SYNC_EVERY_MS)
    this.#inFlight = { job, upTo: this.#given }
    return job
  }

  get #hasGrown(): boolean {
    return this.#logBytes + this.#waiting.length > this.#logBytesMax
  }

  get #logBytesMax(): number {
    return Math.max(LOG_BYTES_MIN, 2 * this.#headBytes)
  }

  #appending(nowMs: number): DiskJob {
    const isLate = nowMs >= this.#syncDueMs
    const sync = this.#durability === 'fsync' || this.#mustSync || isLate
    return { kind: 'append', bytes: this.#waiting.view(), sync }
  }

  /** Reports the end of the job that was taken. One may also fail before that. */
  ended(how: 'done' | 'failed', nowMs: number): void {
    if (how === 'failed') return this.#fail(nowMs)
    assert(this.#inFlight !== undefined, 'a job that ends was taken')
    const { job, upTo } = this.#inFlight
    this.#inFlight = undefined
    if (job.kind === 'append') this.#logBytes += job.bytes.length
    else this.#restart(job.bytes.length)
    this.#safe = upTo
  }

  #restart(fileBytes: number): void {
    this.#headBytes = fileBytes
    this.#logBytes = 0
    this.#retries = 0
    this.#isFailing = false
  }

  #fail(nowMs: number): void {
    this.#inFlight = undefined
    this.#isFailing = true
    this.#waiting = new ByteWriter()
    this.#syncDueMs = Number.POSITIVE_INFINITY
    this.#dueMs = nowMs + this.#retryMs(this.#retries++)
  }
}
