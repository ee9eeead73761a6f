// Converts the built entry points to CommonJS, in dist/commonjs. Only loaders that cannot require an
// ES module use this copy, such as that of Jest.
//   node scripts/build-commonjs.mjs

import { isAbsolute, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'rolldown'
import { entries } from './entries.mjs'
import { writeOutput } from './output.mjs'

const dist = fileURLToPath(new URL('../dist', import.meta.url))

const { output } = await build({
  cwd: dist,
  platform: 'node',
  input: Object.fromEntries(entries.map(([path]) => [path, `./${path}.js`])),
  external: (id) => !id.startsWith('.') && !isAbsolute(id),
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
