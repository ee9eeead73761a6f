// The data folder of a node that names none. Each process makes one of its own at its first use, so it needs no name:
//
//   STATE FOLDER/data/PROJECT/PROCESS/hearsay.state
//
// A process starts with the contents of its project's folders. Those of ended processes go once its own file has them.
// Invariant: a folder never gets a second process, and its file appears only with all that this process has read. So of
// the folders in use, the one that was written last stands for all.

import { accessSync, constants, readdirSync, readFileSync, statSync } from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type DiskJob, type Durability, HearsayError } from '../core/index.ts'
import { codeOf, messageOf } from '../host/base/thrown.ts'
import type { Logger } from '../host/index.ts'
import type { Disk, OpenedDisk } from '../host/state/storage/disk.ts'
import type { Unstored } from '../host/state/storage/no-storage.ts'
import { nodeCrypto } from './builtins.ts'
import { endsWithContainer } from './container.ts'
import { DiskFile, writeWhole } from './disk-file.ts'
import { isLockedHere, lockHere, type Unlock } from './folder-lock.ts'
import { attempt, isThere, makeFolders, nearestFolder } from './folders.ts'
import { digestOf, groupOf, type Project, sharesKey } from './project.ts'
import { damagedFile, readState, STATE_FILE } from './state-file.ts'
import { stateFolder, temporaryStateFolder } from './state-folder.ts'

const PROJECT_FILE = 'project.json'
/** The name of a folder while it is deleted. */
const GONE = '.gone'
/** Members forget deletions after this time, so an older file could bring values back. */
const OUTDATED_MS = 30 * 86_400_000
const LISTINGS_MAX = 5

export interface DefaultFolderOptions {
  readonly project: Project
  readonly durability: Durability
  readonly wallMs: number
  readonly logger: Logger
}

/** The folder of one process. */
export interface ProcessFolder {
  readonly folder: string
  readonly project: Project
  readonly writtenMs: number
  readonly isInUse: boolean
}

/** The folder with the state of all projects of this user. */
const dataFolder = (): string => join(stateFolder(), 'data')

/** Reads the folders of the project, and writes nothing. Rejects with `HEARSAY_DATA_DIR` for a file that no node can read. */
export async function openDefaultFolder(
  options: DefaultFolderOptions,
): Promise<{ opened: OpenedDisk } | { unstored: Unstored }> {
  const group = join(dataFolder(), groupOf(options.project))
  try {
    const isTransient = checkPlace(group)
    const disk = new ProcessDisk(group, options.project)
    const { durability } = options
    return {
      opened: {
        disk,
        path: disk.path,
        durability,
        isTransient,
        ...(await readGroup(group, disk, options)),
      },
    }
  } catch (error) {
    if (error instanceof HearsayError) throw error
    const cause = codeOf(error) === 'ERR_ACCESS_DENIED' ? allowText() : messageOf(error)
    return { unstored: { reason: `${group} cannot be used: ${cause}` } }
  }
}

/** Node.js grants nothing inside a folder that is missing at its start. */
const allowText = () =>
  `node --permission hides it (create ${dataFolder()}, and name it in --allow-fs-read and --allow-fs-write)`

/** Throws if the folder cannot be made. Returns whether it would end with the container. */
function checkPlace(group: string): boolean {
  const nearest = nearestFolder(group)
  accessSync(nearest, constants.W_OK | constants.X_OK)
  const isTemporary = stateFolder() === temporaryStateFolder()
  if (isTemporary && isThere(stateFolder())) {
    const { uid, mode } = statSync(stateFolder())
    if (process.getuid && (uid !== process.getuid() || (mode & 0o022) !== 0))
      throw new Error('another user can change it')
  }
  return isTemporary || endsWithContainer(nearest)
}

/** Reads again if the folders have changed meanwhile: another process may have merged one into its own. */
async function readGroup(group: string, disk: ProcessDisk, options: DefaultFolderOptions) {
  for (let listings = 1; ; listings++) {
    const before = namesIn(group).join()
    const files = await readFolders(await foldersIn(group), disk, options)
    if (listings === LISTINGS_MAX || namesIn(group).join() === before) return files
  }
}

