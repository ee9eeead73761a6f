// Keeps a node's state in a data folder: takes over what earlier processes have left there, and stores each change.
//
// Invariant: while a file is damaged, nothing is written. The start goes on only if this node has received each write that
// the file still shows. Otherwise it fails, and an operator decides. Nor is anything written while an old copy is held back
// (old-copy.ts): the next process would take the new file for its successor.

import { type Book, holdsAll, type KeptRecord } from '../../../core/index.ts'
import type { DiskDamage, DiskReport } from '../../reports/activity/sources.ts'
import { damageText, type OpenedDisk } from './disk.ts'
import { Flushes } from './flushes.ts'
import { OLD_MS, OldCopy, type OldCopyParts } from './old-copy.ts'
import { Persistence } from './persistence.ts'
import {
  absorb,
  countersOf,
  noCounts,
  type Storage,
  type StorageParts,
  sharedBook,
} from './storage.ts'

export class FolderStorage implements Storage {
  isComplete: boolean
  readonly isKeeping: boolean
  readonly keepsOwnKeys: boolean
  readonly #parts: StorageParts
  readonly #opened: OpenedDisk
  readonly #persistence: Persistence
  readonly #flushes: Flushes
  readonly #counts = noCounts()
  readonly #oldCopy: OldCopy | undefined
  #damage: DiskDamage | undefined
  readonly #hasFoundValues: boolean

  constructor(parts: OldCopyParts, opened: OpenedDisk) {
    const { clock, commands, logger, rows } = parts
    const { damaged = [], disk, durability, fileBytes, path } = opened
    this.#parts = parts
    this.#opened = opened
    this.#hasFoundValues = opened.found?.some(({ copies }) => copies.length > 0) === true
    this.#oldCopy = takeOldCopy(parts, opened)
    this.isComplete = damaged.length === 0 && this.#oldCopy === undefined
    this.keepsOwnKeys = opened.book !== undefined
    this.isKeeping = durability !== 'none'
    this.#persistence = new Persistence({
      ...{ clock, disk, durability, fileBytes, logger, path },
      book: bookOf(parts, opened),
      counts: this.#counts,
      isHeld: !this.isComplete,
      onLife: (generation) => commands.tell({ kind: 'life', generation }),
    })
    this.#flushes = new Flushes(clock, () => this.#write())
    if (!this.isKeeping) return
    rows.onChange = () => clock.soon(() => this.#keepRows())
    rows.onFlush = () => this.#flushes.prompt()
  }

  get mayBringValues(): boolean {
    return this.#oldCopy?.isDue === true
  }

  get storedMs(): number | undefined {
    return this.#oldCopy?.latestMs ?? this.#opened.latest?.currentMs
  }

  memberSeen(): void {
    this.#oldCopy?.memberSeen()
  }

  begin(): void {
    this.#parts.commands.tell({ kind: 'restore', kept: this.#opened.kept })
  }

  started(): void {
    const { book, found = [] } = this.#opened
    for (const file of found) void absorb(this.#parts, file)
    if (book === undefined && found.length > 0 && this.isComplete) this.#persistence.replace()
    found.length = 0
  }

  complete(): Promise<void> | undefined {
    return this.#oldCopy?.settle()?.then(() => this.#complete()) ?? this.#complete()
  }

  #complete(): Promise<void> | undefined {
    const { hasPeers, logger, machine, rows } = this.#parts
    const { damaged = [], path } = this.#opened
    const held = damaged.length > 0 ? machine.state.copies() : []
    const lacking = damaged.find(
      ({ copies }) => !(hasPeers() || this.#hasFoundValues) || !holdsAll(held, copies),
    )
    if (lacking !== undefined) return Promise.reject(lacking.error)
    for (const { fileBytes, lostBytes, onMerged } of damaged.splice(0)) {
      this.#damage = { fileBytes, lostBytes }
      const text = `a state file is damaged: ${damageText(this.#damage)}; this node has received its shared values from other members, and replaces it; check the disk`
      logger.warn({ path }, text)
      onMerged?.()
    }
    if (!this.isComplete) this.#persistence.replace()
    this.isComplete = true
    if (!hasPeers()) rows.resumeAfterFullStop()
    return undefined
  }

  keep(records: readonly KeptRecord[]): void {
    this.#persistence.keep(records)
  }

  settled(): Promise<void> | undefined {
    if (this.#opened.durability !== 'fsync' && this.#parts.hasPeers()) return undefined
    return this.#write()
  }

  confirmed(isUrgent: boolean): Promise<unknown> | undefined {
    return this.isKeeping ? this.#flushes.prompt(isUrgent) : undefined
  }

  #write(): Promise<void> | undefined {
    this.#keepRows()
    return this.#persistence.written()
  }

  keysChanged(keyring: readonly Uint8Array[]): void {
    this.#opened.disk.keysChanged?.(keyring)
  }

  async close() {
    this.#oldCopy?.close()
    this.#keepRows()
    this.#parts.rows.onChange = undefined
    this.#parts.rows.onFlush = undefined
    this.#flushes.stop()
    const failure = await this.#persistence.close()
    return this.#parts.hasPeers() ? undefined : failure
  }

  counters() {
    return countersOf(this.#counts, this.#persistence.failureCode !== undefined)
  }

  report(): DiskReport {
    const [{ failureCode: failure }, damage] = [this.#persistence, this.#damage]
    const faults = { ...(failure && { failure }), ...(damage && { damage }) }
    if (this.isKeeping && !this.#opened.isTransient) return faults
    const hasValues = this.isKeeping && this.#parts.machine.state.hasLastingValue()
    return { ...faults, place: this.isKeeping ? 'container' : 'nowhere', hasValues }
  }

  #keepRows(): void {
    const { rows } = this.#parts
    if (rows.hasChanges) this.#persistence.keep(rows.take().map(rows.recordOf))
  }
}

/** A default folder has its shared values in the first file. The rows in the others end by themselves. */
function takeOldCopy(parts: OldCopyParts, { found, latest }: OpenedDisk): OldCopy | undefined {
  const { clock } = parts
  if (latest === undefined || latest.currentMs > clock.now() + clock.wallOffset() - OLD_MS) return
  const file = found?.shift()
  return file && new OldCopy(parts, latest, file)
}

function bookOf(parts: StorageParts, { book, durability }: OpenedDisk): Book {
  if (book === undefined) return sharedBook(parts)
  return {
    apply: (record) => book.apply(record),
    file: (wallMs) => book.file(wallMs, durability === 'none' ? [] : parts.rows.all()),
  }
}
