// Checks the relays of wide clusters: a topic goes on soon after one of them is lost. It also notes which
// mechanisms for large clusters a storm has used, so that a sweep cannot pass without them.

import type { Check } from '../coverage.ts'
import { isWide } from '../plan.ts'
import { type Call, type MakeWorkload, type Run, serves, type World } from '../world.ts'
import { Arrivals, textOf } from './arrivals.ts'
import { stopsIn } from './conditions.ts'
import { ghostsIn } from './detection.ts'

/** The delay that a silent relay may cause, and the hops of the repair. */
const STALL_MS = 2000
const STALL_DELAYS = 10
/** After the loss, members publish until all may know of it. Each has other relays. */
const PUBLISHERS = 3
const PUBLISH_AT_MS = [0, 300, 600, 1500, 3000, 4500, 6000]
/** So many bytes at once are more than a writer sends to all members itself. */
const BURST = { writes: 12, sizeBytes: 900 }

const SPREAD_MS = 5000

const COUNTERS: readonly (readonly [Check, string])[] = [
  ['storm uses write relays', 'state_rumors_relayed_total'],
  ['storm uses the second level of the event tree', 'events_relayed_total'],
  ['storm uses join batches', 'join_batches_total'],
]
const INNER_LINE_TEXT = 'passes the turn at a key on to a member that waits here'

export const relays: MakeWorkload = (world, random) => {
  const arrivals = new Arrivals(world)
  const published: { readonly call: Call<unknown>; readonly lost: Run }[] = []
  const isOn = isWide(world.plan) && world.plan.faults.some(({ kind }) => kind === 'crash')
  const topicOf = ({ node }: Run) => node.topic('wide', { receipts: false })
  const publish = (run: Run, lost: Run) => {
    if (!world.active.includes(run)) return
    const call = world.call(run, 'publish to many', (id) => topicOf(run).publish(textOf(id, 20)))
    published.push({ call, lost })
  }
  return {
    start(run) {
      if (!isOn || !serves(run)) return
      world.call(run, 'subscribe', () =>
        topicOf(run).subscribe(({ from, text }) => void arrivals.noteEvent(run, from, text)),
      )
    },
    act() {},
    afterFault({ kind, victim, other }) {
      if (!isOn) return
      writeBurst(world, other)
      if (kind !== 'crash') return
      const publishers = [...world.callers]
      random.shuffle(publishers)
      for (const run of publishers.slice(0, PUBLISHERS))
        for (const atMs of PUBLISH_AT_MS) world.cluster.after(atMs, () => publish(run, victim))
    },
    check() {
      for (const { call, lost } of published) checkStall(world, arrivals, call, lost)
      if (!isWide(world.plan)) return
      const metrics = world.runs.map(({ node }) => node.metrics())
      for (const [check, name] of COUNTERS) if (metrics.some((one) => one[name])) world.judge(check)
      if (world.log.details.has(INNER_LINE_TEXT)) world.judge('storm uses inner waiting lines')
    },
  }
}

/** The relays of these writes meet the fault. */
function writeBurst(world: World, run: Run): void {
  const keys: string[] = []
  for (let left = BURST.writes; left > 0; left--) {
    world.call(run, 'write', (id) => {
      keys.push(`${id}`)
      return run.node.state.map('wide').set(`${id}`, textOf(id, BURST.sizeBytes))
    })
  }
  const { nowMs: atMs } = world
  world.cluster.after(SPREAD_MS + world.slackMs, () => {
    if (
      run.isKilled ||
      !world.isHealthy(atMs, world.nowMs) ||
      world.hasWrongClock(atMs, world.nowMs)
    )
      return
    for (const reader of world.active.filter(({ readyMs }) => readyMs < atMs)) {
      const isRead = keys.every((key) => reader.node.state.map('wide').has(key))
      const cause = { what: `the burst of writes of ${run.id}`, atMs }
      world.checkThat(
        'relayed write arrives in time',
        'network',
        cause,
        isRead,
        `misses ${reader.id}`,
      )
    }
  })
}

function checkStall(world: World, arrivals: Arrivals, call: Call<unknown>, lost: Run): void {
  const limitMs = STALL_MS + STALL_DELAYS * world.plan.delayMs + world.slackMs
  const [fromMs, toMs] = [lost.stopMs, call.atMs + limitMs]
  const stops = [...stopsIn(world, fromMs, toMs), ...ghostsIn(world, fromMs, toMs)]
  if (!world.isHealthy(fromMs, toMs) || stops.some((run) => run !== lost)) return
  for (const run of world.runs.filter((one) => serves(one) && world.mustReach(call, one))) {
    const cause = { ...call, what: `to ${run.id}, ${call.what}` }
    world.checkTime('topic goes on beside a lost relay', cause, arrivals.timeOf(call, run), limitMs)
  }
}
