// The folder that the option `dataDir` gives a node. Creates it, locks it for this process, reads
// what earlier generations have left, and stores the next generation before other members can
// receive its data. A file that cannot be the node's own is refused and left unchanged. So is a damaged
// one, unless other members have its values (`host/state/storage/folder-storage.ts`).

import { constants, existsSync } from 'node:fs'
import { access, realpath, rm, statfs } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import {
  type DiskOwner,
  type Durability,
  FileContents,
  HearsayError,
  type Kept,
  recover,
} from '../core/index.ts'
import { messageOf } from '../host/base/thrown.ts'
import type { Disk, Logger, OpenedDisk } from '../host/index.ts'
import type { DiskDamage } from '../host/reports/activity/sources.ts'
import { endsWithContainer } from './container.ts'
import { DiskFile, syncAbove, syncFolder, writeWhole } from './disk-file.ts'
import { isFolderTaken, lockFolder, type Unlock } from './folder-lock.ts'
import { makeFolders, nearestFolder } from './folders.ts'
import {
  damagedFile,
  damageOf,
  dataError,
  ownerText,
  type ReadState,
  readState,
  readWhole,
  refusalText,
  STATE_FILE,
} from './state-file.ts'
import { CAN_FSYNC } from './sync-mode.ts'

export interface DataFolderOptions {
  readonly folder: string
  readonly owner: DiskOwner
  readonly durability: Durability
  /** Unix milliseconds. */
  readonly wallMs: number
  readonly logger?: Logger | undefined
}

type OwnDisk = OpenedDisk & { readonly book: FileContents; readonly kept: Kept }

/** The result of a check of a state file. */
export interface StateFile extends DiskDamage {
  readonly path: string
  readonly owner: DiskOwner
  /** The number of shared values that can be read. */
  readonly values: number
  /** False if the lost bytes are only a torn end. */
  readonly isDamaged: boolean
  /** It is a copy of a file in use, so a cut would look like an earlier state. Files before format 3 cannot show that. */
  readonly mayBeCut: boolean
}

/** The log of a state file grows to at least this size before it is compacted. */
const LOG_BYTES_MIN = 4 * 1_048_576

/**
 * Opens a folder and begins a generation in it. Rejects with `HEARSAY_DATA_DIR`, whose reason is
 * `in-use`, `foreign`, `newer`, `damaged` or `unusable`.
 */
export async function openDataFolder(options: DataFolderOptions): Promise<OwnDisk> {
  const folder = await makeFolder(options.folder)
  const unlock = await lock(folder, options.logger)
  try {
    return await beginRun(join(folder, STATE_FILE), unlock, options)
  } catch (error) {
    await unlock()
    throw error instanceof HearsayError ? error : unusable(folder, error)
  }
}

/**
 * Rejects as the start of a single member would now, as far as that is possible without any change. Resolves
 * with the summary of the state file, if there is one.
 */
export async function checkDataFolder({
  folder,
  owner,
}: Pick<DataFolderOptions, 'folder' | 'owner'>): Promise<StateFile | undefined> {
  try {
    await access(nearestFolder(folder), constants.W_OK | constants.X_OK)
    if (!existsSync(folder)) return undefined
    const real = await realpath(folder)
    if (await isFolderTaken(real)) throw inUse(real)
    const found = await readState(join(real, STATE_FILE), owner)
    if (found?.isDamaged) throw damagedFile(found).error
    return found && summaryOf(found)
  } catch (error) {
    throw error instanceof HearsayError ? error : unusable(folder, error)
  }
}

/** Reads a copy of a state file; rejects if a start would. An undefined name or label fits any. */
export async function summarizeBackup(
  path: string,
  wanted: Readonly<Record<keyof DiskOwner, string | undefined>>,
): Promise<StateFile> {
  const bytes = await realpath(path)
    .then(readWhole)
    .catch((error: unknown) => {
      throw dataError('unusable', `${path} cannot be read: ${messageOf(error)}`, error)
    })
  if (bytes.length === 0)
    throw dataError('unusable', `${path} is empty; take the copy again, or use another backup`)
  // No member has an empty name, so this reads only the head.
  const head = recover(bytes, { name: '', label: '' })
  const stored = head.kind === 'foreign' ? head.found : { name: '', label: '' }
  const owner = { name: wanted.name ?? stored.name, label: wanted.label ?? stored.label }
  const found = recover(bytes, owner)
  if (found.kind === 'foreign') {
    const text = `${path} belongs to ${ownerText(stored)}, not to ${ownerText(owner)}; restore it under its own --name and --label, or use another backup`
    throw dataError(found.kind, text)
  }
  if (found.kind !== 'sound') throw dataError(found.kind, refusalText(path, found, owner))
  return summaryOf({ path, bytes, ...found })
}

