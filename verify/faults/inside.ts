// The fault test inside its namespaces: creates the clusters, runs the lanes in parallel, and prints
// the table. main.ts starts it as the first process there.

import { mkdirSync } from 'node:fs'
import { loadavg } from 'node:os'
import { type Flags, readFlags } from './flags.ts'
import { Lane, type Result } from './lane.ts'
import { report } from './report.ts'
import type { Pace } from './row.ts'
import { lanesOf } from './rows/all.ts'
import { shell } from './support/shell.ts'
import { StallWatch } from './support/time.ts'

// The process that started the fault test has ended, so everything here must end too.
process.stdin.on('end', () => process.exit(130))
process.stdin.resume()

await main()

async function main(): Promise<void> {
  const flags = readFlags(process.argv.slice(2))
  if (typeof flags === 'string') process.exit(2)
  // `ip netns` keeps its list here, in this process's own mount namespace.
  await shell('mount', ['-t', 'tmpfs', 'hs', '/run/netns'])
  await shell('ip', ['link', 'set', 'lo', 'up'])
  if (flags.logs !== undefined) mkdirSync(flags.logs, { recursive: true })
  const loadBefore = loadavg()[0] ?? 0
  const stalls = new StallWatch()
  const results = await runLanes(flags, stalls)
  const load = { before: loadBefore, after: loadavg()[0] ?? 0 }
  process.exit(report(results, { load, stallMs: stalls.worstMs }) ? 0 : 1)
}

async function runLanes(flags: Flags, stalls: StallWatch): Promise<readonly Result[]> {
  const pace: Pace = {
    hold: (shortS, longS) => (flags.isLong ? longS : shortS) * 1000,
    group: process.env.HEARSAY_FAULTS_GROUP ?? 'hs-faults',
  }
  const lanes = lanesOf(flags.isLong, flags.rows).map(
    (rows, index) => new Lane({ index, rows, pace, flags, stalls }),
  )
  const results: Result[] = []
  for (const group of flags.isOneByOne ? lanes.map((lane) => [lane]) : [lanes]) {
    // The start of all agents at once stalls each for seconds, which is a fault that no row has planned.
    for (const lane of group) await lane.start()
    results.push(...(await Promise.all(group.map((lane) => lane.run()))).flat())
  }
  return results
}
