// The manifest and its entry points, for the scripts that build the library.

import { readFileSync } from 'node:fs'

const read = (name) => JSON.parse(readFileSync(new URL(`../${name}`, import.meta.url), 'utf8'))
const { paths } = read('tsconfig.base.json').compilerOptions
const pairOf = (name, script) => [
  script.replace(/^\.\/dist\/(.*)\.js$/, '$1'),
  paths[name][0].replace(/^\.\/src\/(.*)\.ts$/, '$1'),
]

export const manifest = read('package.json')

/** For each entry point its path below `dist` and its path below `src`, without the endings. */
export const entries = Object.entries(manifest.exports)
  .filter(([, target]) => typeof target === 'object')
  .map(([path, target]) => pairOf(`hearsay${path.slice(1)}`, target.default))

/** The same for the index files that `verify` and `bench` import, such as `#internal/core`. */
export const internals = Object.entries(manifest.imports).map(([name, script]) =>
  pairOf(name, script),
)
