// Checks that members blame UDP only if it loses packets. Late packets of busy or distant members are no reason.

import { type MakeWorkload, NEVER, votes } from '../world.ts'

export const warnings: MakeWorkload = (world) => ({
  includesAgents: true,
  start() {},
  act() {},
  check() {
    const { log, outages, plan, runs } = world
    if (plan.network !== undefined || plan.packetBytesMax !== undefined || !runs.every(votes))
      return
    const untilMs = outages[0]?.fromMs ?? NEVER
    if (plan.turnsMs !== undefined || plan.delayMs > 100)
      world.judge('late packets cause no warning about UDP')
    for (const { name, atMs, text } of log.warnings) {
      if (atMs < untilMs && text.includes('UDP'))
        world.report('network', { what: `the log of ${name}`, atMs }, `warns: ${text}`)
    }
  },
})
