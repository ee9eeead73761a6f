// Checks that a write or broadcast with default options survives its source once it has resolved. Shortly
// before each kill, all processes make such calls, so that some resolve in the victim's last moments.

import { pick } from '../plan.ts'
import { areWorkers, type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { textOf } from './arrivals.ts'
import { stopsIn } from './conditions.ts'
import { ghostsIn } from './detection.ts'
import { rejectsAsCutOff } from './lost-hosts.ts'

const KILLS = ['kill', 'kill-many', 'crash', 'crash-many', 'move']
/** The times before a kill, in delays of the network. */
const LEADS = [0, 1, 2, 3, 5, 20]
const SIZES = [20, 5000]
/** In this time without an outage, a second member passes on what it holds. */
const SPREAD_MS = 10_000
/** Without an outage or a stop, a call takes at most the round trips of a fetch, and a few repairs. */
const RESOLVES_MS = 2000

interface Effect {
  readonly call: Call<{ readonly wasAlone: boolean }>
  readonly hasSurvived: () => boolean
}

/** Whether the source knows no member that it could wait for. */
function isAlone(world: World, run: Run): boolean {
  return run.node.members({ status: ['alive', 'suspect'] }).every(({ name }) => {
    const other = world.runs.findLast((one) => one.name === name)
    return other === undefined || other === run || areWorkers(run, other)
  })
}

/** Whether another process ended before it could pass the effect on. It may have been the second member. */
function mayLoseHolder(world: World, { run, atMs, settledMs }: Call<unknown>): boolean {
  const spreadMs = settledMs + SPREAD_MS + world.slackMs
  const untilMs = world.isHealthy(atMs, spreadMs) ? spreadMs : NEVER
  return world.runs.some((other) => other !== run && other.endMs >= atMs && other.stopMs < untilMs)
}

function checkTime(world: World, call: Call<unknown>): void {
  const { run, atMs, settledMs, error } = call
  const isCalm = world.isHealthy(atMs, settledMs) && !world.hasWrongClock(atMs, settledMs)
  const stops = [...stopsIn(world, atMs, settledMs), ...ghostsIn(world, atMs, settledMs)]
  if (!isCalm || stops.length > 0 || run.readyMs > atMs || world.plan.hasTinyLimits) return
  if (call.what === 'last broadcast' && rejectsAsCutOff(world, call, 'unconfirmed')) return
  const limitMs = RESOLVES_MS + 20 * world.plan.delayMs + world.slackMs
  world.checkTime('effect resolves in time', call, error ? NEVER : settledMs, limitMs)
}

export const effects: MakeWorkload = (world, random) => {
  const made: Effect[] = []
  /** The events that another process than their author has received. */
  const passedOn = new Set<number>()

  function act(run: Run): void {
    const call = (what: string, make: (id: number, text: string) => Promise<unknown>) =>
      world.call(run, what, async (id) => {
        await make(id, textOf(id, pick(random, SIZES)))
        return { wasAlone: isAlone(world, run) }
      })
    const write = call('last write', (id, text) => run.node.state.map('last').set(`${id}`, text))
    const event = call('last broadcast', (id, text) => run.node.broadcast(`last ${id}`, text))
    const isRead = ({ node }: Run) => node.state.map('last').has(`${write.id}`)
    made.push(
      { call: write, hasSurvived: () => world.readers.every(isRead) },
      { call: event, hasSurvived: () => passedOn.has(event.id) },
    )
  }

  for (const { kind, atMs } of world.plan.faults) {
    for (const lead of KILLS.includes(kind) ? LEADS : []) {
      const inMs = Math.max(0, atMs - lead * world.plan.delayMs)
      world.cluster.after(inMs, () => world.active.forEach(act))
    }
  }

  return {
    includesAgents: true,
    start(run) {
      run.node.on('user', ({ name, author }) => {
        if (name.startsWith('last ') && author !== run.name) passedOn.add(Number(name.slice(5)))
      })
    },
    act,
    check() {
      for (const { call, hasSurvived } of made) {
        const { run, value, atMs, settledMs } = call
        checkTime(world, call)
        if (!run.isKilled || value === undefined || value.wasAlone || settledMs > run.exitMs)
          continue
        if (mayLoseHolder(world, call) || world.hasWrongClock(atMs, world.nowMs)) continue
        const text = 'resolves, but ends with its source'
        world.checkThat('effect survives its source', 'restart', call, hasSurvived(), text)
      }
    },
  }
}
