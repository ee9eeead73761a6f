// A cluster of kernels without any service, under the simulator's checkers.

import { expect, test } from 'vitest'
import { Core, Random } from '../../src/core/index.ts'
import { assemble } from '../../src/core/kernel/assemble.ts'
import { viewOf } from '../../src/core/kernel/port/views.ts'
import { step } from '../../src/core/kernel/step.ts'
import { allCheckers, Cluster, type MakeMachine } from '../../src/sim/index.ts'

const makeKernel: MakeMachine = (config, random) => {
  const parts = assemble(config, { random })
  const memberViews = () => [...parts.members.rows].filter(({ known }) => known).map(viewOf)
  return {
    step: (now, input) => step(parts, now, input),
    get deadline() {
      return parts.timers.next
    },
    get size() {
      return parts.members.livingCount
    },
    get health() {
      return parts.awareness.score
    },
    get aliveCount() {
      return parts.members.aliveCount
    },
    peerNames: () => [],
    memberViews,
    memberView: (name) => memberViews().find((view) => view.name === name),
    evidence: (name) => parts.evidenceLog.about(name),
    viewChecksum: () => parts.viewChecksum.value,
    queued: () => ({ membership: parts.outbox.membership.size, user: 0 }),
    counters: () => parts.counters.all(),
    get clusterSize() {
      return parts.members.livingCount
    },
    wire: parts.wire,
    unsent: 0,
    unconfirmedWrites: 0,
    watched: () => [],
    dialled: () => [],
    patienceMs: () => 0,
    graceMs: () => 0,
    // The checkers read state too. This core never takes a step.
    state: new Core(config, { random: new Random(1) }).state,
  }
}

test('kernels alone join, spread tags, heal a partition, detect a lost host and leave', () => {
  const cluster = new Cluster({ seed: 1, make: makeKernel, checkers: allCheckers() })
  cluster.form(['a', 'b', 'c', 'd', 'e'])
  cluster.setTags('b', { role: 'web' })
  cluster.run(3000)
  expect(cluster.tags('e', 'b')).toEqual({ role: 'web' })

  cluster.partition(['a', 'b', 'c'], ['d', 'e'])
  cluster.run(25_000)
  expect(cluster.view('a')).toMatchObject({ d: 'dead', e: 'dead' })
  cluster.heal()
  cluster.settle()

  cluster.crash('c', 'silent')
  cluster.leave('d')
  cluster.run(20_000)
  expect(cluster.view('a')).toEqual({ a: 'alive', b: 'alive', c: 'dead', d: 'left', e: 'alive' })
})
