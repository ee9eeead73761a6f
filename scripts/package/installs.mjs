// The ways in which people install the package, each into an empty folder: a packed tarball, the
// repository itself by git, and a tarball packed in a fresh clone.

import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { root, run } from './steps.mjs'

/** The path of the tarball. `npm pack` runs `prepack`, which builds first. */
export function pack(from, to) {
  mkdirSync(to, { recursive: true })
  const report = run('npm', ['pack', '--json', '--pack-destination', to], from)
  const [{ filename, unpackedSize, entryCount }] = JSON.parse(report.slice(report.indexOf('[\n')))
  console.error(`     ${filename}: ${entryCount} files, ${(unpackedSize / 2 ** 20).toFixed(1)} MiB`)
  return join(to, filename)
}

/** Installs packages into a new project. */
export function install(folder, ...sources) {
  mkdirSync(folder, { recursive: true })
  const project = { name: 'consumer', private: true, type: 'module' }
  writeFileSync(join(folder, 'package.json'), JSON.stringify(project))
  run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', ...sources], folder)
}

/** A repository with one commit: the tree as it stands here, without what git ignores. */
export function repository(folder) {
  const listed = run('git', ['ls-files', '-z', '-co', '--exclude-standard'], root)
  for (const file of listed
    .split('\0')
    .filter((one) => one !== '' && existsSync(join(root, one)))) {
    mkdirSync(dirname(join(folder, file)), { recursive: true })
    cpSync(join(root, file), join(folder, file))
  }
  const author = ['-c', 'user.name=check', '-c', 'user.email=check@localhost']
  run('git', ['init', '--quiet'], folder)
  run('git', ['add', '--all'], folder)
  run('git', [...author, 'commit', '--quiet', '--message', 'tree'], folder)
}

/** What people install the package for: two nodes meet, and one hears what the other says. */
export const MAIN_JOB = `import { createNode } from 'hearsay'
const one = await createNode({ name: 'one', label: 'test', bind: '127.0.0.1:0' })
const other = await createNode({ name: 'other', label: 'test', bind: '127.0.0.1:0', join: [one.address] })
await other.ready()
const heard = new Promise((resolve) => one.on('user', (event) => resolve(event.text)))
await other.broadcast('greeting', 'hello')
console.log(await heard)
await Promise.all([one.leave(), other.leave()])
`

/** The optional peers for `npm install`, except for Next.js: it is large, and no entry point loads it at once. */
export function peersOf({ peerDependencies }) {
  const { next: _, ...others } = peerDependencies
  return Object.entries(others).map(([name, range]) => `${name}@${range}`)
}
