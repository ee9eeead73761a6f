// Checks the rows about networks: shared values spread on each of them, and packets return to UDP where it works.
// A write with `acks: 'all'` is readable everywhere when it resolves, and so before any message that follows it.

import { pick } from '../plan.ts'
import { areWorkers, type Call, type MakeWorkload, type Run, type World } from '../world.ts'
import { textOf } from './arrivals.ts'
import { stopsIn } from './conditions.ts'
import { ghostsIn } from './detection.ts'

const SPREAD_MS = 5000
/** Members check every 5 s whether UDP works again, or every 15 s if they accepted no connections. */
const RETURN_MS = 15_000

/** The processes at the moment when a write resolved. */
interface WriteForAll {
  readonly call: Call<unknown>
  readonly readers: readonly Run[]
  readonly lacking: readonly Run[]
}

function checkWriteForAll(world: World, { call, readers, lacking }: WriteForAll): void {
  const { atMs, settledMs } = call
  if (!world.isHealthy(atMs, settledMs)) return
  for (const run of readers) {
    if (
      !world.hasWrongClock(atMs, settledMs, call.run, run) &&
      world.mustReach(call, run, 'write for all is readable when it resolves') &&
      lacking.includes(run)
    )
      world.report('order', call, `resolves before ${run.id} can read it`)
  }
  // A killed member delays writes for all until it has failed.
  const stops = [...stopsIn(world, atMs, settledMs), ...ghostsIn(world, atMs, settledMs)]
  if (stops.length === 0 && !world.hasWrongClock(atMs, settledMs))
    world.checkTime('write for all resolves in time', call, settledMs, SPREAD_MS + world.slackMs)
}

export const transport: MakeWorkload = (world, random) => {
  const { cluster, plan } = world
  const spreadMs = SPREAD_MS + world.slackMs
  const reads: { call: Call<unknown>; run: Run; hasValue: boolean }[] = []
  const pings: { call: Call<{ readonly protocol?: string }>; to: Run }[] = []
  const writesForAll: WriteForAll[] = []
  let rounds = 0

  function write(run: Run): void {
    const value = textOf(world.calls.length, pick(random, [5, 5, 5, 1150, 5000]))
    const call = world.call(run, 'write', (id) => run.node.state.map('m').set(`${id}`, value))
    world.noteValue(run, value)
    cluster.after(spreadMs, () => {
      for (const other of world.readers)
        reads.push({ call, run: other, hasValue: other.node.state.map('m').has(`${call.id}`) })
    })
  }

  function writeForAll(run: Run): void {
    const call: Call<unknown> = world.call(run, 'write for all', async (id) => {
      await run.node.state.map('m').set(`${id}`, id, { acks: 'all', timeoutMs: 2 * spreadMs })
      const readers = world.readers.filter((other) => !areWorkers(run, other))
      const lacking = readers.filter(({ node }) => !node.state.map('m').has(`${id}`))
      writesForAll.push({ call, readers, lacking })
    })
  }

  return {
    start() {},
    act(run) {
      write(run)
      if (++rounds % 3 === 0) writeForAll(run)
      const to = pick(random, world.active)
      if (to === run || areWorkers(run, to)) return
      pings.push({ to, call: world.call(run, 'ping', () => run.node.ping(to.name)) })
    },
    check() {
      for (const one of writesForAll) checkWriteForAll(world, one)
      for (const { call, run, hasValue } of reads) {
        const readMs = call.atMs + spreadMs
        // A wrong clock delays writes on any network.
        if (world.hasWrongClock(call.atMs, readMs, call.run, run)) continue
        if (!world.isHealthy(call.atMs, readMs)) continue
        if (world.mustReach(call, run, 'write arrives in time') && !hasValue)
          world.report('network', call, `does not reach ${run.id}`)
      }
      for (const { call, to } of pings) {
        const sinceMs = call.atMs - RETURN_MS
        const pair = [call.run, to]
        const isSteady = pair.every(
          ({ startMs, stopMs }) => startMs < sinceMs && stopMs > call.settledMs,
        )
        if (!isSteady || !world.isHealthy(sinceMs, call.settledMs)) continue
        const hasUdp = plan.network === undefined && pair.every(({ role }) => role !== 'worker')
        const expected = hasUdp ? 'udp' : 'tcp'
        world.judge('ping takes the right protocol')
        if (call.value?.protocol !== expected)
          world.report('network', call, `is not answered by ${to.id} over ${expected}`)
      }
    },
  }
}
