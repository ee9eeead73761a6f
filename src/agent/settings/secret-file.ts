// Reads and writes files with keys or tokens. Refuses a file that other users can change. They may
// read it only where this user cannot prevent that, as with secrets that containers mount. Files
// are written as a whole, so that a crash leaves the old content or the new. Modes mean nothing on
// Windows; there the user's profile folder protects the file.

import {
  chmodSync,
  chownSync,
  closeSync,
  constants,
  fstatSync,
  fsyncSync,
  lstatSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs'
import { nodeCrypto } from '../../node/builtins.ts'
import { CAN_FSYNC, NEW_FILE } from '../../node/sync-mode.ts'
import { CommandError, exits, reasonOf } from '../contract.ts'
import { readSmall } from './bounded-file.ts'
import { isOnReadOnlyMount } from './mounts.ts'

const SIZE_BYTES_MAX = 65_536

/** Flags that follow no link, and do not wait for the other end of a pipe. */
const PLAIN = constants.O_RDONLY | (constants.O_NOFOLLOW ?? 0) | (constants.O_NONBLOCK ?? 0)

/**
 * Reads a secret file. Throws a `CommandError` if other users can change or read it, or if it is
 * too large. With `plain` it also refuses links and pipes, but accepts a file that others can read.
 */
export function readSecretFile(
  path: string,
  platform: NodeJS.Platform,
  { plain = false }: { readonly plain?: boolean } = {},
): string {
  const file = orRefuse(path, () => openSync(path, plain ? PLAIN : 'r'))
  try {
    if (plain && !fstatSync(file).isFile()) {
      throw new CommandError(exits.usage, `${path} is not a regular file`)
    }
    if (platform !== 'win32') refuseIfOpen(path, fstatSync(file), plain)
    const text = orRefuse(path, () => readSmall(file, SIZE_BYTES_MAX))
    if (text !== undefined) return text
    throw new CommandError(exits.usage, `${path} is larger than 64 KiB, so it is not a key file`)
  } finally {
    closeSync(file)
  }
}

function orRefuse<T>(path: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw new CommandError(exits.usage, `cannot read ${path}: ${reasonOf(error)}`, undefined, error)
  }
}

function refuseIfOpen(
  path: string,
  facts: { readonly mode: number; readonly uid: number },
  mayBeRead: boolean,
): void {
  const ours = process.getuid?.()
  const isForeign = ours !== undefined && facts.uid !== ours && facts.uid !== 0
  const isOpen = (facts.mode & 0o022) !== 0
  // Containers mount secrets read-only; a file that this user can write was left open by mistake.
  const isExposed = !mayBeRead && facts.uid === ours && (facts.mode & 0o204) === 0o204
  if ((!isForeign && !isOpen && !isExposed) || isOnReadOnlyMount(path)) return
  if (isForeign) {
    const message = `${path} belongs to user ${facts.uid}, who can change it`
    throw new CommandError(exits.usage, message, `chown ${ours} ${path}`)
  }
  const may = isOpen ? 'change' : 'read'
  const message = `other users can ${may} ${path} (mode ${modeText(facts.mode)})`
  throw new CommandError(exits.usage, message, `chmod 600 ${path}`)
}

/** Returns the mode of a secret file if every user of this machine can read it; else undefined. */
export function modeReadableByAll(path: string, platform: NodeJS.Platform): string | undefined {
  if (platform === 'win32') return undefined
  const { mode } = statSync(path)
  return (mode & 0o004) !== 0 && !isOnReadOnlyMount(path) ? modeText(mode) : undefined
}

function modeText(mode: number): string {
  return (mode & 0o777).toString(8).padStart(4, '0')
}

/** Writes a file of mode 0600, completely or not at all. Its folder must exist. */
export function writeSecretFile(path: string, text: string): void {
  writeWhole(path, text, (temporary) => {
    // Some file systems ignore the mode at creation, so set it again.
    chmodSync(temporary, 0o600)
  })
}

/** Replaces an existing file, completely or not at all; it keeps its mode and owner. */
export function rewriteSecretFile(path: string, text: string): void {
  const { mode, uid, gid } = statSync(path)
  writeWhole(path, text, (temporary) => {
    const own = statSync(temporary)
    if (own.uid !== uid || own.gid !== gid) chownSync(temporary, uid, gid)
    chmodSync(temporary, mode & 0o777)
  })
}

function writeWhole(path: string, text: string, dress: (temporary: string) => void): void {
  // The move below would put a plain file in its place.
  if (lstatSync(path, { throwIfNoEntry: false })?.isFile() === false)
    throw new CommandError(exits.usage, `${path} is not a regular file`, 'name a plain file')
  const temporary = `${path}.${nodeCrypto().randomBytes(6).toString('hex')}`
  const file = openSync(temporary, NEW_FILE, 0o600)
  try {
    writeSync(file, text)
    if (CAN_FSYNC) fsyncSync(file)
  } finally {
    closeSync(file)
  }
  try {
    dress(temporary)
    renameSync(temporary, path)
  } catch (error) {
    rmSync(temporary, { force: true })
    throw error
  }
}
