// Checks the row of `lock`: sections do not overlap, and a free lock goes to a waiting call at once.

import { isWide, pick } from '../plan.ts'
import { type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { firstGrantMs, isConnected, stopsIn } from './conditions.ts'
import { quorumsOf } from './council.ts'
import { ghostsIn } from './detection.ts'
import { Executions } from './executions.ts'
import { type LockCall, LockCalls } from './lock-calls.ts'

const LEASE_MS = 10_000
const WAIT_MS = 15_000
/** Less than the second after which the next call would get a lost turn. */
const WAKE_MS = 900
/** Members that start together wait for each other, and a later one opens its connections, within this time. */
const SETTLE_MS = 3000
/** So many calls meet at a lock in a wide cluster, whose members also wait at each other. */
const CROWD = 6

export const locks: MakeWorkload = (world, random) => {
  const keys = quorumsOf(world).map((quorum) => new Executions(world, 'lock', quorum, LEASE_MS))
  const calls = new LockCalls(world)
  const late: Call<void>[] = []
  const ask = (sections: Executions, run: Run) =>
    calls.ask(run, sections, pick(random, [0, 20, 300]), { leaseMs: LEASE_MS, timeoutMs: WAIT_MS })
  return {
    start() {},
    act(run) {
      if (world.recoveredMs < NEVER)
        late.push(world.call(run, 'lock', (id) => run.node.lock(`rested ${id}`, () => {})))
      if (random.chance(0.5)) return
      const sections = pick(random, keys)
      const others = Array.from({ length: isWide(world.plan) ? CROWD - 1 : 1 }, () =>
        pick(random, world.callers),
      )
      for (const asker of [run, ...others]) ask(sections, asker)
    },
    check() {
      calls.check()
      for (const one of calls.all) checkWake(world, one)
      for (const call of late) {
        const { atMs, error, settledMs } = call
        const isInTime = error === undefined && settledMs <= atMs + firstGrantMs(world)
        const text = `ends at ${Math.round(settledMs)} ms: ${error?.message}`
        world.checkThat('all members get keys after the faults', 'recovers', call, isInTime, text)
      }
    },
  }
}

/** Measures from the call or from the end of the last section before its own, whichever is later. */
function checkWake(world: World, { call, sections, beganMs }: LockCall): void {
  const { atMs, run, settledMs } = call
  const toMs = Math.min(beganMs, settledMs)
  const hasFault =
    !isConnected(world, atMs - LEASE_MS, toMs) ||
    // A silent holder keeps the lock until its lease ends.
    ghostsIn(world, atMs - LEASE_MS, toMs).length > 0 ||
    run.stopMs <= toMs
  const isNew = run.readyMs + SETTLE_MS > atMs
  const hasVoucher = world.runs.some(
    (one) => one.role !== 'worker' && one.readyMs + SETTLE_MS < atMs && one.stopMs > toMs,
  )
  if (hasFault || run.readyMs > atMs || (isNew && !hasVoucher) || !sections.hadQuorum(atMs, toMs))
    return
  const previous = sections.all.findLast(({ fromMs }) => fromMs < toMs)
  const free = {
    what: `${sections.key} for ${run.id}`,
    atMs: Math.max(atMs, previous?.untilMs ?? 0),
  }
  // After the loss of a holder, the next one catches up with all members. A busy one fetches from one at a time.
  const followsLoss =
    !isConnected(world, 0, atMs) || stopsIn(world, 0, atMs).some(({ isKilled }) => isKilled)
  const slackMs = (followsLoss && run.turnMs > 0 ? 2 : 1) * world.slackMs
  world.checkTime(
    'free lock is taken in time',
    free,
    toMs,
    isNew ? firstGrantMs(world) : WAKE_MS + slackMs,
  )
}
