// Does the cost grow as the job does? For everything that users can make larger, measures the usual
// size and ten times that size in one run. Ends with status 1 if a cost grows clearly faster than
// the size.
//
//   npm run bench growth -- [--only TEXT]

import { events, listeners, questions, readers, requests } from './growth/api.ts'
import { log, networks, tags } from './growth/configuration.ts'
import { measureGrowth } from './growth/measure.ts'
import { fullTable, members, names } from './growth/members.ts'
import { dnsSeeds, seeds } from './growth/seeds.ts'
import { readFlags } from './support/flags.ts'
import { progress } from './support/lines.ts'

const flags = readFlags('npm run bench growth -- [--only TEXT]')
const only = flags.text('only', '')
const subjects = [
  ...[members, fullTable, names, questions, tags, log],
  ...[seeds, dnsSeeds, networks, events, listeners, readers, requests],
]

let faults = 0
for (const subject of subjects) {
  if (subject.name.includes(only)) faults += await measureGrowth(subject)
}
if (faults > 0) progress(`${faults} steps grow faster than their size`)
process.exit(faults > 0 ? 1 : 0)
