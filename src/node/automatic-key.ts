// The key of all nodes of this user that have no keyring. It is a file in the user's state folder.
//
// The first node creates it. Processes that start together each write a draft, and link it to the final name.
// Only one link succeeds, and all read the final name. So nobody sees half a key, and no key is replaced.

import { constants } from 'node:fs'
import { link, open, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { readKeyText } from '../host/base/key-text.ts'
import { codeOf } from '../host/base/thrown.ts'
import { nodeCrypto } from './builtins.ts'
import { flush } from './disk-file.ts'
import { isThere, makeFolders } from './folders.ts'
import { stateFolder, temporaryStateFolder } from './state-folder.ts'
import { NEW_FILE } from './sync-mode.ts'

/** Flags that follow no link, and do not wait for the other end of a pipe. */
const PLAIN = constants.O_RDONLY | (constants.O_NOFOLLOW ?? 0) | (constants.O_NONBLOCK ?? 0)

/** Returns the key of the first folder that can keep it private, if there is one, and the problem of each folder before it. */
export async function automaticKey(
  folders: readonly string[] = [stateFolder(), temporaryStateFolder()],
): Promise<{ readonly key?: Uint8Array; readonly problems: readonly string[] }> {
  const problems: string[] = []
  for (const folder of new Set(folders)) {
    const file = join(folder, 'automatic.key')
    try {
      makeFolders(folder)
      if (!isThere(file)) await create(file)
      return { key: await read(file), problems }
    } catch (error) {
      problems.push(`${file}: ${codeOf(error) || (error as Error).message}`)
    }
  }
  return { problems }
}

async function create(file: string): Promise<void> {
  const { randomBytes } = nodeCrypto()
  const draft = `${file}.${randomBytes(8).toString('hex')}`
  const handle = await open(draft, NEW_FILE, 0o600)
  try {
    await handle.writeFile(`${randomBytes(32).toString('base64')}\n`)
    await flush(handle, 'sync')
    await link(draft, file)
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error
  } finally {
    await handle.close()
    // A virus scanner may hold the draft. It is as private as the key.
    await rm(draft).catch(() => {})
  }
}

async function read(file: string): Promise<Uint8Array> {
  const handle = await open(file, PLAIN)
  try {
    const { uid, mode } = await handle.stat()
    // Windows has neither; there the user's profile folder protects the file.
    if (process.geteuid && (uid !== process.geteuid() || (mode & 0o077) !== 0))
      throw new Error('other users have access to it, so delete it')
    const reading = readKeyText(await handle.readFile('utf8'))
    if (!reading.ok) throw new Error('it holds no key, so delete it')
    return reading.key
  } finally {
    await handle.close()
  }
}
