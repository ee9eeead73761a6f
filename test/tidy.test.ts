// The house rules that a machine can check: layers, cycles, time and random numbers, sizes, opening
// comments, leftovers, dangerous calls, and what `import 'hearsay'` drags in. Each failure
// names the file, the line, and what to do.

import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { packageOf, readFiles, resolveImport, type TidyFile } from './tidy/files.ts'
import { HOST_FOLDERS, layerOf, liesIn } from './tidy/layers.ts'
import { unusedByProduct } from './tidy/product.ts'
import { type Import, lineAt } from './tidy/source.ts'

const FILE_LINES_MAX = 500
const FUNCTION_LINES_MAX = 70

/** Tables that may be longer than a file of code: they are read by row, not from top to bottom. */
const LONG_TABLES: readonly string[] = [
  'src/core/wire/messages.ts',
  'src/core/wire/serf-messages.ts',
  'src/core/contract/config.ts',
]

/** Files that may build a regular expression at run time, each with the reason. */
const REGEXP_BUILDERS: Readonly<Record<string, string>> = {
  'src/adapters/value-types.ts': 'restores a value that a member sent, and never runs it',
  'src/agent/patterns.ts': 'filters of the command line, anchored, typed by the operator',
  'src/core/serf/patterns.ts': 'filters of Serf queries, bounded in length and work',
}

const files = readFiles(['src', 'test', 'bench', 'verify'])
const fileByPath = new Map(files.map((file) => [file.path, file]))

