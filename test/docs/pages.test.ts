// Tests that the links, commands, flags, scripts and files which the pages name exist, and that no link leaves the package.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { describe, expect, test } from 'vitest'
import { programs } from '../../scripts/programs.mjs'
import { commonFlags, fullCommandRows, rowOf } from '../../src/agent/catalog.ts'
import { brokenLinks, codeSpans, files, links, type Page, page, pages, root } from './pages.ts'

interface Manifest {
  readonly version: string
  readonly files: readonly string[]
  readonly scripts: Readonly<Record<string, string>>
}

const all = pages()
const manifest: Manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const sources = ['src', 'test', 'bench', 'verify', 'docs', 'scripts'].flatMap(files)

/** Code of a page that people may type: spans, and lines of blocks for the shell. */
function typed({ blocks, ...rest }: Page): readonly string[] {
  const shell = blocks.filter(({ language }) => language === 'sh' || language === '')
  return [...codeSpans({ blocks, ...rest }), ...shell.flatMap(({ code }) => code.split('\n'))]
}

describe('links', () => {
  const inFolders = ['deploy/README.md', ...exampleReadmes()].map(page)
  for (const { path, prose } of [...all, ...inFolders]) {
    test(`of ${path} have a target`, () => expect(brokenLinks(path, prose)).toEqual([]))
  }
})

describe('links of the package', () => {
  const shipped = ['README.md', 'LICENSE', 'package.json', ...manifest.files]
  const isShipped = (path: string) => shipped.some((one) => `${path}/`.startsWith(`${one}/`))
  const outside = ({ path, prose }: Pick<Page, 'path' | 'prose'>) =>
    links(prose)
      .map((target) =>
        posix.join(posix.dirname(path), target.split('#')[0] || posix.basename(path)),
      )
      .filter((target) => !isShipped(target))
      .map((target) => `${path}: ${target}`)

  test('stay inside it: name any other file in backticks', () => {
    const others = ['llms.txt', 'deploy/README.md', ...exampleReadmes()].map(page)
    const texts = [...all, ...others].filter(({ path }) => isShipped(path))
    expect(texts.flatMap(outside)).toEqual([])
  })

  test('may not lead to the sources, which it lacks', () => {
    const prose = '[a](../src/index.ts) [b](api.md#x) [c](#y) <img src="../bench/a.png">'
    expect(outside({ path: 'docs/guide.md', prose })).toEqual([
      'docs/guide.md: src/index.ts',
      'docs/guide.md: bench/a.png',
    ])
  })
})

function exampleReadmes(): readonly string[] {
  const paths = readdirSync(join(root, 'examples')).map((name) => `examples/${name}/README.md`)
  return ['examples/README.md', ...paths.filter((path) => existsSync(join(root, path)))]
}

describe('commands in the pages', () => {
  test('of hearsay exist, with their flags', () => {
    const wrong = all.flatMap((one) =>
      typed(one).flatMap((text) => wrongCommand(text).map((why) => `${one.path}: ${text}: ${why}`)),
    )
    expect(wrong).toEqual([])
  })

  test('use npx for hearsay only after they have installed it, since npx would ask the registry', () => {
    const others = [...exampleReadmes(), ...files('deploy')]
    const early = [...all, ...others.map(page)].filter(({ text }) => {
      const [first] = /npx hearsay |npm ci\b|npm install \S*hearsay-/.exec(text) ?? []
      return first === 'npx hearsay '
    })
    expect(early.map(({ path }) => path)).toEqual([])
  })

  test('are existing benchmarks and checks', () => {
    const named = pages().flatMap(({ text }) => [
      ...text.matchAll(/npm run (bench|verify) ([a-z][\w-]*)/g),
    ])
    const unknown = named.filter(([, folder = '', name = '']) => !programs[folder]?.[name])
    expect(unknown.map(([command]) => command)).toEqual([])
  })

  test('are existing npm scripts', () => {
    const wrong = all.flatMap((one) =>
      typed(one)
        .map((text) => /^npm run (?:--\S+ )*([\w:-]+)/.exec(text.trim())?.[1])
        .filter((name) => name !== undefined && manifest.scripts[name] === undefined)
        .map((name) => `${one.path}: npm run ${name}`),
    )
    expect(wrong).toEqual([])
  })

  test('have existing files', () => {
    const isFile = (text: string) => /^[\w.-]+(?:\/[\w.-]+)*\.(?:ts|mjs|svg)$/.test(text)
    const exists = (text: string) =>
      sources.some((path) => path === text || path.endsWith(`/${text}`)) ||
      existsSync(join(root, text))
    const wrong = all.flatMap((one) =>
      codeSpans(one)
        .filter((text) => isFile(text) && !exists(text) && !INVENTED.includes(text))
        .map((text) => `${one.path}: ${text}`),
    )
    expect(wrong).toEqual([])
  })
})

test('tarballs and images in the pages and in deploy have the version of the package', () => {
  const texts = [...all, ...files('deploy').map(page)].map(({ text }) => text).join('\n')
  expect(new Set(texts.match(/(?<=hearsay[-:])\d+\.\d+\.\d+/g))).toEqual(
    new Set([manifest.version]),
  )
})

/** Files that readers are asked to make. */
const INVENTED: readonly string[] = ['hello.mjs', 'alive.mjs', 'instrumentation.mjs']

const COMMON_FLAGS = [...flagsOf(commonFlags), '--help']
const ROWS = await fullCommandRows()

function flagsOf(rows: readonly { readonly flags: string }[]): readonly string[] {
  return rows.flatMap(({ flags }) => flags.split(/[\s,]+/))
}

function wrongCommand(text: string): readonly string[] {
  const words = /^(?:npx )?hearsay ([\w-].*)$/.exec(text.trim())?.[1]?.split(/\s+/)
  const [name = '', ...rest] = words ?? []
  if (words === undefined || name.startsWith('-')) return []
  const row = rowOf(words)
  if (row === undefined) return ['no such command']
  const known = flagsOf(ROWS.find((one) => one.name === row.name)?.flags ?? [])
  return rest
    .filter((word) => /^--?[a-z]/.test(word))
    .filter((word) => !known.includes(word) && !COMMON_FLAGS.includes(word))
    .map((word) => `no such flag: ${word}`)
}
