// The price of the safe defaults: a write, a broadcast, a lock, a keyed request and the start, on this
// release, an earlier one and Redis, in turns. Prints the Markdown table of docs/performance.md.

import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Deployment, type Round } from './price/deployment.ts'
import { CALLS, type Call } from './price/systems.ts'
import { BESIDE_TEXT, requireIn } from './support/earlier.ts'
import { readFlags } from './support/flags.ts'
import { median, progress } from './support/lines.ts'

const flags = readFlags(
  'npm run bench price -- [--beside FOLDER] [--rounds 5] [--seconds 0.8] [--warm-up 2]',
  BESIDE_TEXT,
)
const rounds = flags.integer('rounds', 5)

const CALL_EVERY_MS = 5
const COLD_STARTS = 3
const TITLES: Readonly<Record<Call, string>> = {
  write: 'a write to a map',
  broadcast: 'a broadcast',
  lock: 'a free lock and its release',
  request: 'a keyed request',
}

const systems = [
  { ...releaseIn('.'), title: 'hearsay' },
  ...(flags.has('beside') ? [releaseIn(flags.text('beside', ''))] : []),
  { title: 'Redis', entry: undefined },
]
const columns = await startAll()
progress('warming up')
for (const call of CALLS) {
  const forMs = flags.number('warm-up', 2) * 1000
  await Promise.all(columns.map(({ deployment }) => deployment.round(call, forMs, 0)))
}
for (let round = 1; round <= rounds; round++) {
  progress(`calls: round ${round} of ${rounds}`)
  const forMs = flags.number('seconds', 0.8) * 1000
  for (const call of CALLS)
    for (const { deployment, measured } of columns)
      measured.push({ call, ...(await deployment.round(call, forMs, CALL_EVERY_MS)) })
}
for (const { deployment } of columns) await deployment.check()
progress('a further process starts')
for (let round = 1; round <= rounds; round++)
  for (const { deployment, joinsMs } of columns) joinsMs.push(await deployment.visit())
for (const { deployment } of columns) await deployment.stop()
printTable()

type Column = (typeof columns)[number]

function releaseIn(folder: string) {
  const manifest = createRequire(resolve(folder, 'package.json')).resolve('hearsay/package.json')
  const { main, version } = requireIn(folder, manifest)
  return { title: String(version), entry: new URL(main, pathToFileURL(manifest)).href }
}

/** Starts each system several times, and keeps its last deployment. */
async function startAll() {
  const started = []
  for (const { title, entry } of systems) {
    progress(`${title} starts`)
    let deployment = await Deployment.start(entry)
    const startsMs = [deployment.startMs]
    while (startsMs.length < Math.min(rounds, COLD_STARTS)) {
      await deployment.stop()
      deployment = await Deployment.start(entry)
      startsMs.push(deployment.startMs)
    }
    const measured: (Round & { readonly call: Call })[] = []
    started.push({ title, deployment, startsMs, measured, joinsMs: [] as number[] })
  }
  return started
}

function printTable(): void {
  const titles = columns.map(({ title }) => title)
  const heads = (unit: string) =>
    titles.map((title, index) => (index ? title : `${unit}: ${title}`))
  printRow(['', ...heads('ms'), ...heads('CPU ms')])
  printRow(['---', ...[...titles, ...titles].map(() => '---:')])
  for (const call of CALLS) {
    const of = ({ measured }: Column) => measured.filter((one) => one.call === call)
    const waits = columns.map((column) => median(of(column).flatMap(({ timesMs }) => timesMs)))
    const costs = columns.map((column) => cpuMsOfOne(of(column)))
    printRow([TITLES[call], ...[...waits, ...costs].map(show)])
  }
  const printStarts = (title: string, timesOf: (column: Column) => readonly number[]) =>
    printRow([title, ...columns.map(timesOf).map(median).map(show), ...titles.map(() => '')])
  printStarts('three processes start together', ({ startsMs }) => startsMs)
  printStarts('a further process starts', ({ joinsMs }) => joinsMs)
}

/** Linux counts CPU time in steps of 10 ms, so all rounds are added up. */
function cpuMsOfOne(measured: readonly Round[]): number {
  const cpuUs = measured.reduce((sum, round) => sum + round.cpuUs, 0)
  return cpuUs / 1000 / measured.flatMap(({ timesMs }) => timesMs).length
}

function show(ms: number): string {
  return ms < 10 ? ms.toFixed(2) : Math.round(ms).toLocaleString('en-US')
}

function printRow(cells: readonly string[]): void {
  console.log(`| ${cells.join(' | ')} |`.replaceAll('  ', ' '))
}
