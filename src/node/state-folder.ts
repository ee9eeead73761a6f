// Finds the folders for the automatic key, the list of running agents, and the default data folders.

import { accessSync, constants } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { isAbsolute, join, resolve } from 'node:path'
import { attempt, nearestFolder } from './folders.ts'

type Environment = Readonly<Record<string, string | undefined>>

export interface DataPlaces {
  /** The state folder that a node writes to. */
  readonly place: string
  /** Earlier processes may have written to these. */
  readonly others: readonly string[]
  /** Those of them that it would have preferred. */
  readonly unusable: readonly string[]
}

/**
 * Returns `$XDG_STATE_HOME/hearsay`, `~/.local/state/hearsay` or `%LOCALAPPDATA%\hearsay`; it may not exist yet.
 * A container's user often has no home, or cannot write to it. Then it is the temporary state folder.
 */
export function stateFolder(env: Environment = process.env, platform = process.platform): string {
  const home = homeStateFolder(env, platform)
  return givenFolder(env, platform) ?? (isWritable(home) ? home : temporaryStateFolder())
}

/** The state folder in the user's home, if `stateFolder` has passed over it. */
export function unusableHome(): string | undefined {
  const isTemporary = stateFolder() === temporaryStateFolder()
  return isTemporary ? homeStateFolder(process.env, process.platform) : undefined
}

/** Data prefers the folder of a systemd unit. The key and the agents do not, since the user's other processes need them. */
export function dataPlaces(): DataPlaces {
  const { env, platform } = process
  const given = givenFolder(env, platform)
  if (given !== undefined) return { place: given, others: [], unusable: [] }
  const [ofUnit] = env.STATE_DIRECTORY?.split(':') ?? []
  const lasting = [...(ofUnit ? [join(ofUnit, 'hearsay')] : []), homeStateFolder(env, platform)]
  const all = [...lasting, temporaryStateFolder()]
  const place = lasting.find(isWritable) ?? temporaryStateFolder()
  const relative = env.XDG_STATE_HOME ? [join(env.XDG_STATE_HOME, 'hearsay')] : []
  const others = new Set([...all, ...relative].flatMap((one) => attempt(() => resolve(one)) ?? []))
  others.delete(resolve(place))
  return { place, others: [...others], unusable: all.slice(0, all.indexOf(place)) }
}

/** The XDG specification ignores a relative path, which would follow the working folder. */
function givenFolder(env: Environment, platform: NodeJS.Platform): string | undefined {
  if (platform === 'win32') return env.LOCALAPPDATA ? join(env.LOCALAPPDATA, 'hearsay') : undefined
  const { XDG_STATE_HOME: given = '' } = env
  return isAbsolute(given) ? join(given, 'hearsay') : undefined
}

/** Without a home, for which Node throws an error, this is a relative path that begins with `~`. */
function homeStateFolder(env: Environment, platform: NodeJS.Platform): string {
  const isWindows = platform === 'win32'
  const home = (isWindows ? undefined : env.HOME) ?? attempt(homedir)
  return join(home || '~', isWindows ? 'AppData/Local' : '.local/state', 'hearsay')
}

/** Another user may have made this folder first, so check the owner of each file in it. */
export function temporaryStateFolder(): string {
  return join(tmpdir(), `hearsay-${process.getuid?.() ?? 0}`)
}

/** Tells whether the folder can be written, or created. */
function isWritable(folder: string): boolean {
  try {
    accessSync(nearestFolder(folder), constants.W_OK)
    return isAbsolute(folder)
  } catch {
    return false
  }
}
