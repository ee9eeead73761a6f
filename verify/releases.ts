// `npm run verify releases`: runs the programs and the tests of earlier releases against today's package.
// It also plays the same applications on the last release and on this one.
// This finds changes of behaviour and of types, which a comparison of names misses.

import { readFlags } from '../bench/support/flags.ts'
import { checkBehaviour } from './releases/behaviour.ts'
import { RELEASES, VERSIONS, versionsFrom } from './releases/list.ts'
import { checkPlants } from './releases/planted.ts'
import { checkPrograms } from './releases/programs.ts'
import { checkTests } from './releases/tests.ts'
import { isAtLeast } from './releases/verdict.ts'

/** The tests are taken from this release on. */
const TESTS_FROM = '0.3.0'
/** The compared applications run from this release on. */
const BEHAVIOUR_FROM = '0.5.0'

const flags = readFlags(
  'npm run verify releases -- [--release VERSION] [--only programs|tests|planted|behaviour] [--files A,B] [--offline] [--workers 2] [--seeds 56] [--seed N] [--later VERSION]',
  `  --only     programs: the examples and the manual; tests: those that use only entry points, from ${TESTS_FROM} on;
             planted: changes that these tests must catch;
             behaviour: seeded applications and faults beside the last release, or one from ${BEHAVIOUR_FROM} on
  --files    only the tests with one of these texts in their path, such as host/messaging/topics
  --offline  leaves out the examples and the tests of adapters, which need a registry
  --seed     compares the behaviour for this seed alone, or for --seeds from it on
  --later    compares the behaviour of this release instead of today's package`,
)

const version = flags.choice('release', VERSIONS)
const only =
  flags.choice('only', ['programs', 'tests', 'planted', 'behaviour']) ??
  (flags.has('files') ? 'tests' : undefined)
const words = flags.text('files', '').split(',')
const workers = flags.integer('workers', 2)
const later = flags.choice('later', versionsFrom(BEHAVIOUR_FROM))
const firstSeed = flags.integer('seed', 1)
const seeds = flags.integer('seeds', flags.has('seed') ? 1 : 56)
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
const earlier = releases.find((release) => isAtLeast(release.version, BEHAVIOUR_FROM))?.version
if (includes('behaviour') && earlier !== undefined)
  holds.push(await checkBehaviour({ earlier, later, firstSeed, seeds }))
if (holds.length === 0)
  console.log(`Release ${version} is too old for that check. Leave out --only and --files.`)
process.exitCode = holds.length > 0 && holds.every(Boolean) ? 0 : 1

function includes(part: string): boolean {
  return only === undefined || only === part
}
