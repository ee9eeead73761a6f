// Builds the pages into dist/web: one plain script and one style sheet a page, so that they work
// from a server as well as by a double click from disk. Does nothing if no source has changed.
//   node scripts/build-web.mjs

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { manualPages } from './manual-pages.mjs'
import { writeOutput } from './output.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const out = `${root}dist/web`
const source = `${root}src/web`
/** The sources of the pages that are in `out`, as a hash. */
const built = `${root}build/pages.sha256`

const sources = hashOfSources()
const isBuilt = existsSync(`${out}/index.html`) && existsSync(built)
if (!isBuilt || readFileSync(built, 'utf8') !== sources) {
  writeOutput(out, [...(await scripts()), ...styles(), ...(await pages())])
  mkdirSync(`${root}build`, { recursive: true })
  writeFileSync(built, sources)
}

function hashOfSources() {
  const hash = createHash('sha256')
  const folders = ['src', 'scripts', 'docs'].flatMap((folder) =>
    readdirSync(root + folder, { recursive: true, withFileTypes: true }).filter((one) =>
      one.isFile(),
    ),
  )
  const files = folders.map((file) => join(file.parentPath, file.name)).sort()
  for (const path of [...files, `${root}package-lock.json`]) {
    hash.update(`${path}\n`).update(readFileSync(path))
  }
  return hash.digest('hex')
}

/** Each folder is one script; `core` is loaded by a page when it is needed. */
async function scripts() {
  const { build } = await import('vite')
  const files = []
  for (const name of ['explorer', 'laboratory', 'dashboard', 'core']) {
    const built = await build({
      root: source,
      configFile: false,
      logLevel: 'warn',
      publicDir: false,
      oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
      build: {
        write: false,
        target: 'es2022',
        rollupOptions: {
          input: `${source}/${name}/main.${name === 'core' ? 'ts' : 'tsx'}`,
          output: { format: 'iife', entryFileNames: `${name}.js` },
        },
      },
    })
    for (const { output } of [built].flat()) {
      files.push(...output.map((file) => [file.fileName, file.code ?? file.source]))
    }
  }
  return files
}

function styles() {
  const paths = [
    'explorer/explorer.css',
    'explorer/icon.svg',
    'dashboard/dashboard.css',
    'case/case.css',
    'state/state.css',
    'findings/manual.css',
  ]
  return paths.map((path) => [path.split('/')[1], readFileSync(`${source}/${path}`)])
}

/** The explorer's page has a still picture for browsers without scripts. */
async function pages() {
  const { createServer } = await import('vite')
  const server = await createServer({
    root: source,
    configFile: false,
    logLevel: 'warn',
    appType: 'custom',
    server: { middlewareMode: true, hmr: false, ws: false, watch: null },
  })
  const { stillRace } = await server.ssrLoadModule('/explorer/still.ts')
  const { manualLink } = await server.ssrLoadModule('/findings/manual-link.ts')
  const { faultTable } = await server.ssrLoadModule(`${root}src/host/reports/faults/fault-table.ts`)
  await server.close()
  const named = Object.values(faultTable).map((fault) => `docs/${fault.page}`)
  const page = readFileSync(`${source}/explorer/index.html`, 'utf8')
  return [
    ['index.html', page.replace('<!-- still picture -->', stillRace())],
    ...['laboratory', 'dashboard'].map((name) => [
      `${name}.html`,
      readFileSync(`${source}/${name}/index.html`),
    ]),
    ...manualPages(named, manualLink),
  ]
}