function summaryOf(read: ReadState): StateFile {
  const { path, book, isDamaged, mayBeCut } = read
  return {
    path,
    owner: book.owner,
    values: book.countValues(),
    ...damageOf(read),
    isDamaged,
    mayBeCut,
  }
}

async function makeFolder(folder: string): Promise<string> {
  try {
    const first = makeFolders(folder)
    const path = await realpath(folder)
    if (first !== undefined) await syncAbove(path)
    return path
  } catch (error) {
    throw unusable(folder, error)
  }
}

async function lock(folder: string, logger: Logger | undefined): Promise<Unlock> {
  const onWatch = (watchMs: number) => logger?.info({ folder, watchMs }, WATCHES)
  const unlock = await lockFolder(folder, onWatch).catch((error: unknown) => {
    throw unusable(folder, error)
  })
  if (unlock !== undefined) return unlock
  throw inUse(folder)
}

const WATCHES =
  'another machine used this folder last, or this one before it was restarted: checking whether that node still runs'

function inUse(folder: string): HearsayError {
  const next = 'stop that node, or give this one its own folder'
  return dataError('in-use', `${folder} is in use by another node: ${next}`)
}

async function beginRun(
  path: string,
  unlock: Unlock,
  { owner, durability, wallMs, logger }: DataFolderOptions,
): Promise<OwnDisk> {
  const found = await readState(path, owner)
  const file = new DiskFile(path, unlock)
  const isDamaged = found?.isDamaged === true && durability !== 'none'
  // Of a damaged file, only the numbers count that this node must not use again.
  const book = found?.isDamaged === false ? found.book : new FileContents(owner, found?.book ?? NEW)
  const isTransient = endsWithContainer(dirname(path))
  const opened = { path, durability, isTransient, book, kept: book.beginRun(wallMs) }
  if (durability === 'fsync' && !(await syncFolder(dirname(path)))) {
    const text = `${CAN_FSYNC ? 'this file system' : 'node --permission'} cannot sync a folder: a power failure can lose the newest writes`
    logger?.warn({ path }, text)
  }
  if (isDamaged)
    return { ...opened, disk: keepingDamaged(file, found, logger), damaged: [damagedFile(found)] }
  const rows = found?.rows.at(wallMs) ?? []
  const bytes = book.file(wallMs, rows)
  await file.run({ kind: 'replace', bytes })
  if (found !== undefined && found.lostBytes > 0) {
    const { records, lostBytes } = found
    logger?.warn({ path, records, lostBytes }, UNREADABLE)
  }
  return { ...opened, disk: file, fileBytes: bytes.length, found: [{ copies: [], rows }] }
}

const NEW = { generation: 0, ceilingMs: 0 }
const UNREADABLE =
  'the end of the state file cannot be read; the node continues with the records before it'

/** Before its first job, this disk copies the damaged file over the last such copy. */
function keepingDamaged(
  file: DiskFile,
  { path, bytes }: ReadState,
  logger: Logger | undefined,
): Disk {
  const copy = `${path}.damaged`
  const keep = async () => {
    disk.prepare = undefined
    try {
      await expectRoom(path, bytes.length)
      await writeWhole(copy, bytes)
    } catch (error) {
      // The copy must not keep the node from storing, for example on a disk that is nearly full.
      await rm(copy, { force: true }).catch(() => {})
      logger?.warn(
        { path, reason: messageOf(error) },
        'no copy of the damaged state file could be kept',
      )
    }
  }
  const disk: Disk = { prepare: keep, run: (job) => file.run(job), close: () => file.close() }
  return disk
}

/** Throws if a copy may take the space that the log and the next compaction need. */
async function expectRoom(path: string, fileBytes: number): Promise<void> {
  const disk = await statfs(path).catch(() => undefined)
  const freeBytes = disk === undefined ? Number.POSITIVE_INFINITY : disk.bavail * disk.bsize
  if (freeBytes < 4 * fileBytes + LOG_BYTES_MIN)
    throw new Error(`the disk has only ${freeBytes} free bytes`)
}

function unusable(folder: string, cause: unknown): HearsayError {
  const reason = messageOf(cause)
  const text = `${folder} cannot be used for the state of this node: ${reason}; give a folder that is writable`
  return dataError('unusable', text, cause)
}
