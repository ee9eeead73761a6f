// Runs hearsay under other runtimes, package managers and Wine. They come from the package registry
// into a folder outside the repository. One that is not available is skipped with a message.
//   npm run matrix [-- 26.0 26 bun deno pnpm yarn wine] [--quick] [--without-root]
// Ends with 77 if none was available.

import './own-state.mjs'
import { CONSUMERS, underConsumer } from './matrix/consumers.mjs'
import { underNode } from './matrix/node.mjs'
import { underWine } from './matrix/wine.mjs'

const NOT_RUN = 77
const FLAGS = ['--quick', '--without-root']
const NAMES = ['26.0', '26', ...Object.keys(CONSUMERS), 'wine']

const words = process.argv.slice(2)
const unknown = words.find((word) => ![...FLAGS, ...NAMES].includes(word) && !/^\d/.test(word))
if (unknown !== undefined) {
  console.error(`unknown word '${unknown}'; use any of: ${[...NAMES, ...FLAGS].join(' ')}`)
  process.exit(2)
}
const [isQuick, isWithoutRoot] = FLAGS.map((flag) => words.includes(flag))
const wanted = words.filter((word) => !FLAGS.includes(word))

const verdicts = (wanted.length > 0 ? wanted : NAMES).flatMap((name) => under(name) ?? [])
for (const { name, lost } of verdicts) {
  console.log(`${name}: ${lost.length === 0 ? 'all passed' : `FAILED: ${lost.join(', ')}`}`)
}
const failed = verdicts.filter(({ lost }) => lost.length > 0).length
console.log(`matrix: ${verdicts.length - failed} passed, ${failed} failed`)
process.exitCode = verdicts.length === 0 ? NOT_RUN : failed === 0 ? 0 : 1

function under(name) {
  if (name === 'wine') return underWine()
  if (name in CONSUMERS) return underConsumer(name, { isQuick })
  return underNode(name, { isQuick, isWithoutRoot })
}
