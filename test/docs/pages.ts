// Reads the written pages: code blocks, code spans, links and headings. Supports only the Markdown
// that these pages use.

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = fileURLToPath(new URL('../..', import.meta.url))

/** `test/adapters/frameworks.test.ts` builds and runs its code. */
export const FRAMEWORKS_PAGE = 'docs/adapters/frameworks.md'

export interface Block {
  readonly page: string
  readonly line: number
  readonly language: string
  readonly code: string
}

export interface Page {
  /** From the root of the repository. */
  readonly path: string
  readonly text: string
  /** The text without its fenced blocks. */
  readonly prose: string
  readonly blocks: readonly Block[]
}

const FENCE = /^```(\w*)\n([\s\S]*?)^```$/gm

/** Every page, sorted by path. */
export function pages(): readonly Page[] {
  const top = ['README.md', 'CONTRIBUTING.md', 'CHANGELOG.md', 'SECURITY.md', 'bench/README.md']
  const docs = files('docs').filter((path) => path.endsWith('.md'))
  return [...top, ...docs].map(read)
}

export function page(path: string): Page {
  return read(path)
}

function read(path: string): Page {
  const text = readFileSync(join(root, path), 'utf8')
  const blocks = [...text.matchAll(FENCE)].map(({ 1: language = '', 2: code = '', index }) => ({
    page: path,
    line: text.slice(0, index).split('\n').length,
    language,
    code,
  }))
  return { path, text, prose: text.replaceAll(FENCE, ''), blocks }
}

/** The files of a folder and of those in it, from the root of the repository. */
export function files(folder: string): readonly string[] {
  return readdirSync(join(root, folder), { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)).replaceAll('\\', '/'))
    .sort()
}

/** The examples that stand on their own: blocks of code that import or export something. */
export function examples(): readonly Block[] {
  const isCode = ({ language, code }: Block) =>
    (language === 'ts' || language === 'js') && /^(?:import|export) /m.test(code)
  // The code of these pages needs other packages.
  const excerpts = ['docs/api/adapters.md', FRAMEWORKS_PAGE]
  const complete = pages().filter(({ path }) => !excerpts.includes(path))
  return complete.flatMap(({ blocks }) => blocks.filter(isCode))
}

/** The example of a page whose first line has this file name. */
export function programOf(path: string, name: string): Block {
  const block = page(path).blocks.find(({ code }) => code.startsWith(`// ${name}\n`))
  if (block === undefined) throw new Error(`${path} has no program called ${name}`)
  return block
}

/** The program with this file name, on whichever guide has it. */
export function guideProgram(name: string): Block {
  const hasIt = ({ path, text }: Page) =>
    path.startsWith('docs/') && text.includes(`\n// ${name}\n`)
  const [first, second] = pages().filter(hasIt)
  if (first === undefined || second !== undefined) throw new Error(`one page must have ${name}`)
  return programOf(first.path, name)
}

/** The blocks that replace Redis, without the lines for Redis. */
export function redisReplacements(): readonly string[] {
  const diffs = pages()
    .filter(({ path }) => /^docs\/(redis|adapters)\//.test(path))
    .flatMap(({ blocks }) => blocks.filter(({ language }) => language === 'diff'))
  return diffs.map(({ code }) => code.replaceAll(/^-.*\n/gm, '').replaceAll(/^[ +]/gm, ''))
}

/** Where the file of an example is written: a folder for each page, under the name that it gives. */
export function blockPath({ page: path, line, language, code }: Block): string {
  const name = /^\/\/ ([\w.-]+\.m?[jt]s)\n/.exec(code)?.[1] ?? `line-${line}.${language}`
  return `${path.replace(/\.md$/, '').replaceAll(/\W+/g, '-')}/${name}`
}

/** Texts between single backticks. */
export function codeSpans({ prose }: Page): readonly string[] {
  return [...prose.matchAll(/`([^`\n]+)`/g)].map(([, code = '']) => code)
}

/** The targets of links: headings, as GitHub names them, and each `<a id>`. */
function anchors({ prose }: Page): readonly string[] {
  const ids = [...prose.matchAll(/<a id="([^"]+)">/g)].map(([, id = '']) => id)
  const headings = [...prose.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
  return [...headings, ...ids]
}

/** The targets of the links and pictures in a text, without those on the web. */
export function links(text: string): readonly string[] {
  const found = text.matchAll(/\]\(([^)\s]+)\)|<(?:img src|a href)="([^"]+)"/g)
  const targets = [...found].map(([, markdown, html]) => markdown ?? html ?? '')
  return targets.filter((target) => !/^[a-z]+:/.test(target))
}

/** The links of a text that lead nowhere if it stands in the file at this path. */
export function brokenLinks(from: string, text: string): readonly string[] {
  return links(text).filter((target) => {
    const [file = '', anchor] = target.split('#')
    const path = file === '' ? from : join(dirname(from), file)
    if (!existsSync(join(root, path))) return true
    // Of two headings with one anchor, a link finds only the first.
    return anchor !== undefined && anchors(page(path)).filter((one) => one === anchor).length !== 1
  })
}

/** Writes a file for a test, under a folder that Git ignores; answers its path. */
export function writeScratch(name: string, text: string): string {
  const path = join(root, 'build', 'docs', name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
  return path
}