describe('the layers', () => {
  test('import only from lower layers', () => {
    expect(files.flatMap(forbiddenImports)).toEqual([])
  })

  test('no file is part of an import cycle', () => {
    expect(findCycles(fileByPath.keys(), (path) => neighbours(path, false))).toEqual([])
  })

  test.each(['src/core', 'src/host'])(
    'no folders of %s form a cycle, not even by types',
    (layer) => {
      const paths = [...fileByPath.keys()].filter((path) => liesIn(path, [layer]))
      const importedBy = (folder: string) =>
        new Set(
          paths
            .filter((path) => dirname(path) === folder)
            .flatMap((path) => neighbours(path, false).map(dirname))
            .filter((other) => other !== folder),
        )
      expect(findCycles(paths.map(dirname), importedBy)).toEqual([])
    },
  )

  test('a folder of the host imports only from those below it', () => {
    const floorOf = (path: string) => HOST_FOLDERS.indexOf(path.split('/')[2] ?? '')
    const inFolders = [...fileByPath.keys()].filter((path) => /^src\/host\/.*\//.test(path))
    expect(inFolders.filter((path) => floorOf(path) < 0)).toEqual([])
    const upwards = inFolders.flatMap((path) =>
      neighbours(path, false)
        .filter((target) => liesIn(target, ['src/host']))
        .filter((target) => floorOf(target) < 0 || floorOf(target) > floorOf(path))
        .map((target) => `${path} → ${target}: move what both need one folder down`),
    )
    expect(upwards).toEqual([])
  })

  test('the product uses every file of src', () => {
    expect(unusedByProduct(fileByPath), 'Move these files to verify or test.').toEqual([])
  })

  test('failure detection loads at most 51 files', () => {
    expect(loadedBy('src/core/kernel/members/probing.ts').size).toBeLessThanOrEqual(51)
  })

  test("import 'hearsay' loads only these small packages, which are built in", () => {
    const loaded = packagesLoadedBy('src/index.ts')
    expect(
      loaded,
      'The library must start without the agent’s packages: move the import to src/agent, or make it a type import.',
    ).toEqual(['@noble/hashes', 'damerau-levenshtein', 'ipaddr.js'])
  })
})

describe('replicated state', () => {
  const steps = files.filter(({ path }) => liesIn(path, ['src/core/replication']))
  const using = (pattern: RegExp) =>
    steps.filter(({ code }) => pattern.test(code)).map(({ path }) => path.split('/').at(-1))

  test('one file turns changes into events; two others only warn of members', () => {
    expect(using(/\bnotify\(/).sort()).toEqual(['heartbeats.ts', 'reactions.ts', 'slot-checks.ts'])
  })

  test('one file sets timers, and one sends packets', () => {
    expect(using(/\b(?:timers\.set|setTimer)\(/)).toEqual(['tasks.ts'])
    expect(using(/\boutbox\.send\(/)).toEqual(['rumor-packets.ts'])
  })
})

describe('time and random numbers', () => {
  const clock = ['src/host/base/clock.ts', 'src/web/clock.ts']
  const measuring = ['bench', 'verify', 'test/interop', 'test/tidy.test.ts']

  test('no random numbers come from outside the seeded generator', () => {
    const advice = 'take a Random as an argument; its seed is drawn in src/host/base/clock.ts'
    expect(calls(/\bMath\.random\b/g, [], advice)).toEqual([])
  })

  test('every property test has a seed', async () => {
    const setup = 'test/property-seed.ts'
    expect(await fc.sample(fc.nat())).toEqual(await fc.sample(fc.nat()))
    const advice = 'this drops the seed; pass the options to fc.assert'
    expect(calls(/\b(?:resetC|c)onfigureGlobal\(/g, [setup], advice)).toEqual([])
  })

  test('every property test is awaited', () => {
    const advice = 'await it, since the test ends before its cases have run'
    expect(calls(/(?<!await )\bfc\.assert\(/g, [], advice)).toEqual([])
  })

  test('time is an argument', () => {
    const advice = 'take `now` as an argument, or a Clock (src/host/base/clock.ts)'
    const words = /\bDate\.now\b|\bperformance\.(?:now|timeOrigin)\b|\bnew Date\(\)/g
    // Real schedulers follow the wall clock.
    const scheduled = 'test/examples/postgres/billing.ts'
    expect(calls(words, [...clock, ...measuring, scheduled], advice)).toEqual([])
  })

  test('no test sleeps outside the folders that open ports', () => {
    const advice = 'drive the core or the simulator by virtual time instead'
    const allowed = ['src', ...measuring, 'test/node', 'test/agent']
    expect(calls(/\bsetTimeout\(|\bsetInterval\(/g, allowed, advice)).toEqual([])
  })
})

describe('sizes', () => {
  test(`a file has at most ${FILE_LINES_MAX} lines`, () => {
    const long = files
      .filter((file) => !LONG_TABLES.includes(file.path))
      .map((file) => ({ path: file.path, lines: file.text.split('\n').length - 1 }))
      .filter((file) => file.lines > FILE_LINES_MAX)
      .map((file) => `${file.path}: ${file.lines} lines; find the part in it that wants a file`)
    expect(long).toEqual([])
  })

  test(`a function has at most ${FUNCTION_LINES_MAX} lines`, () => {
    const long = files.flatMap(({ path, text, code, functions }) =>
      functions
        .filter(({ start, end }) => text.slice(start, end).split('\n').length > FUNCTION_LINES_MAX)
        .filter(({ start }) => !/\bdescribe\w*[.(].*$/.test(code.slice(0, start)))
        .map(({ start }) => `${path}:${lineAt(text, start)}: name its steps and split it`),
    )
    expect(long).toEqual([])
  })
})

describe('style', () => {
  test('each source file opens with a comment about its job', () => {
    const bare = files
      .filter((file) => !/^(?:#![^\n]*\n)?\/\//.test(file.text))
      .map(
        (file) => `${file.path}:1: open with two to six lines: its job, what it leaves to others`,
      )
    expect(bare).toEqual([])
  })

  test('no file has leftovers', () => {
    const left = files.flatMap((file) =>
      file.comments
        .filter((comment) => /\b(?:TODO|FIXME|XXX|HACK)\b/.test(comment.value))
        .map(
          (comment) =>
            `${file.path}:${lineAt(file.text, comment.start)}: do it, or write it down as an issue`,
        ),
    )
    expect(left).toEqual([])
  })

  test('exports are named', () => {
    expect(calls(/\bexport default\b/g, [], 'export it by name')).toEqual([])
  })

  test('exports are constants', () => {
    expect(calls(/\bexport (?:let|var)\b/g, [], 'export a function that returns it')).toEqual([])
  })

  test('no code is created from strings', () => {
    const advice = 'there is always a plainer way; text becomes data, never code'
    expect(calls(/\beval\s*\(|\bnew Function\b|(?<![.\w])Function\(/g, [], advice)).toEqual([])
  })

  test('the library recognizes errors of another realm', () => {
    const found = calls(
      /\binstanceof Error\b/g,
      ['src/host/base/thrown.ts'],
      'use src/host/base/thrown.ts',
    )
    expect(found.filter((line) => /^src\/(?:host|node|adapters)\//.test(line))).toEqual([])
  })

  test('no module keeps state by the identity of a node', () => {
    // Health belongs to the given object, since a wrapper may have its own `ready`.
    const allowed = ['src/agent/health.ts']
    const found = calls(
      /\bWeak(?:Map|Set)<Node\b/g,
      allowed,
      'use ofNode of src/host/base/copies.ts',
    )
    expect(found.filter((line) => line.startsWith('src/'))).toEqual([])
  })

  test('no shell is started', () => {
    const shells = files.flatMap((file) =>
      file.imports
        .filter((one) => one.from === 'node:child_process' && /\bexec(?:Sync)?\b/.test(one.text))
        .map((one) => `${file.path}:${one.line}: use spawn or execFile with a list of arguments`),
    )
    expect(shells).toEqual([])
  })

  test('regular expressions are literals', () => {
    const advice = 'write it as a literal, or add the file with its reason to REGEXP_BUILDERS'
    const built = calls(/\bnew RegExp\(|(?<![.\w])RegExp\(/g, Object.keys(REGEXP_BUILDERS), advice)
    expect(built).toEqual([])
  })
})

function forbiddenImports(file: TidyFile): readonly string[] {
  const problems: string[] = []
  for (const one of file.imports) {
    const problem = judge(file, one)
    if (problem !== undefined) problems.push(`${file.path}:${one.line}: '${one.from}': ${problem}`)
  }
  return problems
}

function judge(file: TidyFile, one: Import): string | undefined {
  const layer = layerOf(file.path)
  if (layer === undefined) return 'this folder has no row in test/tidy/layers.ts: add one'
  const target = resolveImport(file.path, one)
  if (target === undefined) {
    if (one.from.startsWith('node:')) {
      return layer.node ? undefined : 'no Node here: take it as an argument from src/node'
    }
    const name = packageOf(one.from)
    return layer.npm.includes(name)
      ? undefined
      : `package ${name} is not for ${layer.folder}: see the table of layers in docs/internals/architecture.md`
  }
  if (!fileByPath.has(target) && !existsSync(target))
    return 'no such file: write the path with its .ts'
  if (layerOf(target)?.folder === layer.folder) return undefined
  if (liesIn(target, layer.may)) return undefined
  if (one.typeOnly && liesIn(target, layer.mayTypes ?? [])) return undefined
  return `${layer.folder} may not import ${target}: let the layer above carry the value`
}

function calls(pattern: RegExp, allowed: readonly string[], advice: string): readonly string[] {
  return files
    .filter((file) => !liesIn(file.path, allowed))
    .flatMap((file) =>
      [...file.code.matchAll(pattern)].map(
        (match) => `${file.path}:${lineAt(file.text, match.index)}: ${match[0]}: ${advice}`,
      ),
    )
}

function findCycles(
  paths: Iterable<string>,
  importsOf: (path: string) => Iterable<string>,
): readonly string[] {
  const done = new Set<string>()
  const cycles: string[] = []
  const visit = (path: string, trail: readonly string[]): void => {
    const start = trail.indexOf(path)
    if (start >= 0) {
      cycles.push(
        `${[...trail.slice(start), path].join(' → ')}: move what both need one layer down`,
      )
      return
    }
    if (done.has(path)) return
    for (const next of importsOf(path)) visit(next, [...trail, path])
    done.add(path)
  }
  for (const path of paths) visit(path, [])
  return cycles
}

/** The files that a file imports; with `runtime`, only those it also loads. */
function neighbours(path: string, runtime: boolean): readonly string[] {
  const imports = fileByPath.get(path)?.imports ?? []
  return imports
    .filter((one) => !(runtime && one.typeOnly))
    .map((one) => resolveImport(path, one))
    .filter((target) => target !== undefined)
}

function loadedBy(entry: string): ReadonlySet<string> {
  const paths = new Set([entry])
  for (const path of paths) for (const next of neighbours(path, true)) paths.add(next)
  return paths
}

function packagesLoadedBy(entry: string): readonly string[] {
  const packages = new Set<string>()
  for (const path of loadedBy(entry)) {
    for (const one of fileByPath.get(path)?.imports ?? []) {
      const foreign = !one.typeOnly && !one.from.startsWith('.') && !one.from.startsWith('node:')
      if (foreign) packages.add(packageOf(one.from))
    }
  }
  return [...packages].sort()
}
