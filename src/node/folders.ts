// Creates a folder and those above it, one by one. Node's own recursive way never returns if the
// system keeps saying that a folder does not exist, as Linux does below /proc. This runs once, at
// the start, so it is synchronous.

import { mkdirSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'

/**
 * Creates a folder that only this user may enter, unless it exists. Returns the topmost folder that
 * it created. Throws the errors of the system.
 */
export function makeFolders(folder: string): string | undefined {
  const missing: string[] = []
  for (let at = resolve(folder); !isThere(at) && at !== dirname(at); at = dirname(at)) {
    missing.unshift(at)
  }
  for (const path of missing) makeOne(path)
  if (!statSync(folder).isDirectory()) throw new Error('it exists, but is not a folder')
  return missing[0]
}

/** Returns the folder itself, or the nearest one above it that exists. Throws if that is a file. */
export function nearestFolder(folder: string): string {
  let at = resolve(folder)
  while (!isThere(at) && at !== dirname(at)) at = dirname(at)
  if (!statSync(at).isDirectory()) throw new Error(`${at} exists, but is not a folder`)
  return at
}

/** Unlike `existsSync`, it does not throw for a path that `node --permission` hides. */
export function isThere(path: string): boolean {
  try {
    statSync(path)
    return true
  } catch {
    // If the folder is hidden from us, we cannot create it either, and that error says why.
    return false
  }
}

/** Creates one folder, which another process may have created meanwhile. */
function makeOne(path: string): void {
  try {
    mkdirSync(path, { mode: 0o700 })
  } catch (error) {
    if (!isThere(path)) throw error
  }
}

/** A file may be missing or hidden, as under `node --permission`. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
