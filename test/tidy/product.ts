// Finds the files of `src` that only tests and checks use. Knip counts these as users, and it counts
// every file that an index names as loaded.

import { readFileSync } from 'node:fs'
import { resolveImport, type TidyFile } from './files.ts'

/** Files that run as processes, threads or pages, and declarations for the compiler. */
const PROGRAMS = /^src\/((agent|web)\/(.*\/)?(main|worker|still)\.tsx?|.*\.d\.ts)$/
const config = readFileSync(new URL('../../tsconfig.base.json', import.meta.url), 'utf8')
const ENTRIES = Object.entries<string[]>(JSON.parse(config).compilerOptions.paths)
  .filter(([name]) => name.startsWith('hearsay'))
  .flatMap(([, paths]) => paths.map((path) => path.slice('./'.length)))

/** The indexes of the layers, which also serve tests and checks. */
const INDEX = /^src\/(core|core\/wire|host|node|sim|sim\/network)\/index\.ts$/

export function unusedByProduct(files: ReadonlyMap<string, TidyFile>): readonly string[] {
  const sources = [...files.keys()].filter((path) => path.startsWith('src/') && !INDEX.test(path))
  const used = new Set([...ENTRIES, ...sources.filter((path) => PROGRAMS.test(path))])
  for (const path of used) {
    const file = files.get(path)
    if (file !== undefined) for (const next of usedBy(file, files)) used.add(next)
  }
  return sources.filter((path) => !used.has(path))
}

/** Behind an index, only those files count from which `file` takes a name. */
function usedBy(file: TidyFile, files: ReadonlyMap<string, TidyFile>): readonly string[] {
  const words = new Set(file.code.match(/\w+/g))
  const isTaken = (statement: string) =>
    /\{(.*)\}/s
      .exec(statement)?.[1]
      ?.split(',')
      .some((name) => words.has(lastWord(name))) ?? true
  return file.imports
    .flatMap((one) => resolveImport(file.path, one) ?? [])
    .flatMap((path) => {
      if (!INDEX.test(path)) return path
      const taken = files.get(path)?.imports.filter(({ text }) => isTaken(text)) ?? []
      return taken.flatMap((one) => resolveImport(path, one) ?? [])
    })
}

const lastWord = (text: string) => text.trim().split(' ').at(-1) ?? ''
