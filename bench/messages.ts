// hearsay with an encryption key beside Redis and NATS without one, in turns and in one run. Prints
// medians, and ratios hearsay / broker. Ends with status 1 if a bar is missed or a message is lost.
// With `--beside`, an earlier release of hearsay takes the place of the brokers.

import { setTimeout as sleep } from 'node:timers/promises'
import type { System } from './messages/clients.ts'
import { Group } from './messages/group.ts'
import { type Figures, rateOver, TASKS, type Task } from './messages/tasks.ts'
import { BESIDE_TEXT } from './support/earlier.ts'
import { readFlags } from './support/flags.ts'
import { median, progress } from './support/lines.ts'

const STOPPED = 'stopped-receiver'
const NAMES = [...Object.keys(TASKS), STOPPED]
const ONLY_TEXT = `--only takes these rows, or parts of their names: ${NAMES.join(', ')}`

const flags = readFlags(
  'npm run bench messages -- [--rounds 5] [--quick] [--only A,B] [--beside FOLDER]',
  `${ONLY_TEXT}\n${BESIDE_TEXT}`,
)

const rounds = flags.number('rounds', flags.has('quick') ? 1 : 5)
const only = flags.text('only', '').split(',')
const beside = flags.text('beside', '') || undefined
const EARLIER_SHARE = 0.98
const ROUND_MS = 1000
/** Lets one system finish its background work before the next one is measured. */
const REST_MS = 300
/**
 * 64 MiB may wait for each of two members. Up to 16 MiB of them are written as well, and exist twice
 * until they are confirmed. A little more is needed for the objects around them.
 */
const HELD_MIB_MAX = 2 * (64 + 16) + 16

const unknown = only.find((part) => !NAMES.some((name) => name.includes(part)))
if (unknown !== undefined) {
  progress(`no row is called "${unknown}"; ${ONLY_TEXT}`)
  process.exit(2)
}
for (const name of NAMES.filter((one) => only.some((part) => one.includes(part)))) {
  const task = TASKS[name]
  if (task === undefined) await stopReceiver()
  else report(name, task, await compare(task))
}

function othersOf({ brokers }: Task): readonly System[] {
  return beside === undefined ? brokers : ['earlier']
}

async function compare(task: Task): Promise<ReadonlyMap<System, readonly Figures[]>> {
  const turns: { system: System; group: Group; figures: Figures[] }[] = []
  for (const system of ['hearsay', ...othersOf(task)] as const) {
    const group = await Group.start(system, { beside, ...task })
    await task.prepare?.(group)
    turns.push({ system, group, figures: [] })
  }
  for (let round = 0; round <= rounds; round++) {
    for (const { group, figures } of turns) {
      await sleep(REST_MS)
      figures.push(await task.measure(group, ROUND_MS))
    }
    turns.push(...turns.splice(0, 1))
  }
  for (const { group } of turns) await group.stop()
  // In the first round, the processes still compile their code.
  return new Map(turns.map(({ system, figures }) => [system, figures.slice(1)]))
}

function report(task: string, row: Task, measured: ReadonlyMap<System, readonly Figures[]>): void {
  const bar =
    beside === undefined ? row.bar : rateOver('earlier', row.earlierAtLeast ?? EARLIER_SHARE)
  for (const figure of Object.keys(measured.get('hearsay')?.[0] ?? {})) {
    const of = (system: System) =>
      median((measured.get(system) ?? []).flatMap((one) => one[figure] ?? []))
    const others = othersOf(row).flatMap((name) => [
      [name, of(name)],
      [`over_${name}`, of('hearsay') / of(name)],
    ])
    const line = { task, figure, hearsay: of('hearsay'), ...Object.fromEntries(others) }
    if (bar?.figure === figure) {
      const ratio = of('hearsay') / of(bar.over)
      print({
        ...line,
        ...bar,
        held: ratio >= (bar.atLeast ?? 0) && ratio <= (bar.atMost ?? ratio),
      })
    } else print(line)
  }
}

function print(line: Readonly<Record<string, unknown>>): void {
  const rounded = (_: string, value: unknown) =>
    typeof value === 'number' ? Number(value.toPrecision(3)) : value
  process.stdout.write(`${JSON.stringify(line, rounded)}\n`)
  if (line.held === false) process.exitCode = 1
}

/** The memory of a sender that publishes 600 MB while one of its two receivers is stopped. */
async function stopReceiver(): Promise<void> {
  const group = await Group.start('hearsay', { members: 3 })
  const { sender, receivers } = group
  await sender.ask('pace', 10_000, 10_000, 1000)
  const beforeBytes = await sender.ask('heldBytes')
  receivers[0]?.child.kill('SIGSTOP')
  await sender.ask('pace', 10_000, 30_000, 60_000)
  const grownMib = ((await sender.ask('heldBytes')) - beforeBytes) / 1_048_576
  receivers[0]?.child.kill('SIGCONT')
  await group.stop()
  print({ task: STOPPED, grown_mib: grownMib, held: grownMib <= HELD_MIB_MAX })
}
