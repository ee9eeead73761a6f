// Tests statements of the pages: links, commands, flags, scripts and files exist, and the protocol
// page is complete.

import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'
import { describe, expect, test } from 'vitest'
import { programs } from '../../scripts/programs.mjs'
import { commonFlags, fullCommandRows, rowOf } from '../../src/agent/catalog.ts'
import { TAG } from '../../src/core/wire/index.ts'
import { layers } from '../tidy/layers.ts'
import { anchors, codeSpans, files, type Page, page, pages, root } from './pages.ts'

interface Manifest {
  readonly version: string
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
  for (const one of all) {
    test(`of ${one.path} have a target`, () => {
      const targets = [...one.prose.matchAll(/\]\(([^)\s]+)\)/g)].map(([, target = '']) => target)
      const own = targets.filter((target) => !/^[a-z]+:/.test(target))
      expect(own.filter((target) => !leadsSomewhere(one, target))).toEqual([])
    })
  }
})

function leadsSomewhere(from: Page, target: string): boolean {
  const [file = '', anchor] = target.split('#')
  const path = file === '' ? from.path : normalize(join(dirname(from.path), file))
  if (!existsSync(join(root, path))) return false
  // Of two headings with one anchor, a link finds only the first.
  return anchor === undefined || anchors(page(path)).filter((one) => one === anchor).length === 1
}

describe('commands in the pages', () => {
  test('of hearsay exist, with their flags', () => {
    const wrong = all.flatMap((one) =>
      typed(one).flatMap((text) => wrongCommand(text).map((why) => `${one.path}: ${text}: ${why}`)),
    )
    expect(wrong).toEqual([])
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

test('the table of layers has existing folders, and every layer of src', () => {
  const inSource = layers.map(({ folder }) => folder).filter((folder) => folder.startsWith('src/'))
  const cells = page('docs/internals/architecture.md').text.matchAll(/^\| (`src[^|]*) \|/gm)
  const named = [...cells].flatMap(([, cell = '']) => codeSpansOf(cell))
  const folders = named.map((text) => text.replace(/\/\*\.ts$/, ''))
  expect(folders.filter((folder) => !existsSync(join(root, folder)))).toEqual([])
  expect(inSource.filter((folder) => !folders.includes(folder))).toEqual([])
})

const codeSpansOf = (text: string) => [...text.matchAll(/`([^`]+)`/g)].map(([, span = '']) => span)

/** Files that readers are asked to make. */
const INVENTED: readonly string[] = ['hello.mjs', 'alive.mjs']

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

describe('the pages about the protocol', () => {
  const protocol = page('docs/internals/protocol.md').text
  const own = page('docs/internals/own-messages.md').text
  const wire = (name: string) => readFileSync(join(root, 'src/core/wire', name), 'utf8')

  test('have every type byte', () => {
    const hex = (tag: number) => tag.toString(16).padStart(2, '0')
    const bytes = Object.values(TAG).map(hex)
    expect(bytes.filter((byte) => !protocol.includes(`| \`${byte}\``))).toEqual([])
    const tables = files('src/core/wire').map((path) => readFileSync(join(root, path), 'utf8'))
    const types = [...tables.join('\n').matchAll(/^const (?:TYPE = \{(.*)\}|RAW_TYPE = (\d+))/gm)]
      .flatMap(([text]) => text.match(/\b(?:0x)?[\da-f]+\b(?=[,\s}]|$)/g) ?? [])
      .map(Number)
    expect(types.length).toBeGreaterThan(10)
    expect(types.map(hex).filter((byte) => !own.includes(`| \`e7 ${byte}\``))).toEqual([])
  })

  test('have every field', () => {
    const names = ['messages.ts', 'node-state.ts', 'serf-messages.ts', 'own-messages.ts']
    const tables = names.map(wire).join('\n')
    const fields = [...tables.matchAll(/\[\s*'([A-Z]\w*)',\s*'/g)].map(([, field = '']) => field)
    expect(fields.length).toBeGreaterThan(50)
    expect(fields.filter((field) => !`${protocol}${own}`.includes(`\`${field}\``))).toEqual([])
  })
})

describe('the page about the architecture', () => {
  const { text } = page('docs/internals/architecture.md')

  test('has every kind of input and of effect in its picture of the contract', () => {
    const contract = readFileSync(join(root, 'src/core/contract/io.ts'), 'utf8')
    const picture = text.split('```text')[1]?.split('```')[0] ?? ''
    for (const type of ['Input', 'Effect']) {
      const union = contract.split(`export type ${type} =`)[1]?.split('\n\n')[0] ?? ''
      const kinds = [...union.matchAll(/kind: '([\w-]+)'/g)].map(([, kind = '']) => kind)
      expect(kinds.length).toBeGreaterThan(5)
      expect(kinds.filter((kind) => !picture.includes(kind))).toEqual([])
    }
  })

  test('has the amount of code, to about a tenth', () => {
    const folders = ['src', 'src/core', 'src/sim', 'src/agent']
    const claimed = [...text.matchAll(/(\d+) 000/g)].slice(0, folders.length)
    const ratios = folders.map((folder, at) => {
      const ours = sources.filter((path) => path.startsWith(`${folder}/`) && path.endsWith('.ts'))
      const code = ours.map((path) => readFileSync(join(root, path), 'utf8')).join('')
      return code.split('\n').length / (Number(claimed[at]?.[1]) * 1000)
    })
    for (const ratio of ratios) expect(Math.abs(Math.log(ratio))).toBeLessThan(0.15)
  })
})

test('decisions are numbered consecutively and stay short', () => {
  const decisions = all.filter(({ path }) => path.startsWith('docs/internals/decisions/'))
  for (const [at, { path, text }] of decisions.entries()) {
    expect(path).toContain(`/${String(at + 1).padStart(4, '0')}-`)
    expect(text.startsWith(`# ${at + 1}. `), path).toBe(true)
    expect(text.split('\n').length, path).toBeLessThan(31)
    for (const part of ['Context', 'Choice', 'Price'])
      expect(text, path).toContain(`\n## ${part}\n`)
  }
})
