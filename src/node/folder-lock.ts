// Locks a folder for one process. The owner listens on a socket in the folder (a named pipe on
// Windows), which ends with the process, however that ends. So nothing depends on process numbers,
// which containers reuse, or on the age of a file. A socket without a listener is moved aside
// first, so that only one of two processes that find it gets the folder. Machines that share the
// folder detect each other by a second file (`owner-file.ts`).

import { type FileHandle, open, rename, symlink, unlink } from 'node:fs/promises'
import type { Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeCrypto, nodeNet } from './builtins.ts'
import { enterOwner, isOwnedElsewhere } from './owner-file.ts'

const FILE = 'hearsay.lock'
/** macOS has the shortest limit for a socket's path, 103 bytes; this leaves room for a suffix. */
const PATH_BYTES_MAX = 80
const TRIES = 5

/** Unlocks the folder. */
export type Unlock = () => Promise<void>

/**
 * Locks a folder, given by its real path; undefined if another process has it. Calls `onWatch` if
 * it has to wait to find out whether another machine uses the folder.
 */
export async function lockFolder(
  folder: string,
  onWatch?: (watchMs: number) => void,
): Promise<Unlock | undefined> {
  const unlock = await lockHere(folder)
  if (unlock === undefined || process.platform === 'win32') return unlock
  if (await isOwnedElsewhere(folder, { always: !unlock.hasSockets, onWatch })) {
    await unlock()
    return undefined
  }
  const withdraw = await enterOwner(folder)
  return async () => {
    await withdraw()
    await unlock()
  }
}

/** Locks a folder among the processes of this machine. */
export async function lockHere(
  folder: string,
): Promise<(Unlock & { hasSockets?: boolean }) | undefined> {
  if (process.platform === 'win32') return await take(pipeOf(folder), 'pipe')
  const short = await shortPath(folder)
  const { unlock, hasSockets } = await takeSocket(folder, short)
  if (unlock === undefined) return void (await short.close())
  return Object.assign(() => unlock().then(short.close), { hasSockets })
}

async function takeSocket(folder: string, short: ShortPath) {
  try {
    return { unlock: await take(join(short.path, FILE), 'file'), hasSockets: true }
  } catch {
    // Some file systems of containers and network drives do not support sockets.
    return { unlock: await take(elsewhereOf(folder), 'file'), hasSockets: false }
  }
}

/** Tells whether a process has locked the folder, given by its real path. */
export async function isFolderTaken(folder: string): Promise<boolean> {
  return (
    (await isLockedHere(folder)) ||
    (process.platform !== 'win32' && (await isOwnedElsewhere(folder)))
  )
}

export async function isLockedHere(folder: string): Promise<boolean> {
  if (process.platform === 'win32') return await isHeld(pipeOf(folder))
  const short = await shortPath(folder)
  try {
    const held = await Promise.all([join(short.path, FILE), elsewhereOf(folder)].map(isHeld))
    return held.includes(true)
  } finally {
    await short.close()
  }
}

interface ShortPath {
  readonly path: string
  /** Call it when the path is no longer needed. */
  readonly close: () => Promise<void>
}

/** Returns another path to the folder if its own is too long for a socket. */
async function shortPath(folder: string): Promise<ShortPath> {
  if (Buffer.byteLength(join(folder, FILE)) <= PATH_BYTES_MAX) {
    return { path: folder, close: async () => undefined }
  }
  if (process.platform === 'linux') {
    const handle: FileHandle = await open(folder, 'r')
    return { path: `/proc/self/fd/${handle.fd}`, close: async () => await handle.close() }
  }
  const path = join(tmpdir(), `hearsay-${nodeCrypto().randomBytes(6).toString('hex')}`)
  await symlink(folder, path)
  return { path, close: async () => await unlink(path).catch(() => undefined) }
}

function pipeOf(folder: string): string {
  return `\\\\.\\pipe\\hearsay-${hashOf(folder.toLowerCase())}`
}

function elsewhereOf(folder: string): string {
  return join(tmpdir(), `hearsay-${hashOf(folder)}.lock`)
}

function hashOf(text: string): string {
  return nodeCrypto().createHash('sha256').update(text).digest('hex').slice(0, 24)
}

async function take(path: string, kind: 'pipe' | 'file'): Promise<Unlock | undefined> {
  for (let tries = 0; tries < TRIES; tries++) {
    const server = await listen(path)
    if (server !== undefined) return () => new Promise((resolve) => server.close(() => resolve()))
    if (kind === 'pipe' || (await isHeld(path)) || !(await moveAside(path))) return undefined
  }
  return undefined
}

/** Listens on a path; undefined if the path exists, even if its process has ended. */
function listen(path: string): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = nodeNet().createServer((socket) => socket.destroy())
    // The lock lasts as long as the process, but does not keep the process running.
    server.unref()
    // The listener stays: a failed accept is an error too, and does not affect the lock.
    server.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(undefined)
      else reject(error)
    })
    server.listen({ path, exclusive: true }, () => resolve(server))
  })
}

/** Tells whether a process listens on a path. Only a clear refusal counts as no. */
function isHeld(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = nodeNet().createConnection(path)
    socket.once('connect', () => {
      socket.destroy()
      resolve(true)
    })
    socket.once('error', ({ code }: NodeJS.ErrnoException) => {
      resolve(code !== 'ECONNREFUSED' && code !== 'ENOENT')
    })
  })
}

/** Moves a socket without a listener aside. False if it has one after all: another was quicker. */
async function moveAside(path: string): Promise<boolean> {
  const aside = `${path}.${nodeCrypto().randomBytes(4).toString('hex')}`
  try {
    await rename(path, aside)
  } catch {
    // Another process has moved it; the next try shows which one has the folder.
    return true
  }
  if (await isHeld(aside)) {
    await rename(aside, path)
    return false
  }
  await unlink(aside)
  return true
}
