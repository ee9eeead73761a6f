// `npm run verify long-life`: plays weeks of deployments and autoscaling in virtual time. Ends with status 1
// if a call fails, or if a table, heap, file or traffic of a member grows after the first days.

import { readFlags } from '../../bench/support/flags.ts'
import { type Figures, figuresOf, growthOf, recordFiles } from './figures.ts'
import { Fleet } from './fleet.ts'
import { type Heap, heapGrowthOf, heapOf } from './heap.ts'

/** Members remember a former one for a day, so tables are full only after these days. */
const FIRST_DAYS = 3
const SHOWN = [
  'open_feeds',
  'state_packed_feeds',
  'state_leases',
  'state_bytes',
  'file_bytes',
  'idle_bytes_a_minute',
]

const flags = readFlags(
  'npm run verify long-life -- [--days 21] [--seed 1] [--only FLEET]',
  'In the fleet `replaced`, each deployment replaces all members. In `lasting`, one member stays.',
)
const days = flags.integer('days', 21, FIRST_DAYS + 1)
const seed = flags.integer('seed', 1)
const kinds = ['replaced', 'lasting'].filter((kind) => flags.text('only', kind) === kind)
const problems = kinds.length === 0 ? ['--only takes replaced or lasting'] : []
recordFiles()
for (const kind of kinds) problems.push(...(await play(kind)).map((text) => `${kind}: ${text}`))
for (const problem of problems) console.log(problem)
const { user, system } = process.cpuUsage()
console.log(
  `${days} days, seed ${seed}: ${problems.length} problems; ${Math.round((user + system) / 1e6)} s of processor time`,
)
process.exitCode = problems.length === 0 ? 0 : 1

async function play(kind: string): Promise<readonly string[]> {
  const fleet = await Fleet.start(seed, kind === 'lasting')
  const live = async (day: number) => {
    await fleet.playDay(day)
    const figures = await figuresOf(fleet.cluster)
    console.log(
      `${kind}, day ${day}: ${SHOWN.map((name) => `${name} ${figures.get(name)}`).join(', ')}`,
    )
    return figures
  }
  const first: Figures[] = []
  const firstHeaps: Heap[] = []
  for (let day = 1; day <= FIRST_DAYS; day++) {
    first.push(await live(day))
    firstHeaps.push(await heapOf(fleet.oldest))
  }
  const { started } = fleet
  for (let day = FIRST_DAYS + 1; day < days; day++) await live(day)
  const last = await live(days)
  const former = fleet.started - started
  const grown = [
    ...growthOf(first, last, former),
    ...heapGrowthOf(firstHeaps, await heapOf(fleet.oldest), former),
  ]
  await fleet.cluster.close()
  return [...fleet.failures, ...grown]
}
