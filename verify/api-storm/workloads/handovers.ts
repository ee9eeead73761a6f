// Checks the grants that meet a change of the seats. Around each leave and fault, members claim new keys at short
// intervals. After the faults, no other member may get one of these.

import { pick } from '../plan.ts'
import { type MakeWorkload, NEVER, type Run } from '../world.ts'
import type { Hold } from './council.ts'
import { Executions } from './executions.ts'

const OPTIONS = { ttlMs: 3_600_000, timeoutMs: 20_000 }
/** A change of the term takes about ten network delays. */
const CLAIMS = 16

export const handovers: MakeWorkload = (world, random) => {
  const taken: { readonly executions: Executions; readonly hold: Hold }[] = []
  let keys = 0

  function claim(executions: Executions, run: Run, onGrant: () => void): void {
    world.call(run, 'claim', async () => {
      if (await run.node.claim(executions.key, OPTIONS)) onGrant()
    })
  }

  function claimNew(): void {
    if (world.callers.length === 0) return
    const run = pick(random, world.callers)
    const executions = new Executions(world, `handover ${keys++}`, undefined)
    claim(executions, run, () =>
      taken.push({ executions, hold: { run, fromMs: world.nowMs, untilMs: world.nowMs } }),
    )
  }

  function claimFrom(inMs: number): void {
    const { cluster, plan } = world
    for (let at = -2; at < CLAIMS - 2; at++)
      cluster.after(Math.max(0, inMs + at * plan.delayMs), claimNew)
  }

  return {
    start() {},
    beforeLeave: (_, inMs) => claimFrom(inMs),
    afterFault: () => claimFrom(0),
    act() {
      if (world.recoveredMs === NEVER) return
      for (const { executions, hold } of taken.splice(0)) {
        // A process remembers its own keys.
        const run = world.callers.findLast((one) => one !== hold.run) ?? hold.run
        world.judge('key outlasts a change of the seats')
        claim(executions, run, () => executions.checkExcluded(hold, `is taken again by ${run.id}`))
      }
    },
    check() {},
  }
}
