// Copies the built explorer into a folder of its own, for any web server or a double click:
//   npm run site -- [folder, build/site by default]

import { cpSync, mkdirSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

const target = resolve(process.argv[2] ?? 'build/site')
mkdirSync(target, { recursive: true })
cpSync(fileURLToPath(new URL('../dist/web/', import.meta.url)), target, {
  recursive: true,
  // The dashboard shows a running cluster: it needs an agent. Only it links to the manual.
  filter: (path) => !/^(dashboard|manual)\./.test(basename(path)),
})
console.log(`${target}/index.html`)
