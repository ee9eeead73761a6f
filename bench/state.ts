// The cost and speed of replicated state: a single core, clusters in virtual time, and real nodes
// on loopback, one of them compared with memberlist in Go if that can be built.
//
//   npm run bench state -- [--rounds 5] [--only core|virtual|nodes|names|storage] [--keys 100000] [--quick]
//
// Prints one JSON line for each measurement, with medians of the rounds. Status 0 only if all
// limits hold. Takes about two minutes. With `--quick`, as in `npm run bench`, it takes one minute:
// the same lines with fewer repetitions, and single writes among 25 members only.

import {
  measureComparing,
  measureMemory,
  measurePieces,
  measureSharedKeys,
  measureTaking,
} from './state/one-core.ts'
import { measureCatchingUp, measureSeenByAll } from './state/real-nodes.ts'
import { allHeld } from './state/report.ts'
import { measureShortLived } from './state/short-lived.ts'
import { measureColdStart, measureFolderStart, measureFolderWrites } from './state/storage.ts'
import { measureResting, measureSpreading, measureUpdates } from './state/virtual.ts'
import { readFlags } from './support/flags.ts'

const flags = readFlags(
  'npm run bench state -- [--rounds 5] [--only core|virtual|nodes|names|storage] [--keys 100000] [--quick]',
  'Measures what replicated state costs, and how fast it is: one JSON line a measurement.',
)
const isQuick = flags.has('quick')
const rounds = flags.integer('rounds', isQuick ? 1 : 5)
const only = flags.choice('only', ['core', 'virtual', 'nodes', 'names', 'storage'])
const isWanted = (part: string) => only === undefined || only === part

if (isWanted('core')) {
  await measureMemory()
  await measureSharedKeys(rounds)
  measureTaking(rounds)
  measureComparing(rounds)
  measurePieces(rounds)
}
if (isWanted('virtual')) {
  for (const members of isQuick ? [25] : [25, 100]) {
    for (const loss of [0, 0.1, 0.3]) measureSpreading(members, loss)
  }
  measureUpdates(isQuick ? 5 : 20, rounds)
  measureResting()
}
if (isWanted('nodes')) {
  await measureCatchingUp(rounds)
  await measureSeenByAll(isQuick ? 3 : 10)
}
// Takes minutes, so only on request.
if (only === 'names') await measureShortLived()
if (only === 'storage') {
  const keys = flags.integer('keys', 100_000)
  await measureFolderWrites(rounds, keys)
  await measureFolderStart(rounds)
  await measureColdStart(rounds, keys)
}
process.exit(allHeld() ? 0 : 1)
