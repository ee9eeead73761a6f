// Gives each worker a data folder. In a reload the old worker still has its own, so the number of an
// instance cannot name the folder: a worker takes any that is free.

import { statSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { createNode } from 'hearsay'

const FOLDERS_MAX = 256

export async function createNodeIn(root, options) {
  const names = Array.from({ length: FOLDERS_MAX }, (_, number) => `${hostname()}-${number}`)
  const writtenMs = (name) =>
    statSync(join(root, name, 'hearsay.state'), { throwIfNoEntry: false })?.mtimeMs ?? 0
  // The newest first: after a stop of all workers, the spare folders lack the last writes.
  for (const name of names.sort((one, other) => writtenMs(other) - writtenMs(one))) {
    try {
      return await createNode({ ...options, name, state: { dataDir: join(root, name) } })
    } catch (error) {
      if (error.reason !== 'in-use') throw error
    }
  }
  throw new Error(`all ${FOLDERS_MAX} folders in ${root} are in use`)
}
