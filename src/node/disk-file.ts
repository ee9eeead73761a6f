// Writes one file on a real disk in two ways: appends to it, or replaces it as a whole. To replace
// it, this writes a new file beside it, syncs that, moves it over the old one and syncs the folder.
// So there is a complete file of that name at every moment. After a failure the end of the file is
// unknown, so the next job must replace it.
//
// An append is one system call. Only a sync, which follows within a second, checks that the file is still in its place.

import { type BigIntStats, fdatasync, fsync, statSync, write } from 'node:fs'
import { type FileHandle, open, rename, rm, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { DiskJob } from '../core/index.ts'
import { codeOf } from '../host/base/thrown.ts'
import type { Disk } from '../host/index.ts'
import { attempt } from './folders.ts'
import { APPEND, CAN_FSYNC, NEW_FILE } from './sync-mode.ts'

const ONLY_OURS = 0o600
/** File numbers have 64 bits on Windows, so two of them can round to the same `number`. */
const EXACT = { bigint: true } as const
/** Virus scanners on Windows keep a file open for a moment after it was written. */
const RENAME_TRIES = 10
const RENAME_AGAIN_MS = 50

export class DiskFile implements Disk {
  readonly #path: string
  readonly #onClose: () => Promise<void>
  #file: FileHandle | undefined
  /** Asked by its path, since some versions of Node.js on Windows report another device for an open file. */
  #opened: BigIntStats | undefined

  /** The first job must be `replace`, since an append needs a file. */
  constructor(path: string, onClose: () => Promise<void>) {
    this.#path = path
    this.#onClose = onClose
  }

  run(job: DiskJob): Promise<void> {
    if (job.kind === 'replace') return this.#replace(job.bytes)
    const file = this.#file
    if (file === undefined) return Promise.reject(new Error('the file is not open'))
    const appended = append(file.fd, job.bytes)
    return job.sync ? appended.then(() => this.#sync(file)) : appended
  }

  async close(): Promise<void> {
    await this.#letGo().catch(() => {})
    await this.#onClose()
  }

  /** Throws if the file was deleted or moved: appended data would be lost after a restart. */
  async #sync(file: FileHandle): Promise<void> {
    await flush(file, 'datasync')
    const { dev, ino } = await stat(this.#path, EXACT)
    if (ino === this.#opened?.ino && dev === this.#opened.dev) return
    throw new Error(`${this.#path} was moved or replaced while it was in use`)
  }

  async #replace(bytes: Uint8Array): Promise<void> {
    const fresh = `${this.#path}.new`
    try {
      await writeWhole(fresh, bytes)
      // Windows cannot move a file over an open one.
      await this.#letGo()
      await moveOver(fresh, this.#path)
    } catch (error) {
      // Delete the incomplete file, since the next try needs its space.
      await rm(fresh, { force: true }).catch(() => {})
      throw error
    }
    this.#file = await open(this.#path, APPEND, ONLY_OURS)
    this.#opened = await stat(this.#path, EXACT)
    await syncFolder(dirname(this.#path))
  }

  async #letGo(): Promise<void> {
    const file = this.#file
    this.#file = undefined
    await file?.close()
  }
}

/** Writes all bytes, in as many pieces as the system takes. A handle's `appendFile` would make a dozen promises. */
function append(descriptor: number, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    const writeFrom = (at: number) => {
      if (at === bytes.length) return resolve()
      write(descriptor, bytes, at, bytes.length - at, null, (error, count) =>
        error ? reject(error) : writeFrom(at + count),
      )
    }
    writeFrom(0)
  })
}

/** Writes a new file that only this user can read, and syncs it. */
export async function writeWhole(path: string, bytes: Uint8Array): Promise<void> {
  // Remove a leftover of a crash, or a foreign link or pipe, instead of writing to it.
  await rm(path, { force: true })
  const file = await open(path, NEW_FILE, ONLY_OURS)
  try {
    await file.writeFile(bytes)
    await flush(file, 'sync')
  } finally {
    await file.close()
  }
}

/**
 * Waits until a file is on the disk. The handles of Yarn's Plug'n'Play lack both methods, so their
 * descriptor is synced instead.
 */
export async function flush(file: FileHandle, method: 'sync' | 'datasync'): Promise<void> {
  if (!CAN_FSYNC) return
  try {
    await file[method]()
  } catch (error) {
    // After an error of the system, a second sync can succeed although the data is lost.
    if (codeOf(error) !== '') throw error
    const syncDescriptor = method === 'sync' ? fsync : fdatasync
    await new Promise<void>((resolve, reject) => {
      syncDescriptor(file.fd, (failure) => (failure ? reject(failure) : resolve()))
    })
  }
}

async function moveOver(from: string, to: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      return await rename(from, to)
    } catch (error) {
      if (process.platform !== 'win32' || tries === RENAME_TRIES) throw error
      await new Promise((resolve) => setTimeout(resolve, RENAME_AGAIN_MS))
    }
  }
}

/** Syncs the names that lead to a folder on its file system. Any of them may be new, also from another process. */
export async function syncAbove(folder: string): Promise<void> {
  const { dev } = await stat(folder)
  const syncs: Promise<unknown>[] = []
  for (let at = folder; at !== dirname(at); at = dirname(at)) {
    if (attempt(() => statSync(dirname(at)).dev) !== dev) break
    syncs.push(syncFolder(dirname(at)))
  }
  await Promise.all(syncs)
}

/** Errors where folders cannot be opened or synced, as on network drives and in some containers. */
const NO_FOLDER_SYNC = new Set([
  'EINVAL',
  'ENOTSUP',
  'EOPNOTSUPP',
  'ENOSYS',
  'EBADF',
  'EISDIR',
  'EACCES',
  'EPERM',
  'EROFS',
])

/**
 * Syncs the names in a folder; without that, a power cut can undo the newest change of a name.
 * Returns false if the file system or `node --permission` does not allow it. Windows does not need it.
 */
export async function syncFolder(path: string, openFolder = open): Promise<boolean> {
  if (process.platform === 'win32') return true
  if (!CAN_FSYNC) return false
  try {
    const folder = await openFolder(path, 'r')
    try {
      await flush(folder, 'sync')
    } finally {
      await folder.close()
    }
    return true
  } catch (error) {
    if (NO_FOLDER_SYNC.has(codeOf(error))) return false
    throw error
  }
}
