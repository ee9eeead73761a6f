// `npm run verify releases`: runs the examples and the manual's programs of each earlier release against
// today's package, with the tests that the release had for them. This finds changes of behaviour and of
// types, which a comparison of names misses.

import { execFileSync, spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'

/** Tests of programs in the manual. Each release has some of them. */
const MANUAL = [
  ...['examples', 'api-examples', 'programs', 'jobs'].map((name) => `test/docs/${name}.test.ts`),
  'test/node/docs.test.ts',
]
const EXAMPLES = 'test/examples/*.test.ts'
/** In 0.2.0, this example compares values while its own write is on the way, so either result is right. */
const RACE = { commit: '2948638', others: '^(?!.*node.state.compare)' }
const VITEST = resolve('node_modules/vitest/vitest.mjs')

const changelog = readFileSync('CHANGELOG.md', 'utf8')
const released = [...changelog.matchAll(/^## (\S+) \(commit (\w+)\)$/gm)]
const commits = new Map(released.map(([, version = '', commit = '']) => [version, commit]))
const { positionals, values } = parseArgs({ strict: false })
const { manual, ...others } = values
if (Object.keys(others).length > 0 || positionals.some((version) => !commits.has(version))) {
  console.log(`usage: npm run verify releases -- [--manual] [${[...commits.keys()].join('|')}…]
  --manual  leaves out the examples, which need a registry`)
  process.exit(values.help === true ? 0 : 2)
}
for (const [version, commit] of commits) {
  if (positionals.length > 0 && !positionals.includes(version)) continue
  const cwd = withTodaysPackage(commit)
  const { status } = spawnSync(process.execPath, [VITEST, 'run'], { cwd, stdio: 'inherit' })
  console.log(`programs of ${version}: ${status === 0 ? 'work' : `FAIL; they are in ${cwd}`}`)
  if (status !== 0) process.exitCode = 1
}

/** Unpacks a release, and replaces its source and package by today's. */
function withTodaysPackage(commit: string): string {
  const folder = resolve('build/earlier-programs', commit)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const archive = join(folder, 'release.tar')
  execFileSync('git', ['archive', '-o', archive, commit, '--', ':!src'])
  execFileSync('tar', ['-xf', archive], { cwd: folder })
  for (const name of ['src', 'dist']) cpSync(name, join(folder, name), { recursive: true })
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'))
  const manifest = JSON.parse(readFileSync('package.json', 'utf8'))
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ ...manifest, scripts: {} }))
  lockVersion(join(folder, 'examples'), manifest.version)
  const test = {
    include: manual === true ? MANUAL : [...MANUAL, EXAMPLES],
    ...(commit === RACE.commit && { testNamePattern: RACE.others }),
    ...{ fileParallelism: false, testTimeout: 120_000, hookTimeout: 600_000 },
  }
  writeFileSync(join(folder, 'vitest.config.ts'), `export default ${JSON.stringify({ test })}`)
  return folder
}

/** `npm ci` requires the version in an example's lock file to be that of the package. */
function lockVersion(examples: string, version: string): void {
  const names = existsSync(examples) ? readdirSync(examples) : []
  for (const path of names
    .map((name) => join(examples, name, 'package-lock.json'))
    .filter(existsSync)) {
    const lock = JSON.parse(readFileSync(path, 'utf8'))
    lock.packages['node_modules/hearsay'].version = version
    writeFileSync(path, JSON.stringify(lock))
  }
}
