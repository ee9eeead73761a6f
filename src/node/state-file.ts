// Reads a state file, and words the errors for one that a node must not start from. The core parses it (`core/disk/recovery.ts`).

import { lstat, readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import {
  type DiskOwner,
  HearsayError,
  type Recovery,
  readPastDamage,
  recover,
} from '../core/index.ts'
import { codeOf } from '../host/base/thrown.ts'
import type { DiskDamage } from '../host/reports/activity/sources.ts'
import { type DamagedFile, damageText } from '../host/state/storage/disk.ts'

export const STATE_FILE = 'hearsay.state'
/** More than the largest store with its log, so a larger file is not one of hearsay. */
const FILE_BYTES_MAX = 1024 * 1_048_576

type Refused = Exclude<Recovery, { readonly kind: 'sound' }>

export type ReadState = Exclude<Recovery, Refused> & {
  readonly path: string
  readonly bytes: Uint8Array
}

/** Undefined if there is no such file. Without `owner`, it may be that of any member. */
export async function readState(path: string, owner?: DiskOwner): Promise<ReadState | undefined> {
  const bytes = await readWhole(path).catch((error: unknown) => {
    if (codeOf(error) !== 'ENOENT') throw error
  })
  if (bytes === undefined) return undefined
  const found = recover(bytes, owner)
  if (found.kind === 'sound') return { path, bytes, ...found }
  const cure = { foreign: ', or another folder', newer: '', damaged: `; ${salvageAdvice(path)}` }
  const text = `${refusalText(path, found, owner)}${cure[found.kind]}; ${asideAdvice(path)}`
  throw dataError(found.kind, text)
}

export async function readWhole(path: string): Promise<Uint8Array> {
  const found = await lstat(path)
  // A link may lead to a foreign file, a pipe would block, and a device has no end.
  if (!found.isFile()) throw new Error(`${path} is not a regular file`)
  const { size } = found
  if (size > FILE_BYTES_MAX)
    throw new Error(`the file has ${size} bytes, more than a state file can have`)
  return await readFile(path)
}

export const damageOf = ({ fileBytes, lostBytes }: ReadState): DiskDamage => ({
  fileBytes,
  lostBytes,
})

export function damagedFile(read: ReadState): DamagedFile {
  const [{ book, bytes, path }, damage] = [read, damageOf(read)]
  const text = `${path} is damaged: ${damageText(damage)}, so the node starts only beside a member that has all its values; start that first, or restore a backup; ${salvageAdvice(path)}; ${asideAdvice(path)}`
  return {
    ...damage,
    copies: readPastDamage(bytes, book.owner).book.copies,
    error: dataError('damaged', text),
  }
}

const quoted = (path: string) =>
  process.platform === 'win32' ? `"${path}"` : `'${path.replaceAll("'", "'\\''")}'`

export function salvageAdvice(path: string): string {
  return `to keep what can be read: hearsay data salvage ${quoted(dirname(path))}`
}

function asideAdvice(path: string): string {
  const move = process.platform === 'win32' ? 'move' : 'mv'
  return `to start without it: ${move} ${quoted(path)} ${quoted(`${path}.old`)}`
}

export function refusalText(path: string, found: Refused, owner?: DiskOwner): string {
  switch (found.kind) {
    case 'foreign':
      return `${path} belongs to ${ownerText(found.found)}, but this is ${ownerText(owner ?? found.found)}; use that name and label`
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

export function dataError(reason: string, text: string, cause?: unknown): HearsayError {
  return new HearsayError('HEARSAY_DATA_DIR', text, { reason, cause })
}
