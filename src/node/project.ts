// Says which project a process belongs to, so that it finds the default data folders of its predecessors and of no others.
//
// A project has a label and a folder. One with a key is known by that key and the name of its package instead of the
// folder, since some deployments put each release into a new one.

import { readFileSync, realpathSync, statSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { nodeCrypto } from './builtins.ts'
import { attempt } from './folders.ts'

export interface Project {
  readonly label: string
  /** The folder of its package.json, or else of its program. */
  readonly path: string
  readonly packageName: string | undefined
  /** Digests of the keys that the application has given. */
  readonly keys: readonly string[]
}

export function projectOf(label: string, keyring: readonly Uint8Array[]): Project {
  return { label, ...packageAround(programFolder()), keys: keyring.map(digestOf) }
}

/** The nearest folder with a package.json that has a name. A build may write others, with only a `type`. */
export function packageAround(folder: string): Pick<Project, 'path' | 'packageName'> {
  for (let path = folder; ; path = dirname(path)) {
    const name = attempt(
      () => JSON.parse(readFileSync(join(path, 'package.json'), 'utf8').trim()).name,
    )
    if (typeof name === 'string') return { path, packageName: name }
    if (path === dirname(path)) return { path: folder, packageName: undefined }
  }
}

/** A tool such as `next` or `jest` lies elsewhere than the project that it runs in. */
function programFolder(): string {
  const program = attempt(() => realpathSync(process.argv[1] ?? ''))
  const isOwn = process.argv[1] && program && !program.split(sep).includes('node_modules')
  if (!isOwn) return attempt(() => process.cwd()) ?? sep
  // `node .` names a folder.
  return attempt(() => statSync(program).isDirectory()) ? program : dirname(program)
}

/** The name of the folder with the state of all projects that only a key can tell apart. */
export function groupOf({ keys, label, packageName, path }: Project): string {
  return digestOf(JSON.stringify([label, keys.length > 0 ? (packageName ?? path) : path]))
}

/** Processes of one group belong together if they share a key, as during a rotation, or have none. */
export function sharesKey(one: Project, other: Project): boolean {
  return (
    one.keys.length + other.keys.length === 0 || one.keys.some((key) => other.keys.includes(key))
  )
}

export function digestOf(value: string | Uint8Array): string {
  return nodeCrypto()
    .createHash('sha256')
    .update('hearsay project')
    .update(value)
    .digest('hex')
    .slice(0, 16)
}
