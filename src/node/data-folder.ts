// The folder in which a node stores its state. Creates it, locks it for this process, reads
// what earlier generations have left, and stores the next generation before other members can
// receive its data. The core parses the file (`core/disk/recovery.ts`). A file that cannot be the
// node's own is refused and left unchanged. A damaged one is copied aside before it is replaced.

import { constants, existsSync } from 'node:fs'
import { access, lstat, readFile, realpath, rm, statfs } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import {
  type DiskOwner,
  type Durability,
  FileContents,
  HearsayError,
  type Recovery,
  recover,
} from '../core/index.ts'
import { codeOf, messageOf } from '../host/base/thrown.ts'
import type { Logger, OpenedDisk } from '../host/index.ts'
import type { DiskDamage } from '../host/reports/activity/sources.ts'
import { damageText } from '../host/state/disk.ts'
import { DiskFile, syncFolder, writeWhole } from './disk-file.ts'
import { isFolderTaken, lockFolder, type Unlock } from './folder-lock.ts'
import { makeFolders, nearestFolder } from './folders.ts'

export interface DataFolderOptions {
  readonly folder: string
  readonly owner: DiskOwner
  readonly durability: Durability
  /** Unix milliseconds. */
  readonly wallMs: number
  readonly logger?: Logger | undefined
}

/** The result of a check of a state file. */
export interface StateFile extends DiskDamage {
  readonly path: string
  readonly owner: DiskOwner
  /** The number of shared values that can be read. */
  readonly values: number
  /** False if the lost bytes are only a torn end. */
  readonly isDamaged: boolean
}

const FILE = 'hearsay.state'
/** The log of a state file grows to at least this size before it is compacted. */
const LOG_BYTES_MIN = 4 * 1_048_576
/** More than the largest store with its log, so a larger file is not one of hearsay. */
const FILE_BYTES_MAX = 1024 * 1_048_576

/**
 * Opens a folder and begins a generation in it. Rejects with `HEARSAY_DATA_DIR`, whose reason is
 * `in-use`, `foreign`, `newer`, `damaged` or `unusable`.
 */
export async function openDataFolder(options: DataFolderOptions): Promise<OpenedDisk> {
  const folder = await makeFolder(options.folder)
  const unlock = await lock(folder, options.logger)
  try {
    return await beginRun(join(folder, FILE), unlock, options)
  } catch (error) {
    await unlock()
    throw error instanceof HearsayError ? error : unusable(folder, error)
  }
}

