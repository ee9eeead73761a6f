// Converts the built entry points to CommonJS, in dist/commonjs. Only loaders that cannot require an
// ES module use this copy, such as that of Jest.
//   node scripts/build-commonjs.mjs

import { isAbsolute, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'rolldown'
import { entries } from './entries.mjs'
import { writeOutput } from './output.mjs'

const dist = fileURLToPath(new URL('../dist', import.meta.url))

/** These loaders run in the installed package, so this copy reads the pages from `dist/web`. */
const READ_PAGES = `const EMBEDDED_PAGES = (({ readdirSync, readFileSync }, web) => Object.fromEntries(
  readdirSync(web).map((name) => [name, readFileSync(web + name, 'utf8')])
))(process.getBuiltinModule('node:fs'), __dirname + '/../../web/');`

const { output } = await build({
  cwd: dist,
  platform: 'node',
  input: Object.fromEntries(entries.map(([path]) => [path, `./${path}.js`])),
  external: (id) => !id.startsWith('.') && !isAbsolute(id),
  plugins: [
    {
      name: 'read-pages',
      transform: (code) => code.replace(/^const EMBEDDED_PAGES = \{\n.*?^\};$/ms, READ_PAGES),
    },
  ],
  write: false,
  output: {
    format: 'cjs',
    strict: true,
    // Jest needs a flag for `import()`.
    dynamicImportInCjs: false,
    entryFileNames: '[name].cjs',
    chunkFileNames: 'shared/[name].cjs',
  },
})
writeOutput(
  join(dist, 'commonjs'),
  output.map(({ fileName, code }) => [fileName, code]),
)
