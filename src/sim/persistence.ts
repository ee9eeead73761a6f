// Keeps a member's state on its virtual disk: reads the file at the start, writes records in
// groups, and reports when they are as durable as configured. It also tells the core when a new
// generation is on disk. The production counterpart is `host/state/storage/persistence.ts`.

import {
  type Command,
  type DiskOwner,
  type Durability,
  FileContents,
  type Kept,
  type KeptRecord,
  type Millis,
  recover,
  WriteQueue,
} from '../core/index.ts'
import type { VirtualDisk } from './disk.ts'
import type { Agenda } from './network/agenda.ts'

export interface PersistenceParts {
  readonly agenda: Agenda
  readonly disk: VirtualDisk
  readonly owner: DiskOwner
  readonly durability: Durability
  /** Unix time by the clock of this process. */
  readonly wallMs: () => Millis
  readonly tell: (command: Command) => void
  readonly isRunning: () => boolean
}

interface Waiter {
  readonly upTo: number
  readonly then: () => void
}

export class Persistence {
  /** The state read from the file, for the start of the core. */
  readonly kept: Kept
  /** Bytes at the end of the file that could not be read. */
  readonly lostBytes: number
  readonly #parts: PersistenceParts
  readonly #queue: WriteQueue
  #waiters: Waiter[] = []
  #lives: { readonly upTo: number; readonly generation: number }[] = []
  #alarmMs = Number.POSITIVE_INFINITY

  constructor(parts: PersistenceParts) {
    const { disk, owner, durability, wallMs } = parts
    this.#parts = parts
    const found = disk.bytes.length === 0 ? undefined : recover(disk.bytes, owner)
    if (found !== undefined && found.kind !== 'sound') {
      throw new Error(`the file of ${owner.name} is ${found.kind}, though no crash garbles a head`)
    }
    const contents = found?.book ?? new FileContents(owner, { generation: 0, ceilingMs: 0 })
    this.lostBytes = found?.lostBytes ?? 0
    this.kept = contents.beginRun(wallMs())
    const file = contents.file(wallMs())
    disk.replaceNow(file)
    this.#queue = new WriteQueue({ durability, book: contents, fileBytes: file.length })
  }

  /** Accepts records from the core and writes them later. */
  keep(records: readonly KeptRecord[]): void {
    this.#queue.give(records, this.#parts.agenda.nowMs)
    for (const record of records) {
      if (record.record !== 'life') continue
      this.#lives.push({ upTo: this.#queue.given, generation: record.generation })
    }
    this.#rearm()
  }

  /** Calls `then` once all accepted records are as durable as configured; never if writes fail. */
  whenSettled(then: () => void): void {
    const upTo = this.#queue.given
    if (this.#queue.safe >= upTo) return then()
    if (!this.#queue.isFailing) this.#waiters.push({ upTo, then })
    this.#queue.hurry()
    this.#rearm()
  }

  #rearm(): void {
    const { agenda } = this.#parts
    const atMs = Math.max(agenda.nowMs, this.#queue.deadline)
    if (atMs === this.#alarmMs || atMs === Number.POSITIVE_INFINITY) return
    this.#alarmMs = atMs
    agenda.at(atMs, () => {
      if (this.#alarmMs !== atMs) return
      this.#alarmMs = Number.POSITIVE_INFINITY
      this.#run()
    })
  }

  #run(): void {
    const { agenda, disk, isRunning, wallMs } = this.#parts
    if (!isRunning()) return
    const { given } = this.#queue
    const job = this.#queue.take(agenda.nowMs, wallMs())
    if (job === undefined) return this.#rearm()
    disk.run(job, (how) => {
      if (!isRunning()) return
      this.#queue.ended(how, agenda.nowMs)
      if (how === 'failed') this.#waiters = []
      this.#tellSettled()
      if (how === 'done') this.#tellLives(given)
      this.#rearm()
    })
  }

  #tellSettled(): void {
    const { safe } = this.#queue
    const settled = this.#waiters.filter(({ upTo }) => upTo <= safe)
    this.#waiters = this.#waiters.filter(({ upTo }) => upTo > safe)
    for (const { then } of settled) then()
  }

  #tellLives(upTo: number): void {
    const told = this.#lives.filter((life) => life.upTo <= upTo)
    this.#lives = this.#lives.filter((life) => life.upTo > upTo)
    for (const { generation } of told) this.#parts.tell({ kind: 'life', generation })
  }
}