/**
 * Rejects as `openDataFolder` would now, as far as that is possible without any change. Resolves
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
    const found = await readState(join(real, FILE), owner)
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

function summaryOf({ path, bytes, book, lostBytes, isDamaged }: ReadState): StateFile {
  const values = book.countValues()
  return { path, owner: book.owner, values, fileBytes: bytes.length, lostBytes, isDamaged }
}

async function makeFolder(folder: string): Promise<string> {
  try {
    const first = makeFolders(folder)
    const path = await realpath(folder)
    if (first !== undefined) await syncNew(path, dirname(await realpath(first)))
    return path
  } catch (error) {
    throw unusable(folder, error)
  }
}

/** Syncs the parents of new folders: without that, a power cut could remove the new names. */
async function syncNew(path: string, last: string): Promise<void> {
  for (let at = path; at !== last && at !== dirname(at); at = dirname(at)) {
    await syncFolder(dirname(at))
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
): Promise<OpenedDisk> {
  const found = await readState(path, owner)
  const contents = found?.book ?? new FileContents(owner, { generation: 0, ceilingMs: 0 })
  const kept = contents.beginRun(wallMs)
  const bytes = contents.file(wallMs)
  const disk = new DiskFile(path, unlock)
  const replace = () => disk.run({ kind: 'replace', bytes })
  const damage = found?.isDamaged
    ? { lostBytes: found.lostBytes, fileBytes: found.bytes.length }
    : undefined
  const outcome = found?.isDamaged ? await keepDamaged(found, replace) : await replace()
  if (found !== undefined && found.lostBytes > 0) {
    const { records, lostBytes } = found
    const text = damage
      ? `${UNREADABLE}. It is damaged: ${damageText(damage)}; ${outcome}`
      : UNREADABLE
    logger?.warn({ path, records, lostBytes }, text)
  }
  if (durability === 'fsync' && !(await syncFolder(dirname(path)))) {
    const text = 'this file system cannot sync a folder: a power failure can lose the newest writes'
    logger?.warn({ path }, text)
  }
  return { disk, path, durability, kept, book: contents, fileBytes: bytes.length, damage }
}

const UNREADABLE =
  'the end of the state file cannot be read; the node continues with the records before it'

/** Copies a damaged file over the last such copy, and then replaces it. Returns a text for the log. */
async function keepDamaged({ path, bytes }: ReadState, replace: () => Promise<void>) {
  const copy = `${path}.damaged`
  try {
    await expectRoom(path, bytes.length)
    await writeWhole(copy, bytes)
    await replace()
    return `it is kept as ${copy}; if no other member has the values, restore a backup`
  } catch (error) {
    // The copy must not keep the node from starting, for example on a disk that is nearly full.
    await rm(copy, { force: true }).catch(() => {})
    await replace()
    return `it could not be kept: ${messageOf(error)}`
  }
}

/** Throws if a copy may take the space that the log and the next compaction need. */
async function expectRoom(path: string, fileBytes: number): Promise<void> {
  const disk = await statfs(path).catch(() => undefined)
  const freeBytes = disk === undefined ? Number.POSITIVE_INFINITY : disk.bavail * disk.bsize
  if (freeBytes < 4 * fileBytes + LOG_BYTES_MIN)
    throw new Error(`the disk has only ${freeBytes} free bytes`)
}

type ReadState = Exclude<Recovery, Refused> & { readonly path: string; readonly bytes: Uint8Array }

/** Undefined if there is no such file. */
async function readState(path: string, owner: DiskOwner): Promise<ReadState | undefined> {
  const bytes = await readWhole(path).catch((error: unknown) => {
    if (codeOf(error) !== 'ENOENT') throw error
  })
  if (bytes === undefined) return undefined
  const found = recover(bytes, owner)
  if (found.kind === 'sound') return { path, bytes, ...found }
  const [move, quote] = process.platform === 'win32' ? ['move', '"'] : ['mv', "'"]
  const aside = `to start without it: ${move} ${quote}${path}${quote} ${quote}${path}.old${quote}`
  const other = found.kind === 'foreign' ? ', or another folder' : ''
  throw dataError(found.kind, `${refusalText(path, found, owner)}${other}; ${aside}`)
}

async function readWhole(path: string): Promise<Uint8Array> {
  const found = await lstat(path)
  // A link may lead to a foreign file, a pipe would block, and a device has no end.
  if (!found.isFile()) throw new Error(`${path} is not a regular file`)
  const { size } = found
  if (size > FILE_BYTES_MAX)
    throw new Error(`the file has ${size} bytes, more than a state file can have`)
  return await readFile(path)
}

// ---- refusals ---------------------------------------------------------------------------

type Refused = Exclude<Recovery, { readonly kind: 'sound' }>

function refusalText(path: string, found: Refused, owner: DiskOwner): string {
  switch (found.kind) {
    case 'foreign':
      return `${path} belongs to ${ownerText(found.found)}, but this is ${ownerText(owner)}; use that name and label`
    case 'newer':
      return `${path} has format ${found.format}, written by a later release; use that release`
    case 'damaged':
      return `the header of ${path} is damaged`
  }
}

/** Names the member and the cluster to which a file belongs. */
export function ownerText({ name, label }: DiskOwner): string {
  const shown = label === '' ? 'without a label' : JSON.stringify(label)
  return `${JSON.stringify(name)} of the cluster ${shown}`
}

function unusable(folder: string, cause: unknown): HearsayError {
  const reason = messageOf(cause)
  const text = `${folder} cannot be used for the state of this node: ${reason}; give a folder that is writable`
  return dataError('unusable', text, cause)
}

function dataError(reason: string, text: string, cause?: unknown): HearsayError {
  return new HearsayError('HEARSAY_DATA_DIR', text, { reason, cause })
}
