// Loads a copy of a built package, so that one process can play the same application on several of them.
// The copy may have edits, and its virtual clusters can span zones.

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { expressStore } from 'hearsay/limits'
import type { SimCluster, SimClusterOptions } from 'hearsay/testing'
import { buildLastRelease } from './last-release.ts'

export type Build = 'today' | 'last release'

export interface Edit {
  /** A path in `dist`. */
  readonly file: string
  readonly from: string
  readonly to: string
}

export interface Cluster extends SimCluster {
  /** Sets the least delay of one direction. */
  delay(from: string, to: string, ms: number): void
}

export interface Library {
  readonly simCluster: (options: SimClusterOptions) => Promise<Cluster>
  readonly expressStore: typeof expressStore
}

const ZONES: Edit = {
  file: 'testing/index.js',
  from: '#keyOf(name) {',
  to: `delay(from, to, delayMinMs) {
    this.#network.change({ delayMinMs }, { from: this.#keyOf(from), to: this.#keyOf(to) })
  }
  #keyOf(name) {`,
}

export async function loadLibrary(build: Build, edits: readonly Edit[] = []): Promise<Library> {
  const dist = build === 'today' ? 'dist' : buildLastRelease()
  const copy = mkdtempSync(resolve('build/library-'))
  const load = (file: string) => import(pathToFileURL(join(copy, file)).href)
  try {
    const filter = (path: string) => !/(\.map|\/types|\/commonjs)$/.test(path)
    cpSync(dist, copy, { recursive: true, filter })
    for (const edit of [ZONES, ...edits]) apply(edit, copy)
    return { ...(await load('testing/index.js')), ...(await load('adapters/limits.js')) }
  } finally {
    rmSync(copy, { recursive: true })
  }
}

function apply({ file, from, to }: Edit, folder: string): void {
  const parts = readFileSync(join(folder, file), 'utf8').split(from)
  if (parts.length !== 2)
    throw new Error(`${file} has '${from}' ${parts.length - 1} times, not once; update that edit`)
  writeFileSync(join(folder, file), parts.join(to))
}

/** Waits in virtual time. */
export function sleep(cluster: SimCluster, ms: number): Promise<void> {
  return new Promise((done) => cluster.after(Math.max(0, ms), done))
}
