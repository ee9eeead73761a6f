// `npm run verify pairs`: lets each fault meet each join, leave and restart in virtual time, and judges
// locks and jobs with default options. A sweep passes if every cell holds, and every rule has judged a case.

import { readFlags } from '../bench/support/flags.ts'
import { Progress } from '../bench/support/progress.ts'
import {
  type Cell,
  CHANGE_NAMES,
  cellNamed,
  cellsOf,
  FAULT_NAMES,
  HARD_CELLS,
  KEYS_MIN,
  nameOf,
} from './pairs/cells.ts'
import { type Note, timeOf } from './pairs/fleet.ts'
import { type Finding, outcomeOf, RULES } from './pairs/judge.ts'
import { judge, type Outcome, play } from './pairs/play.ts'
import { spreadOver } from './support/pool.ts'

const flags = readFlags(
  'npm run verify pairs -- [--quick] [--depth 1] [--keys 200] [--change A,B] [--fault A,B] [--at MS,MS] [--size N,N] [--seed 1] [--show 3] [--workers 2] [--cell NAME [--key KEY] [--log]]',
  [
    'Plays each pair of a change and a fault --depth times: 5 cover each moment, 9 each size, 45 all combinations. --quick plays every fourth pair, with 25 keys.',
    '--cell replays one cell with its events; --key adds the calls of a key, and --log the logs. --show sets the examples for each rule.',
    `Changes: ${CHANGE_NAMES.join(', ')}.`,
    `Faults: ${FAULT_NAMES.join(', ')}.`,
  ].join('\n'),
)
const FILTERS = { change: 'change', fault: 'fault', at: 'atMs', size: 'size' } as const
const examples = flags.integer('show', 3, 0)

const holds = flags.has('cell') ? await replay(flags.text('cell', '')) : await sweep(readCells())
process.exitCode = holds ? 0 : 1

function readCells(): readonly Cell[] {
  const [keys, step] = flags.has('quick') ? [25, 4] : [200, 1]
  const drawn = cellsOf(
    flags.integer('depth', 1),
    flags.integer('keys', keys, KEYS_MIN),
    flags.integer('seed', 1, 0),
  )
  const names = HARD_CELLS.map(nameOf)
  let cells = [
    ...HARD_CELLS,
    ...drawn.filter((cell, at) => at % step === 0 && !names.includes(nameOf(cell))),
  ]
  for (const [flag, field] of Object.entries(FILTERS).filter(([flag]) => flags.has(flag))) {
    const wanted = flags.text(flag, '').split(',')
    const known = new Set(cells.map((cell) => `${cell[field]}`))
    const unknown = wanted.find((one) => !known.has(one))
    if (unknown !== undefined)
      refuse(`no chosen cell has --${flag} '${unknown}'; take ${[...known].join(', ')}`)
    cells = cells.filter((cell) => wanted.includes(`${cell[field]}`))
  }
  return cells
}

async function sweep(cells: readonly Cell[]): Promise<boolean> {
  const progress = new Progress(cells.length, 'cells')
  const failures: Outcome[] = []
  const counts = new Map<string, number>()
  let played = 0
  await spreadOver<Cell, Outcome>({
    module: new URL('./pairs/worker.js', import.meta.url),
    items: cells,
    taskOf: (cell) => cell,
    workers: flags.integer('workers', 2),
    onResult: (outcome) => {
      const [finding] = outcome.findings
      if (finding) {
        failures.push(outcome)
        progress.say(`${nameOf(outcome.cell)} fails: ${finding.rule}`)
      }
      for (const [name, count] of Object.entries(outcome.counts))
        counts.set(name, count + (counts.get(name) ?? 0))
      progress.show(++played, failures.length)
    },
  })
  progress.end()
  failures.sort(
    (one, other) =>
      one.cell.size - other.cell.size || nameOf(one.cell).localeCompare(nameOf(other.cell)),
  )
  for (const [rule, text] of Object.entries(RULES))
    printRule(rule, text, failures, counts.get(rule) ?? 0)
  for (const [name, count] of [...counts].sort())
    if (!(name in RULES)) console.log(`${count} second runs ${name}`)
  const isWhole = !Object.keys(FILTERS).some(flags.has)
  const idle = Object.keys(RULES).filter((rule) => isWhole && !counts.has(rule))
  for (const rule of idle) console.log(`the rule '${rule}' has judged no case; play more cells`)
  const { user, system } = process.cpuUsage()
  console.log(
    `${played - failures.length} of ${played} cells hold; ${Math.round((user + system) / 1e6)} s of processor time`,
  )
  return failures.length + idle.length === 0
}

function printRule(rule: string, text: string, failures: readonly Outcome[], judged: number): void {
  const broken = failures
    .map(({ cell, findings }) => ({ cell, findings: findings.filter((one) => one.rule === rule) }))
    .filter(({ findings }) => findings.length > 0)
  const cases = broken.flatMap(({ findings }) => findings).length
  console.log(`${rule}: ${cases} of ${judged} cases, in ${broken.length} cells (${text})`)
  if (broken.length === 0) return
  for (const field of ['fault', 'change', 'size'] as const) {
    const values = broken.map(({ cell }) => cell[field])
    const tally = [...new Set(values)].map(
      (one) => `${one}: ${values.filter((other) => other === one).length}`,
    )
    console.log(`  by ${field.padEnd(6)} ${tally.join(', ')}`)
  }
  const step = Math.max(1, broken.length / examples)
  for (let at = 0; at < Math.min(examples, broken.length); at++) {
    const { cell, findings } = broken[Math.floor(at * step)] as (typeof broken)[number]
    const { key, what } = findings[0] as Finding
    console.log(`  --cell ${nameOf(cell)}  ${findings.length} like ${key}: ${what}`)
  }
}

async function replay(name: string): Promise<boolean> {
  const cell =
    cellNamed(name) ??
    refuse(
      `--cell takes CHANGE/FAULT/MS/SIZE/KEYS/SEED, such as scale-up/block/0/3/200/1, with -2000 to 10000 ms, 2 to 100 members and ${KEYS_MIN} keys or more; got '${name}'`,
    )
  const lines: Note[] = []
  const history = await play(cell, flags.has('log') ? (line) => lines.push(line) : undefined)
  const { findings, counts } = judge(cell, history)
  const keyName = flags.text('key', findings[0]?.key ?? '')
  const key = history.keys.find((one) => one.name === keyName)
  if (key === undefined && flags.has('key'))
    refuse(`--key takes a name such as finished-job-0, got '${keyName}'`)
  for (const call of key?.calls ?? [])
    lines.push({
      atMs: call.atMs,
      text: `${call.by.id} asks for ${keyName}, and ${outcomeOf(call)}`,
    })
  for (const { atMs, text } of [...history.fleet.notes, ...lines].sort(
    (one, other) => one.atMs - other.atMs,
  ))
    console.log(`${timeOf(atMs).padStart(10)}  ${text}`)
  for (const rule of Object.keys(RULES)) {
    const own = findings.filter((one) => one.rule === rule)
    console.log(`${rule}: ${own.length} of ${counts[rule] ?? 0} cases`)
    for (const { key, what } of own.slice(0, examples)) console.log(`  --key ${key}  ${what}`)
  }
  return findings.length === 0
}

function refuse(text: string): never {
  console.error(text)
  process.exit(2)
}
