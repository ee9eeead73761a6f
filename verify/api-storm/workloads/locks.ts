// Checks the row of `lock`: sections do not overlap, and a free lock goes to a waiting call at once.

import { pick } from '../plan.ts'
import { type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { isConnected, quorumsOf, stopsIn } from './conditions.ts'
import { Executions } from './executions.ts'

const LEASE_MS = 10_000
const WAIT_MS = 15_000
/** Less than the second after which the next call would get a lost turn. */
const WAKE_MS = 900
/** A new process asks only after this time. */
const SETTLE_MS = 3000
/** A silent member delays votes until it has failed. */
const FAIL_MS = 45_000

interface Wait {
  readonly call: Call<unknown>
  readonly sections: Executions
  beganMs: number
}

export const locks: MakeWorkload = (world, random) => {
  const keys = quorumsOf(world).map((quorum) => new Executions(world, 'lock', quorum))
  const waits: Wait[] = []
  const ask = (sections: Executions, run: Run) => {
    const { key, quorum } = sections
    const workMs = pick(random, [0, 20, 300])
    const section = ({ signal }: { readonly signal: AbortSignal }) => {
      wait.beganMs = world.nowMs
      return sections.execute(run, signal, workMs, 'ignores its signal')
    }
    const options = { quorum, leaseMs: LEASE_MS, timeoutMs: WAIT_MS }
    const call = world.call(run, 'lock', () => run.node.lock(key, section, options))
    const wait: Wait = { call, sections, beganMs: NEVER }
    waits.push(wait)
  }
  return {
    start() {},
    act(run) {
      if (random.chance(0.5)) return
      const sections = pick(random, keys)
      for (const asker of [run, pick(random, world.callers)]) ask(sections, asker)
    },
    check() {
      for (const wait of waits) checkWake(world, wait)
    },
  }
}

/** Measures from the call or from the end of the last section before its own, whichever is later. */
function checkWake(world: World, { call, sections, beganMs }: Wait): void {
  const { atMs, run, settledMs, error } = call
  if (beganMs === NEVER && settledMs < NEVER && error === undefined)
    world.report('delivery', call, 'resolves without its section')
  const toMs = Math.min(beganMs, settledMs)
  const hasFault =
    !isConnected(world, atMs - LEASE_MS, toMs) ||
    stopsIn(world, atMs - FAIL_MS, toMs).some((one) => one.isKilled || one === run)
  if (hasFault || run.readyMs + SETTLE_MS > atMs || !sections.hadQuorum(atMs, toMs)) return
  const previous = sections.all.findLast(({ fromMs }) => fromMs < toMs)
  const free = {
    what: `${sections.key} for ${run.id}`,
    atMs: Math.max(atMs, previous?.untilMs ?? 0),
  }
  world.checkTime('free lock is taken in time', free, toMs, WAKE_MS + world.slackMs)
}
