// Writes a backup of a data folder, and salvages a damaged one. Both results are a single snapshot, so a cut copy is noticed.

import { lstat, realpath } from 'node:fs/promises'
import { join } from 'node:path'
import { type DiskOwner, readPastDamage, recover, salvage } from '../core/index.ts'
import { type StateFile, summarizeBackup } from './data-folder.ts'
import { DiskFile, writeWhole } from './disk-file.ts'
import { lockFolder } from './folder-lock.ts'
import {
  damagedFile,
  dataError,
  readState,
  readWhole,
  refusalText,
  STATE_FILE,
} from './state-file.ts'

const ANY = { name: undefined, label: undefined }

/** An earlier file at `path` stays until the new one is whole. */
export async function backUp(folder: string, path: string, wallMs: number): Promise<StateFile> {
  const source = join(folder, STATE_FILE)
  const read = await readState(source)
  if (read === undefined)
    throw dataError('unusable', `${source} does not exist; name the data folder of a member`)
  if (read.isDamaged) throw damagedFile(read).error
  await checkTarget(path, source)
  return await replace(path, read.book.file(wallMs, read.rows.at(wallMs)))
}

/** A backup is moved into place, which would turn a pipe, link or device into a plain file. */
async function checkTarget(path: string, source: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined)
  if (found === undefined) return
  if (!found.isFile())
    throw dataError(
      'unusable',
      `${path} is a link, pipe, device or folder; write the backup to a plain file, and pass that on`,
    )
  if ((await realpath(path)) === (await realpath(source)))
    throw dataError('unusable', `${path} is the state file itself; name another file`)
}

/** `owner` stands in for a damaged header. */
export async function salvageFolder(
  folder: string,
  owner: DiskOwner | undefined,
  wallMs: number,
): Promise<StateFile & { readonly remark?: string }> {
  const path = join(folder, STATE_FILE)
  const bytes = await readWhole(path)
  const found = recover(bytes)
  if (found.kind === 'newer') throw dataError(found.kind, refusalText(path, found))
  if (found.kind === 'sound' && !found.isDamaged)
    return {
      ...(await summarizeBackup(path, ANY)),
      remark: 'it is not damaged, and stays as it is',
    }
  const known = found.kind === 'sound' ? found.book.owner : owner
  if (known === undefined)
    throw dataError(
      'damaged',
      `the header of ${path} is damaged; give the --name and --label of its member`,
    )
  const unlock = await lockFolder(await realpath(folder))
  if (unlock === undefined)
    throw dataError('in-use', `${folder} is in use by a node; stop it first`)
  try {
    await writeWhole(`${path}.damaged`, bytes)
    const file = await replace(path, salvage(readPastDamage(bytes, known), wallMs))
    return {
      ...file,
      remark: `a value whose last change was lost is missing, outdated or back, and a job whose end was lost runs again; the original is ${path}.damaged`,
    }
  } finally {
    await unlock()
  }
}

async function replace(path: string, bytes: Uint8Array): Promise<StateFile> {
  const file = new DiskFile(path, async () => {})
  await file.run({ kind: 'replace', bytes }).finally(() => file.close())
  return await summarizeBackup(path, ANY)
}
