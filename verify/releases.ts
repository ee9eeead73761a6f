// `npm run verify releases`: runs the programs and the tests of earlier releases against today's package.
// This finds changes of behaviour and of types, which a comparison of names misses.

import { readFlags } from '../bench/support/flags.ts'
import { RELEASES, VERSIONS } from './releases/list.ts'
import { checkPlants } from './releases/planted.ts'
import { checkPrograms } from './releases/programs.ts'
import { checkTests } from './releases/tests.ts'
import { isAtLeast } from './releases/verdict.ts'

/** The tests are taken from this release on. */
const TESTS_FROM = '0.3.0'

const flags = readFlags(
  'npm run verify releases -- [--release VERSION] [--only programs|tests|planted] [--files A,B] [--offline] [--workers 2]',
  `  --only     programs: the examples and the manual; tests: those that use only entry points, from ${TESTS_FROM} on;
             planted: changes that these tests must catch
  --files    only the tests with one of these texts in their path, such as host/topics
  --offline  leaves out the examples and the tests of adapters, which need a registry`,
)

const version = flags.choice('release', VERSIONS)
const only =
  flags.choice('only', ['programs', 'tests', 'planted']) ??
  (flags.has('files') ? 'tests' : undefined)
const words = flags.text('files', '').split(',')
const workers = flags.integer('workers', 2)
const hasRegistry = !flags.has('offline')
const newestFirst = RELEASES.toReversed()
const releases = newestFirst.filter(
  (release) => version === undefined || release.version === version,
)
const withTests = releases.filter((release) => isAtLeast(release.version, TESTS_FROM))
const isWanted = (path: string) =>
  words.some((word) => path.includes(word)) && (hasRegistry || !path.startsWith('test/adapters/'))

const holds: boolean[] = []
if (includes('programs')) holds.push(...releases.map((one) => checkPrograms(one, hasRegistry)))
if (includes('planted')) holds.push(...withTests.slice(0, 1).map(checkPlants))
if (includes('tests') && withTests.length > 0)
  holds.push(checkTests(withTests, { isWanted, workers }))
if (holds.length === 0)
  console.log(`Release ${version} has only programs. Leave out --only and --files.`)
process.exitCode = holds.length > 0 && holds.every(Boolean) ? 0 : 1

function includes(part: string): boolean {
  return only === undefined || only === part
}
