// A web service with a rate limit, a flag, a topic and locks, at an ordinary load: on hearsay, on Redis
// and without a back end, in turns. Prints a Markdown table. Ends with status 1 if a request fails.

import { BACK_ENDS, type System } from './service/back-ends.ts'
import { Deployment, REQUESTS_PER_SECOND, type Round } from './service/deployment.ts'
import { readFlags } from './support/flags.ts'
import { median, progress } from './support/lines.ts'

const flags = readFlags('npm run bench service -- [--rounds 3] [--seconds 5] [--warm-up 30]')
const rounds = flags.integer('rounds', 3)
const seconds = flags.integer('seconds', 5)
const warmUpSeconds = flags.integer('warm-up', 30)

const BLOCK_MS = 300
const FIGURES: Readonly<Record<string, (round: Round) => number>> = {
  'rate limit and flag: median, ms': latency('hits', 0.5),
  'rate limit and flag: p99, ms': latency('hits', 0.99),
  'free lock: median, ms': latency('locks', 0.5),
  'free lock: p95, ms': latency('locks', 0.95),
  'CPU time of a request, µs': ({ cpuUs, answers }) => cpuUs / answers.length,
}

interface Column {
  readonly system: System
  readonly deployment: Deployment
  readonly calm: Round[]
  readonly blocked: Round[]
  readonly startsMs: number[]
}

const columns: Column[] = []
for (const system of Object.keys(BACK_ENDS) as System[]) {
  const deployment = await Deployment.start(system)
  columns.push({ system, deployment, calm: [], blocked: [], startsMs: [] })
}
progress('warming up')
await Promise.all(columns.map(({ deployment }) => deployment.load(warmUpSeconds)))
await inTurns('calm', async ({ deployment, calm }) => calm.push(await deployment.load(seconds)))
await inTurns('one process blocks', async ({ deployment, blocked }) =>
  blocked.push(await deployment.load(seconds, BLOCK_MS)),
)
await inTurns('start', async ({ deployment, startsMs }) =>
  startsMs.push(await deployment.addProcess()),
)
for (const { deployment } of columns) await deployment.stop()
printTable()
for (const column of columns.filter((one) => errorsOf(one).length > 0)) {
  progress(`${column.system}: requests failed, the first with ${errorsOf(column)[0]}`)
  process.exitCode = 1
}

async function inTurns(name: string, measure: (column: Column) => Promise<unknown>): Promise<void> {
  for (let round = 1; round <= rounds; round++) {
    progress(`${name}: round ${round} of ${rounds}`)
    for (const column of columns) await measure(column)
  }
}

function latency(kind: 'hits' | 'locks', share: number): (round: Round) => number {
  return ({ answers }) => {
    const times = answers.filter(({ isLock }) => isLock === (kind === 'locks')).map(({ ms }) => ms)
    return times.sort((a, b) => a - b)[Math.floor(times.length * share)] ?? Number.NaN
  }
}

function errorsOf({ calm, blocked }: Column): readonly string[] {
  return [...calm, ...blocked].flatMap(({ answers }) => answers.flatMap(({ error }) => error ?? []))
}

function printTable(): void {
  printRow(`three processes, ${REQUESTS_PER_SECOND} requests a second`, ({ system }) => system)
  printRow('---', () => '---:')
  printPhase('all are calm', 'calm')
  printPhase(`one blocks for ${BLOCK_MS} ms of each second`, 'blocked')
  printRow('**the whole service**', () => '')
  printMedians('memory of all processes, MiB', ({ calm }) => calm.map(({ memoryMib }) => memoryMib))
  printMedians('a new process, from import to ready, ms', ({ startsMs }) => startsMs)
  printRow('failed requests', (column) => `${errorsOf(column).length}`)
}

function printPhase(title: string, phase: 'calm' | 'blocked'): void {
  printRow(`**${title}**`, () => '')
  for (const [name, figure] of Object.entries(FIGURES))
    printMedians(name, (column) => column[phase].map(figure))
}

function printMedians(name: string, valuesOf: (column: Column) => readonly number[]): void {
  printRow(name, (column) => {
    const value = median(valuesOf(column))
    return value < 10 ? value.toFixed(1) : Math.round(value).toLocaleString('en-US')
  })
}

function printRow(name: string, cellOf: (column: Column) => string): void {
  console.log(`| ${[name, ...columns.map(cellOf)].join(' | ')} |`)
}
