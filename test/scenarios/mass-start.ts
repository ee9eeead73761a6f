// Starts many members that have not joined yet. They run without checkers, whose cost grows with the
// square of the members.

import { Core } from '../../src/core/index.ts'
import { Cluster, type MemberOptions } from '../../src/sim/index.ts'
import { idsOf } from './scenario.ts'

export function started(count: number, options: MemberOptions = {}) {
  const cluster = new Cluster({
    seed: 1,
    toldMax: 0,
    options: { trace: false, ...options },
    make: (config, random) => new Core(config, { random }),
  })
  const ids = idsOf(count)
  for (const id of ids) cluster.start(id)
  const machineOf = (id: string) => cluster.population.member(id).process.machine
  const [seed = '', ...joiners] = ids
  return {
    cluster,
    joiners,
    machineOf,
    joinEvery: (gapMs: number, some = joiners) => {
      for (const [at, id] of some.entries()) {
        cluster.agenda.at(cluster.nowMs + at * gapMs, () => cluster.seeds(id, seed))
      }
    },
    formsWithin: (ms: number) =>
      cluster.runUntil(() => ids.every((id) => machineOf(id).size === count), ms) !== undefined,
    total: (name: string) =>
      ids.reduce((sum, id) => sum + (machineOf(id).counters()[name] ?? 0), 0),
  }
}
