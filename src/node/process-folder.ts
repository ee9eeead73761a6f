// The folder of one process within the default folder: writes it, lists those of others, and removes them.

import { readdirSync, readFileSync, statSync } from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { DiskJob } from '../core/index.ts'
import { codeOf } from '../host/base/thrown.ts'
import type { Disk } from '../host/state/storage/disk.ts'
import { NOTE_EVERY_MS } from '../host/state/storage/old-copy.ts'
import { nodeCrypto } from './builtins.ts'
import { DiskFile, syncAbove, writeWhole } from './disk-file.ts'
import { isLockedHere, lockHere, type Unlock } from './folder-lock.ts'
import { attempt, isThere, makeFolders } from './folders.ts'
import { digestOf, type Project } from './project.ts'
import { STATE_FILE } from './state-file.ts'

const PROJECT_FILE = 'project.json'
/** The name of a folder while it is deleted. */
const GONE = '.gone'

export interface ProcessFolder {
  readonly folder: string
  readonly project: Project
  readonly writtenMs: number
  /** The same by the clock of its process, to within an hour. Unlike the time of a file, it outlasts a copy. */
  readonly currentMs: number
  readonly isInUse: boolean
}

export const namesIn = (folder: string) => attempt(() => readdirSync(folder)) ?? []

/** The folders of processes that have a state file, the one that was written last in front. */
export async function foldersIn(
  groups: readonly string[],
  onUnreadable?: (folder: string, error: unknown) => void,
): Promise<readonly ProcessFolder[]> {
  const folders = groups.flatMap((group) => namesIn(group).map((name) => join(group, name)))
  const found = folders.flatMap((folder) => {
    try {
      return folder.endsWith(GONE) ? [] : describe(folder)
    } catch (error) {
      if (!['ENOENT', 'ENOTDIR'].includes(codeOf(error))) onUnreadable?.(folder, error)
      return []
    }
  })
  // All at once, since each wait takes an iteration of the event loop, which is long in a busy process.
  const checks = found.map(async (one) => ({
    ...one,
    isInUse: await isLockedHere(one.folder).catch(() => true),
  }))
  return (await Promise.all(checks)).sort((one, other) => other.writtenMs - one.writtenMs)
}

function describe(folder: string): Omit<ProcessFolder, 'isInUse'> {
  const writtenMs = statSync(join(folder, STATE_FILE)).mtimeMs
  const { currentMs = writtenMs, ...project } = JSON.parse(
    readFileSync(join(folder, PROJECT_FILE), 'utf8'),
  )
  if (!Array.isArray(project.keys)) throw new Error(`its ${PROJECT_FILE} names no project`)
  return { folder, project, writtenMs, currentMs }
}

/** A reader sees a folder whole or not at all. */
export async function removeFolder(folder: string): Promise<void> {
  await rename(folder, folder + GONE)
  await rm(folder + GONE, { recursive: true, force: true })
}

export class ProcessDisk implements Disk {
  /** The folders of ended processes that the next snapshot makes needless. */
  readonly merged: string[] = []
  readonly path: string
  readonly #file: DiskFile
  readonly #wallMs: () => number
  #project: Project
  #unlock: Unlock | undefined
  #noting: Promise<void> | undefined
  #currentMs = 0

  constructor(group: string, project: Project, wallMs: () => number) {
    this.#wallMs = wallMs
    this.path = join(group, nodeCrypto().randomBytes(6).toString('hex'), STATE_FILE)
    this.#project = project
    this.#file = new DiskFile(this.path, async () => await this.#unlock?.())
  }

  run(job: DiskJob): Promise<void> {
    if (this.#wallMs() > this.#currentMs + NOTE_EVERY_MS) this.#noteLater()
    return job.kind === 'append' ? this.#file.run(job) : this.#replace(job)
  }

  async #replace(job: DiskJob): Promise<void> {
    const merged = [...this.merged]
    if (!isThere(join(dirname(this.path), PROJECT_FILE))) await this.#makeFolder()
    await this.#file.run(job)
    this.merged.splice(0, merged.length)
    // Another process may delete or read the same folder. The next start removes what is left.
    await Promise.allSettled(merged.map(removeFolder))
  }

  /** The next process may have only the new key. */
  keysChanged(keyring: readonly Uint8Array[]): void {
    if (this.#project.keys.length === 0) return
    const keys = [...new Set([...keyring.map(digestOf), ...this.#project.keys])].slice(0, 16)
    this.#project = { ...this.#project, keys }
    this.#noteLater()
  }

  async close(): Promise<void> {
    await this.#noting
    await this.#file.close()
  }

  /** Also after the folder was deleted. */
  async #makeFolder(): Promise<void> {
    await this.#unlock?.()
    this.#unlock = undefined
    makeFolders(dirname(this.path))
    this.#unlock = await lockHere(dirname(this.path))
    await this.#noting
    await Promise.all([this.#noteProject(), syncAbove(dirname(this.path))])
  }

  #noteLater(): void {
    if (this.#unlock === undefined) return
    this.#noting = Promise.allSettled([this.#noting])
      .then(() => this.#noteProject())
      .catch(() => {})
  }

  async #noteProject(): Promise<void> {
    const path = join(dirname(this.path), PROJECT_FILE)
    this.#currentMs = Math.floor(this.#wallMs())
    const note = { ...this.#project, currentMs: this.#currentMs }
    await writeWhole(`${path}.new`, Buffer.from(JSON.stringify(note)))
    await rename(`${path}.new`, path)
  }
}
