// Checks the row of `singleton`: never two runs where one is promised, and exactly one after the faults.

import { pick } from '../plan.ts'
import { type MakeWorkload, NEVER, type World } from '../world.ts'
import { isConnected } from './conditions.ts'
import { leaseWaitMs, quorumsOf } from './council.ts'
import { ghostsIn, hasEvidence } from './detection.ts'
import { Executions } from './executions.ts'

/** A kill is known within a second. A waiting member then has to ask, and to win the vote. */
const MOVES_MS = 3000

export const singletons: MakeWorkload = (world, random) => {
  const leaseMs = pick(random, [3000, 10_000, undefined])
  const tasks = quorumsOf(world).map(
    (quorum) => new Executions(world, 'singleton', quorum, leaseMs),
  )
  return {
    start(run) {
      for (const task of tasks) {
        const { key, quorum } = task
        run.node.singleton(key, (grant) => task.execute(run, grant, NEVER), {
          quorum,
          leaseMs,
        })
      }
    },
    act() {},
    check() {
      for (const task of tasks) checkMoves(world, task)
      for (const { hasQuorum, key, running } of tasks) {
        const isSteady =
          running.length === 1 && running.every(({ fromMs }) => fromMs < world.recoveredMs)
        const isReported = world.callers.some(
          ({ node }) => node.metrics().jobs_without_quorum !== 0,
        )
        world.judge('singleton runs or says why')
        if (isSteady || (running.length === 0 && !hasQuorum && isReported)) continue
        const runs = running.map(({ run, fromMs }) => `${run.id} since ${Math.round(fromMs)} ms`)
        world.violations.push({ rule: 'recovers', what: `${key} runs on [${runs}] at the end` })
      }
    },
  }
}

/** After its holder is known to have ended, or the lease of a silent one has, another member runs the task. */
function checkMoves(world: World, task: Executions): void {
  const { all, key, leaseMs } = task
  for (const [index, { run, untilMs }] of all.entries()) {
    if (run.stopMs > untilMs || run.stopMs === NEVER) continue
    const atMs = run.stopMs
    const ownLeaseMs = run.isKilled && !hasEvidence(world, run) ? leaseMs : 0
    const limitMs = MOVES_MS + world.slackMs + Math.max(ownLeaseMs, leaseWaitMs(world, atMs))
    const nextMs = all[index + 1]?.fromMs ?? NEVER
    const toMs = Math.min(nextMs, atMs + limitMs)
    const hasSilentVoter = ghostsIn(world, atMs, toMs).some(
      (one) => one.isRefusing !== true && one !== run,
    )
    const hasRival = all.slice(0, index).some((one) => one.untilMs > atMs)
    if (
      !task.hadQuorum(atMs, toMs) ||
      hasSilentVoter ||
      hasRival ||
      !isConnected(world, atMs - leaseMs, toMs)
    )
      continue
    world.checkTime(
      'singleton moves in time',
      { what: `${key} of ${run.id}`, atMs },
      nextMs,
      limitMs,
    )
  }
}
