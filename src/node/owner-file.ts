// Marks a folder as used by a machine, and shows that it still is. A socket in a shared folder
// answers only on its own machine; processes on others see this file change every few seconds.

import { constants } from 'node:fs'
import { open, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { nodeCrypto } from './builtins.ts'
import { machineName } from './machine.ts'

const FILE = 'hearsay.owner.lock'
const BEAT_MS = 4000
/** Several writes, since a busy network drive may delay one. */
const WATCH_MS = 15_000
const LOOK_MS = 500
const BYTES_MAX = 1000

export interface OwnerOptions {
  /** Sockets do not work in this folder, so processes of this machine are detected the same way. */
  readonly always?: boolean
  /** How long to watch an unchanged file before its owner counts as gone. */
  readonly watchMs?: number
  readonly machine?: string
  /** Called if it has to watch the file. */
  readonly onWatch?: ((watchMs: number) => void) | undefined
}

/** Marks the folder as used by this process; returns the function that removes the file. */
export async function enterOwner(
  folder: string,
  machine = machineName(),
): Promise<() => Promise<void>> {
  const path = join(folder, FILE)
  const id = nodeCrypto().randomBytes(6).toString('hex')
  let beats = 0
  const write = async () => {
    // Remove a foreign link or pipe first, so that it is neither followed nor waited for.
    if (beats === 0) await rm(path, { force: true })
    const flags = beats === 0 ? 'wx' : constants.O_WRONLY | NOT_FOLLOWED
    const file = await open(path, flags, 0o600)
    try {
      await file.writeFile(`${machine} ${id} ${String(beats++).padStart(12, '0')}\n`)
    } finally {
      // Network drives show a change to others only once the file is closed.
      await file.close()
    }
  }
  await write()
  const timer = setInterval(() => void write().catch(() => undefined), BEAT_MS).unref()
  return async () => {
    clearInterval(timer)
    await rm(path, { force: true }).catch(() => undefined)
  }
}

/** Tells whether a process on another machine uses the folder, by watching for changes. */
export async function isOwnedElsewhere(
  folder: string,
  options: OwnerOptions = {},
): Promise<boolean> {
  const { always = false, watchMs = WATCH_MS, machine = machineName() } = options
  const path = join(folder, FILE)
  const first = await read(path)
  if (first === undefined || (!always && first.startsWith(`${machine} `))) return false
  options.onWatch?.(watchMs)
  for (let waitedMs = 0; waitedMs < watchMs; waitedMs += LOOK_MS) {
    await wait(LOOK_MS)
    const now = await read(path)
    if (now === undefined) return false
    if (now !== first) return true
  }
  return false
}

const NOT_FOLLOWED = (constants.O_NOFOLLOW ?? 0) | (constants.O_NONBLOCK ?? 0)

/** Undefined if there is no such file. */
async function read(path: string): Promise<string | undefined> {
  try {
    const file = await open(path, constants.O_RDONLY | NOT_FOLLOWED)
    try {
      if (!(await file.stat()).isFile()) return undefined
      const { buffer, bytesRead } = await file.read(Buffer.alloc(BYTES_MAX), 0, BYTES_MAX, 0)
      return buffer.toString('utf8', 0, bytesRead)
    } finally {
      await file.close()
    }
  } catch {
    return undefined
  }
}