async function readFolders(
  all: readonly ProcessFolder[],
  disk: ProcessDisk,
  { logger, project, wallMs }: DefaultFolderOptions,
) {
  const own = all.filter((one) => sharesKey(one.project, project))
  const other =
    own.length === 0 && all.find((one) => !one.isInUse && one.project.path === project.path)
  if (other) logger.warn({ folder: other.folder }, OTHER_KEY)
  const sinceMs = (own[0]?.writtenMs ?? 0) - OUTDATED_MS
  const latestInUse = own.find(({ isInUse }) => isInUse)
  const files: Required<Pick<OpenedDisk, 'found' | 'damaged'>> = { found: [], damaged: [] }
  const wanted = own.filter((one) => (one.isInUse ? one === latestInUse : one.writtenMs >= sinceMs))
  const reads = await Promise.all(wanted.map(({ folder }) => readState(join(folder, STATE_FILE))))
  for (const [at, one] of wanted.entries()) {
    const read = reads[at]
    const onMerged = () => void (one.isInUse || disk.merged.push(one.folder))
    if (read?.isDamaged === false)
      files.found.push({ copies: read.book.copies, rows: read.rows.at(wallMs), onMerged })
    else if (read !== undefined && !one.isInUse)
      files.damaged.push({ ...damagedFile(read), onMerged })
  }
  return files
}

const OTHER_KEY =
  'this project has stored its state under another key, and starts without it; to keep it, start once with both keys in keyring'

const namesIn = (folder: string) => attempt(() => readdirSync(folder)) ?? []

/** The folders of processes that have a state file, the one that was written last in front. */
export async function foldersIn(group: string): Promise<readonly ProcessFolder[]> {
  const found: Omit<ProcessFolder, 'isInUse'>[] = []
  for (const name of namesIn(group).filter((one) => !one.endsWith(GONE))) {
    const folder = join(group, name)
    const writtenMs = attempt(() => statSync(join(folder, STATE_FILE)).mtimeMs)
    const project: Project | undefined = attempt(() =>
      JSON.parse(readFileSync(join(folder, PROJECT_FILE), 'utf8')),
    )
    if (writtenMs !== undefined && Array.isArray(project?.keys))
      found.push({ folder, project, writtenMs })
  }
  // All at once, since each wait takes an iteration of the event loop, which is long in a busy process.
  const checks = found.map(async (one) => ({
    ...one,
    isInUse: await isLockedHere(one.folder).catch(() => true),
  }))
  return (await Promise.all(checks)).sort(byRecency)
}

/** The folders of all labels and keys of the project in this folder, the one that was written last in front. */
export async function foldersOfProject(path: string): Promise<readonly ProcessFolder[]> {
  const groups = await Promise.all(
    namesIn(dataFolder()).map((name) => foldersIn(join(dataFolder(), name))),
  )
  return groups
    .flat()
    .filter(({ project }) => project.path === path)
    .sort(byRecency)
}

const byRecency = (one: ProcessFolder, other: ProcessFolder) => other.writtenMs - one.writtenMs

/** A reader sees a folder whole or not at all. */
export async function removeFolder(folder: string): Promise<void> {
  await rename(folder, folder + GONE)
  await rm(folder + GONE, { recursive: true, force: true })
}

class ProcessDisk implements Disk {
  /** The folders of ended processes that the next snapshot makes needless. */
  readonly merged: string[] = []
  readonly path: string
  readonly #file: DiskFile
  #project: Project
  #unlock: Unlock | undefined
  #noting: Promise<void> | undefined

  constructor(group: string, project: Project) {
    this.path = join(group, nodeCrypto().randomBytes(6).toString('hex'), STATE_FILE)
    this.#project = project
    this.#file = new DiskFile(this.path, async () => await this.#unlock?.())
  }

  async run(job: DiskJob): Promise<void> {
    if (job.kind === 'append') return await this.#file.run(job)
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
    if (this.#unlock)
      this.#noting = Promise.allSettled([this.#noting])
        .then(() => this.#noteProject())
        .catch(() => {})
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
    await this.#noteProject()
  }

  async #noteProject(): Promise<void> {
    const path = join(dirname(this.path), PROJECT_FILE)
    await writeWhole(`${path}.new`, Buffer.from(JSON.stringify(this.#project)))
    await rename(`${path}.new`, path)
  }
}
