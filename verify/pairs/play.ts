// Plays one cell: first keys, then the change and the fault amid waves of calls, then the end of the fault and of all calls.

import { Random } from 'hearsay/core'
import { pick } from '../api-storm/plan.ts'
import { type Cell, nameOf } from './cells.ts'
import { CHANGES, type Change } from './changes.ts'
import { FAULTS, type Fault, type Strike } from './faults.ts'
import { CHANGE_MS, Fleet, NEVER, type Note, type Process } from './fleet.ts'
import { type Finding, Judge, type Scene } from './judge.ts'
import { DEFAULT_LEASE_MS, type Key, Keys } from './keys.ts'

export interface Outcome {
  readonly cell: Cell
  readonly findings: readonly Finding[]
  readonly counts: Readonly<Record<string, number>>
}

export interface History extends Scene {
  readonly keys: readonly Key[]
}

/** A block for half of this lease ends before any verdict, which would excuse it. */
const SHORT_LEASE_MS = 8000
const FIRST_KEYS_MS = 4000
/** Counted from the change. Two more waves come just before the fault and just before its end. */
const WAVES_MS = [10, 1100, 2100, 4500]
/** The first runs outlast the fault and the change by this time, and by a lease from the begin of the fault. */
const OUTLAST_MS = 2000
/** After the fault, members meet again and the loss of a host is settled within this time. */
const SETTLE_MS = 150_000
/** A host is lost after the first renewals of its keys. Its replacement starts just before the first of these leases ends. */
const LOSS_MS = 17_000
const REPLACEMENT_MS = FIRST_KEYS_MS + DEFAULT_LEASE_MS * (4 / 3) - 300

export async function play(cell: Cell, log?: (note: Note) => void): Promise<History> {
  const random = new Random(
    [...nameOf(cell)].reduce((sum, one) => (sum * 31 + one.charCodeAt(0)) >>> 0, 0),
  )
  const seed = random.bits()
  const fleet = await Fleet.form(
    { nodes: cell.size, seed, seeds: seed % 2 === 0 ? 'name' : 'fixed' },
    log,
  )
  await using cluster = fleet.cluster
  const change: Change = CHANGES[cell.change]
  const { harm, forMs }: Fault = FAULTS[cell.fault]
  const leaseMs =
    cell.fault === 'half-lease-block' || random.chance(0.7) ? SHORT_LEASE_MS : DEFAULT_LEASE_MS
  const { leavers, victim } = cast(cell, fleet, random)
  const keys = new Keys(fleet, random.fork(), leaseMs, cell.keys)
  const changeMs = change.followsLoss ? REPLACEMENT_MS : CHANGE_MS
  const at = (ms: number) => fleet.wait(changeMs + ms - fleet.nowMs)
  let struck = victim === undefined ? [] : [victim]

  async function playFault(): Promise<Strike> {
    await at(cell.atMs - 1)
    keys.wave(struck)
    await at(cell.atMs)
    const strike = strikeAt(victim ?? (await newcomer(fleet)), cell, fleet, random, forMs(leaseMs))
    struck = [strike.victim, ...strike.peers]
    await fleet.wait(strike.forMs - 400)
    keys.wave(struck)
    keys.askForHeldJobs(struck)
    await fleet.wait(400)
    cluster.heal()
    if (strike.forMs > 0) fleet.note(`${cell.fault} ends`)
    await fleet.wait(Math.max(0, strike.fromMs + leaseMs - fleet.nowMs) + OUTLAST_MS)
    return strike
  }

  await cluster.run(FIRST_KEYS_MS - fleet.nowMs)
  fleet.note(`${cell.size} members take keys, with leases of ${leaseMs} ms; seeds: ${fleet.seeds}`)
  void at(0).then(() => change.apply(fleet, leavers))
  for (const lost of change.followsLoss ? leavers : []) {
    keys.takeOrphans(lost)
    cluster.after(LOSS_MS - fleet.nowMs, () => fleet.crash(lost, 'crash'))
  }
  const faulted = playFault()
  keys.takeFirst(
    struck,
    faulted.then(() => {}),
    SHORT_LEASE_MS / 3,
  )
  for (const ms of WAVES_MS) void at(ms).then(() => keys.wave(struck))
  const strike = await cluster.complete(faulted, { withinMs: changeMs + SETTLE_MS })
  await settle(fleet, keys)
  keys.askAgain()
  await settle(fleet, keys)
  // The close of the cluster would end the calls that still wait.
  const copies = keys.all.map((key) => ({ ...key, calls: key.calls.map((call) => ({ ...call })) }))
  return { fleet, strike, harm, leaseMs, keys: copies }
}

export function judge(cell: Cell, history: History): Outcome {
  const one = new Judge(history)
  for (const key of history.keys) one.check(key)
  return { cell, findings: one.findings, counts: one.counts }
}

/** Chooses the leavers, and a victim that stays, leaves or joins. One that joins is still undefined. */
function cast({ change, atMs, size }: Cell, fleet: Fleet, random: Random) {
  const { hasJoins, leavers: count, leaveMs }: Change = CHANGES[change]
  const staying = [...fleet.all]
  random.shuffle(staying)
  const leavers = staying.splice(0, count(size))
  const victims = [
    ...staying.slice(0, 2),
    ...(atMs <= leaveMs ? leavers.slice(0, 1) : []),
    ...(atMs >= 0 && hasJoins ? [undefined] : []),
  ]
  return { leavers, victim: pick(random, victims) }
}

/** The first new process, as soon as it has started. */
async function newcomer(fleet: Fleet): Promise<Process> {
  const started = fleet.all.find(({ isNew }) => isNew)
  if (started !== undefined) return started
  return await new Promise((resolve) => {
    fleet.onStart = resolve
  })
}

function strikeAt(
  victim: Process,
  cell: Cell,
  fleet: Fleet,
  random: Random,
  forMs: number,
): Strike {
  const { apply, peers: count = 0 }: Fault = FAULTS[cell.fault]
  const others = fleet.all.filter((one) => one !== victim && one.exitMs === NEVER)
  random.shuffle(others)
  const peers = others.slice(0, count)
  const strike = { fleet, victim, name: victim.node.name, peers, fromMs: fleet.nowMs, forMs }
  fleet.note(`${cell.fault} strikes ${victim.id}${peers.map(({ id }) => `, peer ${id}`).join('')}`)
  apply(strike)
  return strike
}

async function settle({ cluster }: Fleet, keys: Keys): Promise<void> {
  const untilMs = cluster.nowMs + SETTLE_MS
  do await cluster.run(500)
  while (!keys.areSettled && cluster.nowMs < untilMs)
}
