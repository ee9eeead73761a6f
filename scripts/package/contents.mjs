// What is in the installed package: all that users need, and nothing else.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'

/** Folders of the package, and what may be at its top. */
const SHIPPED =
  /^(dist|docs|examples|deploy)\/|^(LICENSE|(README|CHANGELOG|CONTRIBUTING|SECURITY)\.md|package\.json|llms\.txt)$/
/** Entry points that browsers can load too, once bundled. */
const PORTABLE = ['core', 'wire', 'sim', 'state', 'testing']

export function checkContents(folder, manifest) {
  for (const file of ['LICENSE', 'README.md', 'llms.txt', 'package.json', 'dist/third-party.txt']) {
    if (!existsSync(join(folder, file))) throw new Error(`${file} is missing: see "files"`)
  }
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true })
  const files = entries
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
  const stray = files.filter(
    (file) => !SHIPPED.test(file) || /tsbuildinfo|\.test\.|\.map$|node_modules/.test(file),
  )
  if (stray.length > 0) throw new Error(`should not be shipped: ${stray.join(', ')}`)
  for (const file of files.filter((one) => one.endsWith('.d.ts'))) {
    const links = readFileSync(join(folder, file), 'utf8').match(/(?<=\]\()[\w./-]+\.md/g) ?? []
    const dead = links.filter((link) => !existsSync(join(folder, dirname(file), link)))
    if (dead.length > 0) throw new Error(`${file} links to missing pages: ${dead.join(', ')}`)
  }
  for (const file of files.filter((one) => /\.md$|^llms\.txt$/.test(one))) {
    const prose = readFileSync(join(folder, file), 'utf8').replaceAll(/^```.*?^```$/gms, '')
    const links = prose.match(/(?<=\]\(|<img src=")[\w./-]+(?=[)#"])/g) ?? []
    const dead = links.filter((link) => !existsSync(join(folder, dirname(file), link)))
    if (dead.length > 0) throw new Error(`${file} links to missing files: ${dead.join(', ')}`)
  }
  for (const name of PORTABLE) {
    const builtins = builtinsOf(join(folder, manifest.exports[`./${name}`].default))
    if (builtins.length > 0) throw new Error(`hearsay/${name} needs Node: ${builtins.join(', ')}`)
  }
  const forTests = new Set()
  builtinsOf(join(folder, manifest.exports['./testing'].default), forTests)
  if (forTests.has(resolve(folder, 'dist/shared/sim.js'))) {
    throw new Error('hearsay/testing loads the whole simulator: import only from src/sim/network')
  }
  for (const command of ['why', 'trace', 'leave', 'kv-stats', 'kv-get', 'members']) {
    const loaded = new Set()
    builtinsOf(resolve(folder, `dist/shared/${command}.js`), loaded)
    if (['core', 'host'].some((layer) => loaded.has(resolve(folder, `dist/shared/${layer}.js`))))
      throw new Error(
        `the command ${command} loads a whole layer: see isOfCommands in build-lib.mjs`,
      )
  }
  for (const target of Object.values(manifest.bin)) {
    const text = readFileSync(join(folder, target), 'utf8')
    if (!text.startsWith('#!/usr/bin/env node\n')) throw new Error(`${target} lacks its #! line`)
  }
  return `${files.length} files`
}

/** The `node:` modules that a script loads at its start, itself or by others. `seen` gets the scripts. */
function builtinsOf(script, seen = new Set()) {
  if (seen.has(script)) return []
  seen.add(script)
  const text = readFileSync(script, 'utf8')
  const loads =
    /^(?:(?:import|export)\b|const \{.*\} = process\.getBuiltinModule)[^'"]*["']([^'"]+)["']\)?;?$/gm
  const names = [...text.matchAll(loads)]
  return names.flatMap(([, name]) => {
    if (name.startsWith('node:')) return [name]
    return name.startsWith('.') ? builtinsOf(resolve(dirname(script), name), seen) : []
  })
}
