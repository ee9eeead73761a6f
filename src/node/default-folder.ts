// The data folder of a node that names none. Each process makes one of its own at its first use, so it needs no name:
//
//   STATE FOLDER/data/PROJECT/PROCESS/hearsay.state
//
// A process starts with the contents of its project's folders. Those of ended processes go once its own file has them.
// Invariant: a folder never gets a second process, and its file appears only with all that this process has read. So of
// the folders in use, the one that was written last stands for all.

import { accessSync, constants, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { assert } from '../core/base/assert.ts'
import {
  type Durability,
  HearsayError,
  JoinedCopies,
  type RowRecord,
  recover,
  sharedSnapshot,
} from '../core/index.ts'
import { codeOf, messageOf } from '../host/base/thrown.ts'
import type { Logger } from '../host/index.ts'
import type { DamagedFile, FoundFile, OpenedDisk } from '../host/state/storage/disk.ts'
import type { Unstored } from '../host/state/storage/no-storage.ts'
import { OLD_MS } from '../host/state/storage/old-copy.ts'
import { endsWithContainer } from './container.ts'
import { attempt, nearestFolder } from './folders.ts'
import { foldersIn, namesIn, ProcessDisk, type ProcessFolder } from './process-folder.ts'
import { groupOf, type Project, sharesKey } from './project.ts'
import { damagedFile, readState, STATE_FILE } from './state-file.ts'
import { dataPlaces, temporaryStateFolder } from './state-folder.ts'

const LISTINGS_MAX = 5
const CHOICES =
  "set XDG_STATE_HOME, or StateDirectory= of systemd, to a lasting folder, or pass state.store, state.dataDir or state: { durability: 'none' }"
const OTHER_KEY =
  'this project has stored its state under another key, and starts without it; to keep it, start once with both keys in keyring'
const UNREADABLE =
  'this node starts without the state in a folder that it cannot read; give it to this user and restart, or delete it'

export interface DefaultFolderOptions {
  readonly project: Project
  readonly durability: Durability
  /** Unix milliseconds. */
  readonly wallMs: () => number
  readonly logger: Logger
}

interface Reading extends DefaultFolderOptions {
  /** The next snapshot of this process holds all that this folder has. */
  readonly onMerged: (folder: ProcessFolder) => void
}

/** Reads the folders of the project, and writes nothing. Rejects with `HEARSAY_DATA_DIR` for a file that no node can read. */
export async function openDefaultFolder(
  options: DefaultFolderOptions,
): Promise<{ opened: OpenedDisk } | { unstored: Unstored }> {
  const { durability, logger, project, wallMs } = options
  const { place, others, unusable } = dataPlaces()
  const groupIn = (one: string) => join(one, 'data', groupOf(project))
  const group = groupIn(place)
  try {
    const isTransient = checkPlace(place, group)
    const disk = new ProcessDisk(group, project, wallMs)
    const onMerged = ({ folder, isInUse }: ProcessFolder) => {
      const mayLastLonger = isTransient && dirname(folder) !== group
      if (!isInUse && !mayLastLonger) disk.merged.push(folder)
    }
    const groups = [place, ...others.filter(isTrusted)].map(groupIn)
    const files = await readGroups(groups, { ...options, onMerged })
    if (unusable.length > 0) logger.warn({ unusable }, detourText(place))
    return { opened: { disk, path: disk.path, durability, isTransient, ...files } }
  } catch (error) {
    if (error instanceof HearsayError) throw error
    const cause = codeOf(error) === 'ERR_ACCESS_DENIED' ? allowText(place) : messageOf(error)
    const reason = `${group} cannot be used: ${cause}`
    logger.warn({}, `this node neither reads nor stores state, since ${reason}; ${CHOICES}`)
    return { unstored: { reason } }
  }
}

/** The folders of all labels and keys of the project in this folder, the one that was written last in front. */
export async function foldersOfProject(path: string): Promise<readonly ProcessFolder[]> {
  const { place, others } = dataPlaces()
  const groups = [place, ...others]
    .filter(isTrusted)
    .flatMap((one) => namesIn(join(one, 'data')).map((name) => join(one, 'data', name)))
  return (await foldersIn(groups)).filter(({ project }) => project.path === path)
}

function detourText(place: string): string {
  const risk =
    place === temporaryStateFolder() ? ', a temporary folder that a restart may empty' : ''
  return `the usual folder cannot be written, so the state goes to ${place}${risk}; ${CHOICES}`
}

/** Node.js grants nothing inside a folder that is missing at its start. */
const allowText = (place: string) =>
  `node --permission hides it (create ${join(place, 'data')}, and name it in --allow-fs-read and --allow-fs-write)`

/** Throws if the folder cannot be made. Returns whether it would end with the container. */
function checkPlace(place: string, group: string): boolean {
  const nearest = nearestFolder(group)
  accessSync(nearest, constants.W_OK | constants.X_OK)
  if (!isTrusted(place)) throw new Error('another user can change it')
  return place === temporaryStateFolder() || endsWithContainer(nearest)
}

function isTrusted(place: string): boolean {
  const found = place === temporaryStateFolder() ? attempt(() => statSync(place)) : undefined
  if (found === undefined || process.getuid === undefined) return true
  return found.uid === process.getuid() && (found.mode & 0o022) === 0
}

/** Reads again if the folders have changed meanwhile: another process may have merged one into its own. */
async function readGroups(groups: readonly string[], reading: Reading) {
  const { logger, project } = reading
  const names = () => groups.map(namesIn).join()
  for (let listings = 1; ; listings++) {
    const before = names()
    const all = await foldersIn(groups, (folder, error) =>
      logger.warn({ folder, reason: messageOf(error) }, UNREADABLE),
    )
    const own = all.filter((one) => sharesKey(one.project, project))
    const other =
      own.length === 0 && all.find((one) => !one.isInUse && one.project.path === project.path)
    if (other) logger.warn({ folder: other.folder }, OTHER_KEY)
    const files = await readFolders(own, reading)
    if (listings === LISTINGS_MAX || names() === before) return files
  }
}

/** One at a time, since the folders of one cluster hold the same values. */
async function readFolders(own: readonly ProcessFolder[], { onMerged, wallMs }: Reading) {
  const [latest] = own.toSorted((one, other) => other.currentMs - one.currentMs)
  if (latest === undefined) return {}
  const latestInUse = own.find(({ isInUse }) => isInUse)
  // The latest folder may have forgotten the deletions that came after a much older one.
  const isWanted = (one: ProcessFolder) =>
    one.isInUse ? one === latestInUse : one.currentMs > latest.currentMs - OLD_MS
  const joined = new JoinedCopies()
  const [sound, rows, damaged]: [ProcessFolder[], FoundFile[], DamagedFile[]] = [[], [], []]
  for (const one of own.filter(isWanted)) {
    const read = await readState(join(one.folder, STATE_FILE))
    if (read?.isDamaged === false) {
      joined.add(read.book.copies)
      rows.push(packed(read.rows.at(wallMs())))
      sound.push(one)
    } else if (read !== undefined && !one.isInUse)
      damaged.push({ ...damagedFile(read), onMerged: () => onMerged(one) })
  }
  const values = { copies: joined.copies, rows: [], onMerged: () => sound.forEach(onMerged) }
  return { found: sound.length > 0 ? [values, ...rows] : [], damaged, latest }
}

/** Only their tables can merge rows, so they wait for the node as bytes. */
function packed(rows: readonly RowRecord[]): FoundFile {
  const bytes = sharedSnapshot({ label: '', name: 'rows' }, [], rows)
  return {
    copies: [],
    get rows() {
      const found = recover(bytes)
      assert(found.kind === 'sound', 'a snapshot can be read')
      return found.rows.at(0)
    },
  }
}
