// Finds the user's state folder for hearsay, which holds the automatic key and the list of running agents.

import { accessSync, constants } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { nearestFolder } from './folders.ts'

/**
 * Returns `$XDG_STATE_HOME/hearsay`, `~/.local/state/hearsay` or `%LOCALAPPDATA%\hearsay`; it may not exist yet.
 * A container's user often has no home, or cannot write to it. Then it is the temporary state folder.
 */
export function stateFolder(
  env: Readonly<Record<string, string | undefined>> = process.env,
  platform: NodeJS.Platform = process.platform,
): string {
  const isWindows = platform === 'win32'
  const given = isWindows ? env.LOCALAPPDATA : env.XDG_STATE_HOME
  if (given) return join(given, 'hearsay')
  const home = (isWindows ? undefined : env.HOME) ?? homeFolder()
  const folder = join(home, isWindows ? 'AppData/Local' : '.local/state', 'hearsay')
  return home !== '' && isWritable(folder) ? folder : temporaryStateFolder()
}

/** Another user may have made this folder first, so check the owner of each file in it. */
export function temporaryStateFolder(): string {
  return join(tmpdir(), `hearsay-${process.getuid?.() ?? 0}`)
}

/** Returns the home folder; empty if there is none, for which Node throws an error. */
function homeFolder(): string {
  try {
    return homedir()
  } catch {
    return ''
  }
}

/** Tells whether the folder can be written, or created. */
function isWritable(folder: string): boolean {
  try {
    accessSync(nearestFolder(folder), constants.W_OK)
    return true
  } catch {
    return false
  }
}
