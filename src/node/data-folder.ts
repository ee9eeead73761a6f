// The folder in which a node stores its state. Creates it, locks it for this process, reads
// what earlier generations have left, and stores the next generation before other members can
// receive its data. The core parses the file (`core/disk/recovery.ts`). A file that cannot be the
// node's own is refused and left unchanged.

import { constants, existsSync } from 'node:fs'
import { access, lstat, readFile, realpath } from 'node:fs/promises'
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
import { DiskFile, syncFolder } from './disk-file.ts'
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

const FILE = 'hearsay.state'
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

/** Rejects as `openDataFolder` would now, as far as that is possible without any change. */
export async function checkDataFolder({
  folder,
  owner,
}: Pick<DataFolderOptions, 'folder' | 'owner'>): Promise<void> {
  try {
    await access(nearestFolder(folder), constants.W_OK | constants.X_OK)
    if (!existsSync(folder)) return
    const path = await realpath(folder)
    if (await isFolderTaken(path)) throw inUse(path)
    await readContents(join(path, FILE), owner, undefined)
  } catch (error) {
    throw error instanceof HearsayError ? error : unusable(folder, error)
  }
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
  const contents = await readContents(path, owner, logger)
  const kept = contents.beginRun(wallMs)
  const bytes = contents.file(wallMs)
  const disk = new DiskFile(path, unlock)
  await disk.run({ kind: 'replace', bytes })
  if (durability === 'fsync' && !(await syncFolder(dirname(path)))) {
    const text = 'this file system cannot sync a folder: a power failure can lose the newest writes'
    logger?.warn({ path }, text)
  }
  return { disk, path, durability, kept, book: contents, fileBytes: bytes.length }
}

async function readContents(
  path: string,
  owner: DiskOwner,
  logger: Logger | undefined,
): Promise<FileContents> {
  const bytes = await readWhole(path)
  if (bytes === undefined) return new FileContents(owner, { generation: 0, ceilingMs: 0 })
  const found = recover(bytes, owner)
  if (found.kind !== 'sound') throw refusal(path, found, owner)
  const { book: contents, records, lostBytes } = found
  if (lostBytes > 0) {
    const text =
      'the end of the state file cannot be read; the node continues with the records before it'
    logger?.warn({ path, records, lostBytes }, text)
  }
  return contents
}

/** Undefined if there is no such file. */
async function readWhole(path: string): Promise<Uint8Array | undefined> {
  try {
    const found = await lstat(path)
    // A link may lead to a foreign file, a pipe would block, and a device has no end.
    if (!found.isFile()) throw new Error(`${path} is not a regular file`)
    const { size } = found
    if (size > FILE_BYTES_MAX)
      throw new Error(`the file has ${size} bytes, more than a state file can have`)
    return await readFile(path)
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined
    throw error
  }
}

// ---- refusals ---------------------------------------------------------------------------

type Refused = Exclude<Recovery, { readonly kind: 'sound' }>

function refusal(path: string, found: Refused, owner: DiskOwner): HearsayError {
  const [move, quote] = process.platform === 'win32' ? ['move', '"'] : ['mv', "'"]
  const aside = `to start without it: ${move} ${quote}${path}${quote} ${quote}${path}.old${quote}`
  switch (found.kind) {
    case 'foreign': {
      const text = `${path} belongs to ${ownerText(found.found)}, but this is ${ownerText(owner)}`
      return dataError('foreign', `${text}; use that name and label, or another folder; ${aside}`)
    }
    case 'newer': {
      const text = `${path} has format ${found.format}, written by a later release`
      return dataError('newer', `${text}; use that release; ${aside}`)
    }
    case 'damaged':
      return dataError('damaged', `the header of ${path} is damaged; ${aside}`)
  }
}

function ownerText({ name, label }: DiskOwner): string {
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
