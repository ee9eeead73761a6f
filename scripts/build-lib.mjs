// Builds the library and the command line into dist: one file for each entry point, one for each
// layer behind them, one for each lazily loaded command. Entry points share the layers' files, so
// that a class exists once however many of them a program imports. Declarations come from
// build/types, where `tsc -b src` puts them.
//   node scripts/build-lib.mjs

import { chmodSync, existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import { withLinksFrom } from './declaration-links.mjs'
import { entries, internals, manifest } from './entries.mjs'
import { writeOutput } from './output.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const out = join(root, 'dist')

/** Packages that are not bundled. Users install the peers that their adapters need. */
const installed = { ...manifest.dependencies, ...manifest.peerDependencies }
/** Files that run as processes or threads of their own. */
const programs = ['agent/main', 'agent/demo/large/worker', 'agent/sim/worker']
const inputs = [...entries, ...internals, ...programs.map((path) => [path, path])]
/** What `import 'hearsay'`, adapters and the command line load without the core. */
const isBase = below(
  'src/core/base/limits.ts',
  'src/core/base/log-gate.ts',
  'src/core/contract/errors.ts',
  'src/core/wire/state-limits.ts',
  'src/host/base/clock.ts',
  'src/host/base/copies.ts',
  'src/host/base/thrown.ts',
  'src/host/base/visible.ts',
)
/** What `import 'hearsay'` loads beside that, before it creates a node. */
const isCodecs = below('src/host/base/codecs.ts', 'src/host/base/json.ts', 'src/host/base/texts.ts')
/** The command line shares these with `hearsay/testing`, which must load no module of Node. */
const isParser = below(
  'src/host/base/ip-text.ts',
  'src/host/base/key-text.ts',
  'src/host/base/lists.ts',
  'src/host/base/suggest.ts',
)
/** Texts and names for which `why`, `trace`, `leave` and `kv stats` would load the whole core and host. */
const isOfCommands = below(
  'src/core/contract/state-figures.ts',
  'src/host/base/removal-advice.ts',
  'src/host/base/span-text.ts',
  'src/host/base/trace-event.ts',
)
/** What the command line loads before it has read the command. */
const START = importedBy('src/agent/run.ts', 'src/agent/demo/children.ts')
/** What commands that ask an agent add to it. */
const CLIENT = importedBy('src/agent/chosen-agent.ts')
/** What applications load that serve their node like an agent. They need no parser of commands. */
const SERVER = importedBy('src/agent/index.ts')
/** The table of options, with the little that it needs of the core. */
const OPTIONS = importedBy('src/core/contract/config.ts')
const isNode = below('src/node')
const isCore = below('src/core')
/** Paths of our own files in declarations. */
const IMPORTS = /(\bfrom |\bimport\()(['"]\.[^'"]+)\.ts(['"])/g
const IN_PAGES = ['preact', '@preact/signals', '@preact/signals-core']

const scripts = await bundle()
writeOutput(
  out,
  [
    ...scripts.map(({ fileName, code }) => [fileName, withEagerImports(withBuiltins(code))]),
    ...entries.map(([entry]) => [`${entry}.cjs`, requireScript(entry)]),
    ...types(),
    ['third-party.txt', notices(scripts)],
  ],
  // Made by build-commonjs.mjs and build-web.mjs.
  ['commonjs', 'web'],
)
// npm makes it executable once, when `npx` links it; later builds replace the file.
chmodSync(join(out, 'agent/main.js'), 0o755)

/** Scripts that keep the names and lines of the code, so that stack traces need no source maps. */
async function bundle() {
  const build = await rolldown({
    cwd: root,
    platform: 'node',
    input: Object.fromEntries(inputs.map(([path, source]) => [path, `src/${source}.ts`])),
    // The `main` of jsonc-parser is in UMD, whose imports no bundler can follow.
    resolve: { mainFields: ['module', 'main'] },
    plugins: [
      embedFiles(),
      requireBuiltins(),
      START.plugin,
      CLIENT.plugin,
      SERVER.plugin,
      OPTIONS.plugin,
    ],
    treeshake: { moduleSideEffects: [{ external: true, sideEffects: false }] },
    external: (id) => Object.hasOwn(installed, packageOf(id)),
  })
  const { output } = await build.generate({
    format: 'esm',
    // Without comments Node reads a third less.
    comments: false,
    // Node decodes and parses texts in ASCII in less time than others.
    minify: {
      compress: false,
      mangle: false,
      codegen: { removeWhitespace: false, asciiOnly: true },
    },
    entryFileNames: '[name].js',
    // One folder deep like `src/agent`, whose files look for others relative to themselves.
    chunkFileNames: 'shared/[name].js',
    codeSplitting: {
      groups: [
        { name: 'base', test: isBase, priority: 10 },
        { name: 'parsers', test: isParser, priority: 9.5 },
        {
          name: 'node-base',
          test: (id) => isNode(id) && (START.has(id) || CLIENT.has(id)),
          priority: 9,
        },
        { name: 'options', test: OPTIONS.has, priority: 8 },
        // Tables of the core that commands need as well: the core must not load code of the agent.
        {
          name: 'tables',
          test: (id) => isOfCommands(id) || (isCore(id) && (START.has(id) || CLIENT.has(id))),
          priority: 7.8,
        },
        {
          name: 'agent-base',
          test: (id) => START.has(id) && (CLIENT.has(id) || SERVER.has(id)),
          priority: 7.5,
        },
        { name: 'command-line', test: START.has, priority: 7 },
        { name: 'client', test: CLIENT.has, priority: 6 },
        { name: 'core', test: isCore, priority: 5 },
        { name: 'codecs', test: isCodecs, priority: 4.5 },
        { name: 'host', test: below('src/host'), priority: 4 },
        { name: 'node', test: below('src/node'), priority: 3 },
        { name: 'sim-network', test: below('src/sim/network'), priority: 2.5 },
        { name: 'sim', test: below('src/sim'), priority: 2 },
      ],
    },
  })
  await build.close()
  return output
}

/**
 * The script that `require` finds. It prefers the ES module, so that a process that also imports
 * hearsay has one copy of it. Conditions in `exports` cannot do that: Node, bundlers and the tools that
 * trace files for a deployment would choose different ones.
 */
function requireScript(entry) {
  return `try {
  module.exports = require('${distFrom(entry)}${entry}.js')
} catch (error) {
  if (error?.code !== 'ERR_REQUIRE_ESM' && error?.name !== 'SyntaxError') throw error
  // This loader cannot require ES modules. Bundlers can, and do not follow a call in this form.
  const self = module
  module.exports = self.require('${distFrom(entry)}commonjs/${entry}.cjs')
}
`
}

/** The relative path from an entry point to `dist`. */
function distFrom(entry) {
  return '../'.repeat(entry.split('/').length - 1) || './'
}

/** Puts the version and the pages into the scripts: the bundle of an application has no other files. */
function embedFiles() {
  const web = join(out, 'web')
  const names = existsSync(web) ? readdirSync(web) : []
  const pages = Object.fromEntries(
    names.map((name) => [name, readFileSync(join(web, name), 'utf8')]),
  )
  const codeByName = {
    'version.ts': `export const packageVersion = () => '${manifest.version}'`,
    'embedded-pages.ts': `export const EMBEDDED_PAGES = ${JSON.stringify(pages)}`,
  }
  return {
    name: 'embed-files',
    transform: {
      filter: { id: /src\/agent\/(version|http\/embedded-pages)\.ts$/ },
      handler: (_, id) => codeByName[basename(id)],
    },
  }
}

/**
 * Takes Node's modules from `process` and does not import them. An import reads all exports of a module,
 * and some of those load others: `node:fs` loads all streams.
 */
function withBuiltins(code) {
  return code.replaceAll(
    /^import (\{.*\}) from ("node:[^"]+");$/gm,
    (_, names, from) =>
      `const ${names.replaceAll(' as ', ': ')} = process.getBuiltinModule(${from});`,
  )
}

/** Without this comment, ncc and webpack make a further file for each `import()`. */
function withEagerImports(code) {
  return code.replaceAll('import(".', 'import(/* webpackMode: "eager" */ ".')
}

/** In packages in CommonJS, a module of Node loads when it is first used, and `process` is there. */
function requireBuiltins() {
  const required = /^const (\w+) = require\('(node:\w+)'\);$/m
  return {
    name: 'require-builtins',
    transform: {
      filter: { id: /node_modules/, code: required },
      handler(code) {
        let text = code
        for (let found = required.exec(text); found !== null; found = required.exec(text)) {
          const [line, name, module] = found
          const user = new RegExp(`(?<![.\\w])${name}(?=\\.)`, 'g')
          const load = `globalThis.process.getBuiltinModule('${module}')`
          text = text.replace(line, '').replaceAll(user, name === 'process' ? '$&' : load)
        }
        return text.replaceAll(/\brequire\((?='node:)/g, 'globalThis.process.getBuiltinModule(')
      },
    },
  }
}

/** The modules that these files import, directly or not. Known when the bundler has read them all. */
function importedBy(...paths) {
  const found = new Set()
  const visit = (graph, id) => {
    if (found.has(id)) return
    found.add(id)
    for (const next of graph.getModuleInfo(id)?.importedIds ?? []) visit(graph, next)
  }
  const plugin = {
    name: 'imported-by',
    renderStart() {
      for (const path of paths) visit(this, join(root, path))
    },
  }
  return { has: (id) => found.has(id), plugin }
}

/** Tests whether a module is one of these files, or in one of these folders. */
function below(...paths) {
  const full = paths.map((path) => join(root, path))
  return (id) => full.some((path) => id === path || id.startsWith(path + sep))
}

function packageOf(id) {
  return id.split('/', id.startsWith('@') ? 2 : 1).join('/')
}

/**
 * The declarations that entry points lead to, below `types`. They are marked as CommonJS, which both
 * `import` and `require` can load: projects of either kind see the same types. An entry point for
 * `import` passes them on.
 */
function types() {
  const from = join(root, 'build', 'types')
  const found = new Map([['types/package.json', '{ "type": "commonjs" }\n']])
  const follow = (path) => {
    if (found.has(`types/${path}`)) return
    const text = readFileSync(join(from, path), 'utf8')
      .replace(/\n\/\/# sourceMappingURL=.*\s*$/, '\n')
      // The same types in words that compilers before 5.7 understand.
      .replaceAll('Uint8Array<ArrayBufferLike>', 'Uint8Array')
      .replaceAll('Uint8Array<ArrayBuffer>', 'ReturnType<typeof Uint8Array.of>')
    // They expect the names of scripts, too.
    const shipped = text.replaceAll(IMPORTS, '$1$2.js$3')
    found.set(`types/${path}`, withLinksFrom(`dist/types/${path}`, shipped))
    for (const [, , name] of text.matchAll(IMPORTS)) {
      follow(
        relative(from, resolve(from, dirname(path), `${name.slice(1)}.d.ts`)).replaceAll(sep, '/'),
      )
    }
  }
  for (const [entry, source] of entries) {
    follow(`${source}.d.ts`)
    found.set(`${entry}.d.ts`, `export * from '${distFrom(entry)}types/${source}.js';\n`)
  }
  return found
}

/** The licences of the packages whose code is part of the scripts and of the pages. */
function notices(chunks) {
  const ids = chunks.flatMap(({ moduleIds = [] }) => moduleIds).map((id) => id.replaceAll(sep, '/'))
  const names = ids.flatMap((id) => /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(id)?.[1] ?? [])
  const licences = [...new Set([...names, ...IN_PAGES])].sort().map((name) => {
    const folder = join(root, 'node_modules', name)
    const file = readdirSync(folder).find((one) => /^licen[cs]e/i.test(one))
    return `${name}\n\n${readFileSync(join(folder, file), 'utf8').trim()}\n`
  })
  return licences.join(`\n${'-'.repeat(78)}\n\n`)
}
