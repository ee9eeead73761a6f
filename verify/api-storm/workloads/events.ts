// Checks the row of `broadcast`, with events that fit a packet and events that members must fetch.

import { KNOWN_MS, type Outage } from '../outages.ts'
import { pick } from '../plan.ts'
import { type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { Arrivals, textOf } from './arrivals.ts'
import { stopsIn } from './conditions.ts'

const SIZES = [20, 300, 600, 600, 9000]
/** A few rounds of repair. After members have ended, an event may also meet four silent relays, of 2 s each. */
const ARRIVES_MS = 5000
const SILENT_RELAYS_MS = 8000
/** Of so many events in a row, the later ones take the tree. */
const STREAM_EVENTS = 6
/** So many events of different sizes fill packets to their limit. */
const BURST_EVENTS = 30
/** Members that meet for the first time exchange only events up to this age. */
const FIRST_CONTACT_MS = 30_000

/** The longest time without a gap at a process that reaches nobody. */
const CUT_OFF_MS = 31_000

interface History {
  readonly world: World
  readonly arrivals: Arrivals
  readonly gapsMsByRun: Map<Run, number[]>
  /** When a process first saw a name join. Members of the initial cluster have no entry for each other. */
  readonly metMsByPair: Map<string, number>
  /** The gaps for events that had no room to wait for their listeners. Only tiny limits may cause them. */
  readonly drops: { readonly run: Run; readonly atMs: number }[]
}

export const events: MakeWorkload = (world, random) => {
  const history: History = {
    world,
    arrivals: new Arrivals(world),
    gapsMsByRun: new Map(),
    metMsByPair: new Map(),
    drops: [],
  }
  const { arrivals, gapsMsByRun, metMsByPair } = history
  /** Each event, with the processes that were in one cluster with its author by then. */
  const sent: { call: Call<unknown>; audience: readonly Run[] }[] = []
  const knows = (run: Run, other: Run) => run.node.members().some(({ name }) => name === other.name)

  return {
    includesAgents: true,
    start(run) {
      run.node.on('user', ({ name, author, text }) => {
        if (name === 'e') arrivals.noteEvent(run, author, text)
      })
      run.node.on('member-join', ({ member, rejoin }) => {
        const pair = `${run.id} ${member.name}`
        if (!rejoin && !metMsByPair.has(pair)) metMsByPair.set(pair, world.nowMs)
      })
      let dropped = 0
      run.node.on('gap', ({ topics }) => {
        if (topics !== undefined) return
        const total = world.plan.hasTinyLimits ? (run.node.metrics().events_dropped_total ?? 0) : 0
        if (total > dropped) history.drops.push({ run, atMs: world.nowMs })
        dropped = total
        gapsMsByRun.set(run, [...(gapsMsByRun.get(run) ?? []), world.nowMs])
        world.count('gap in events')
      })
    },
    act(run) {
      const size = pick(random, SIZES)
      const what = size > 512 ? 'large broadcast' : 'broadcast'
      const joined = world.runs.filter(({ readyMs, stopMs }) => readyMs < NEVER && stopMs === NEVER)
      const audience = joined.filter((other) => knows(other, run))
      const isStream = size < 512 && sent.length % 2 === 0
      const isBurst =
        size === SIZES[1] && world.plan.packetBytesMax !== undefined && random.chance(0.3)
      const count = isBurst ? BURST_EVENTS : isStream ? STREAM_EVENTS : 1
      for (let left = count; left > 0; left--) {
        const call = world.call(run, what, (id) =>
          run.node.broadcast('e', textOf(id, size + 4 * left)),
        )
        sent.push({ call, audience })
      }
    },
    check() {
      for (const { call, audience } of sent) {
        for (const run of world.runs) checkEvent(history, call, run, audience.includes(run))
      }
      for (const outage of world.outages) checkCutOff(history, outage)
    },
  }
}

/** A process that a partition leaves alone gets a gap every 30 s, unless the others end. */
function checkCutOff({ world, gapsMsByRun }: History, outage: Outage): void {
  const { kind, fromMs, toMs, separates } = outage
  if (kind !== 'partition' || world.outagesIn(fromMs, toMs).length > 1) return
  const present = world.runs.filter(({ startMs, exitMs }) => startMs < toMs && exitMs > fromMs)
  const stays = (run: Run) => run.readyMs + KNOWN_MS < fromMs && run.stopMs > toMs
  for (const run of present.filter(stays)) {
    const others = present.filter((other) => other !== run)
    if (!others.some(stays) || !others.every(({ name }) => separates(run.name, name))) continue
    const limitMs = CUT_OFF_MS + world.slackMs
    for (let atMs = fromMs; atMs + limitMs < toMs;) {
      const gapMs = gapsMsByRun.get(run)?.find((ms) => ms > atMs) ?? NEVER
      const cause = { what: `the gap of the cut-off ${run.id}`, atMs }
      world.checkTime('cut-off process gets gaps', cause, gapMs, limitMs)
      atMs = gapMs
    }
  }
}

function checkEvent(history: History, call: Call<unknown>, run: Run, isAudience: boolean): void {
  const { world, arrivals } = history
  const arrivedMs = arrivals.timeOf(call, run)
  const isLarge = call.what === 'large broadcast'
  const mayOverflow = isLarge && world.plan.hasTinyLimits && call.atMs < world.recoveredMs
  const isDue =
    !mayOverflow &&
    run.stopMs === NEVER &&
    !call.run.isKilled &&
    world.mustReach(call, run, 'event arrives')
  if (arrivedMs < NEVER) {
    if (isDue) checkArrival(world, call, run, arrivedMs)
  } else if (isDue && !mayBeDropped(history, call, run))
    world.report('recovers', call, `does not reach ${run.id}: ${call.error?.message}`)
  else checkMiss(history, call, run, isAudience)
}

/** Whether the listeners' queue was full when the event was due. A burst fills it, or one long turn of the receiver. */
function mayBeDropped({ drops, world }: History, { atMs }: Call<unknown>, run: Run): boolean {
  const untilMs = atMs + ARRIVES_MS + world.slackMs
  return drops.some((drop) => drop.run === run && drop.atMs >= atMs && drop.atMs <= untilMs)
}

function checkArrival(world: World, call: Call<unknown>, run: Run, arrivedMs: number): void {
  const { atMs, what } = call
  if (call.run.startMs + KNOWN_MS > atMs || !world.isHealthy(atMs, arrivedMs)) return
  const hasLosses = stopsIn(world, atMs - FIRST_CONTACT_MS, arrivedMs).length > 0
  const limitMs = ARRIVES_MS + world.slackMs + (hasLosses ? SILENT_RELAYS_MS : 0)
  world.checkTime(
    'event arrives in time',
    { ...call, what: `to ${run.id}, ${what}` },
    arrivedMs,
    limitMs,
  )
}

function checkMiss(history: History, call: Call<unknown>, run: Run, isAudience: boolean): void {
  const { world, arrivals, gapsMsByRun, metMsByPair } = history
  const hasMet = ({ name }: Run) =>
    (metMsByPair.get(`${run.id} ${name}`) ?? 0) < call.atMs + FIRST_CONTACT_MS
  const holder = arrivals.of(call).find((other) => other.stopMs === NEVER && hasMet(other))
  if (holder === undefined || !isAudience || run.stopMs < NEVER) return
  const hasGap = (gapsMsByRun.get(run)?.at(-1) ?? -1) >= call.atMs
  // Gossip gives a small event or an announcement up after 30 s. A payload must come however long it takes.
  const hasGivenUp = (run.node.metrics().events_missed_total ?? 0) > 0
  if (hasGap && (world.plan.hasTinyLimits || hasGivenUp)) return
  const rule = world.plan.hasTinyLimits ? 'overload' : 'partition'
  world.report(
    rule,
    call,
    `reaches ${holder.id}, but not ${run.id}, which has ${hasGap ? 'a' : 'no'} gap`,
  )
}
