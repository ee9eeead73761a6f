// Half of the members or more fail: after a blue-green deployment, a burst of workers, or in a partition.
// At most one side has the majority.

import { expect } from 'vitest'
import { minutes, scenario, seconds } from '../scenario.ts'
import { acknowledged, add, age, BLUE, GREEN, kill, RED, withMajority } from './cohorts.ts'

scenario('the new members have a majority when all old ones are killed at once', ({ start }) => {
  const cluster = age(start({ members: BLUE, seed: 581 }))
  add(cluster, GREEN)
  kill(cluster, BLUE)
  expect(withMajority(cluster)).toEqual(GREEN)
  const op = { lattice: 'register', kind: 'delete' } as const
  const acks = { needed: 'majority', timeoutMs: 2000 } as const
  const write = cluster.command('green1', { kind: 'state-put', map: 'kv', key: 'x', op, acks })
  cluster.run(seconds(1))
  // All three are needed: only one of them may hold what four of six had acknowledged.
  expect(write.outcome).toEqual({ kind: 'acknowledged', acked: 3, needed: 3 })
})

for (const [kind, reached] of Object.entries({ 'a write': acknowledged, 'sync()': withMajority })) {
  scenario(`${kind} has a majority before the old members are found dead`, ({ start }) => {
    const cluster = age(start({ members: BLUE, seed: 590 }))
    add(cluster, GREEN)
    for (const id of BLUE) cluster.crash(id, 'silent')
    expect(reached(cluster)).toEqual(GREEN)
    expect(Object.values(cluster.view('green1'))).not.toContain('dead')
  })

  for (const ranSeconds of [4, 120]) {
    scenario(
      `${kind} has a majority if members without state are replaced after ${ranSeconds} s`,
      ({ start }) => {
        const cluster = start({ members: BLUE, seed: 591 })
        cluster.run(seconds(ranSeconds))
        add(cluster, GREEN, { writes: false })
        for (const id of BLUE) cluster.crash(id, 'silent')
        expect(reached(cluster)).toEqual(GREEN)
        cluster.run(minutes(1))
        expect(reached(cluster)).toEqual(GREEN)
      },
    )
  }

  scenario(
    `${kind} succeeds only in the half without the oldest member, for any split`,
    ({ start }) => {
      const others = ['blue1', 'blue3', ...GREEN]
      const pairs = others.flatMap((one, at) => others.slice(at + 1).map((other) => [one, other]))
      for (const pair of pairs) {
        const cluster = age(start({ members: ['blue2'], seed: 592 }))
        for (const ids of [['blue1'], ['blue3'], GREEN]) add(cluster, ids)
        cluster.partition(['blue2', ...pair])
        const newer = others.filter((id) => !pair.includes(id))
        // Members are found dead one by one in these 30 seconds.
        for (let round = 0; round < 10; round++) {
          expect(reached(cluster)).toEqual(newer)
          cluster.run(seconds(1))
        }
      }
    },
  )

  scenario(`${kind} has a majority at once when 4 of 9 members are killed`, ({ start }) => {
    const cluster = start({ members: 9, seed: 593 })
    cluster.share('a', 'kv', 'x', '1')
    cluster.run(seconds(5))
    for (const id of 'abcd') cluster.crash(id, 'silent')
    expect(reached(cluster)).toEqual([...'efghi'])
  })
}

scenario(
  'two of the newer half are no majority, even before the third is found dead',
  ({ start }) => {
    const cluster = age(start({ members: BLUE, seed: 596 }))
    add(cluster, GREEN)
    for (const id of BLUE) cluster.crash(id, 'silent')
    expect(acknowledged(cluster)).toEqual(GREEN)
    cluster.crash('green3', 'silent')
    expect([...acknowledged(cluster), ...withMajority(cluster)]).toEqual([])
  },
)

scenario(
  'the older half stays without a majority when it replaces its oldest member',
  ({ start }) => {
    const cluster = age(start({ members: ['blue2'], seed: 597 }))
    add(cluster, ['green1', 'green2', ...RED])
    cluster.partition(RED)
    cluster.run(minutes(1))
    kill(cluster, ['blue2'])
    add(cluster, ['green3'])
    expect(withMajority(cluster)).toEqual(RED)
  },
)

scenario(
  'a new member that restarts unnoticed in a cluster without state has the majority',
  ({ start }) => {
    const cluster = start({ members: BLUE, seed: 598 })
    cluster.run(minutes(2))
    add(cluster, GREEN, { writes: false })
    cluster.run(minutes(2))
    cluster.crash('green1', 'silent')
    cluster.restart('green1')
    cluster.join('green1', 'blue1')
    cluster.run(seconds(10))
    kill(cluster, BLUE)
    expect(withMajority(cluster).toSorted()).toEqual(GREEN)
  },
)

scenario('the newer half waits for an older member that is slow', ({ start }) => {
  const cluster = age(start({ members: BLUE, seed: 594 }))
  add(cluster, GREEN)
  cluster.partition(BLUE)
  const acks = { needed: 'majority', timeoutMs: 2000 } as const
  const write = cluster.command('green1', {
    kind: 'state-set',
    key: 'x',
    value: Uint8Array.of(1),
    acks,
  })
  cluster.run(200)
  cluster.heal()
  cluster.run(seconds(1))
  expect(write.outcome).toMatchObject({ needed: 4 })
})

scenario('a cluster without state stops comparing once all members have the ages', ({ start }) => {
  const cluster = start({ members: BLUE, seed: 595 })
  cluster.run(minutes(2))
  add(cluster, GREEN, { writes: false })
  cluster.run(minutes(2))
  const comparisons = () => cluster.living().map((id) => cluster.counter(id, 'state_syncs_total'))
  const before = comparisons()
  cluster.run(minutes(1))
  expect(comparisons()).toEqual(before)
  // A write that all copies miss still arrives.
  cluster.partition(['green1'])
  cluster.set('green1', 'role', 'search')
  cluster.run(seconds(2))
  cluster.heal()
  cluster.run(seconds(10))
  for (const id of cluster.living()) expect(cluster.stats(id).keys).toBe(1)
})

scenario(
  'the next deployment has a majority too, although its old members never wrote',
  ({ start }) => {
    const cluster = age(start({ members: BLUE, seed: 582 }))
    add(cluster, GREEN, { writes: false })
    kill(cluster, BLUE)
    add(cluster, RED)
    kill(cluster, GREEN)
    expect(withMajority(cluster)).toEqual(RED)
  },
)

scenario('the old members stop counting after stateEvictAfterMs', ({ start }) => {
  const options = { stateEvictAfterMs: minutes(3) }
  const cluster = age(start({ members: BLUE, seed: 583, options }))
  add(cluster, GREEN)
  kill(cluster, BLUE)
  cluster.unshare('green1', 'kv', 'x')
  cluster.run(minutes(4))
  for (const id of GREEN) expect(cluster.stats(id)).toMatchObject({ gone: 0, tombstones: 0 })
})

scenario('a member that replaces one of the new ones has the majority as well', ({ start }) => {
  const cluster = age(start({ members: BLUE, seed: 584 }))
  add(cluster, GREEN)
  kill(cluster, BLUE)
  kill(cluster, ['green3'])
  add(cluster, ['green4'])
  expect(withMajority(cluster)).toEqual(['green1', 'green2', 'green4'])
})

for (const [side, winners] of [
  [GREEN, GREEN],
  [
    ['blue1', 'green1', 'green2'],
    ['blue1', 'green1', 'green2'],
  ],
  [
    ['blue2', 'green1', 'green2'],
    ['blue1', 'blue3', 'green3'],
  ],
  [
    ['green1', 'green2'],
    ['blue1', 'blue2', 'blue3', 'green3'],
  ],
] as const) {
  scenario(`if ${side.join(', ')} are cut off, only one side has a majority`, ({ start }) => {
    const cluster = age(start({ members: ['blue2'], seed: 585 }))
    for (const ids of [['blue1'], ['blue3'], GREEN]) add(cluster, ids)
    cluster.partition(side)
    cluster.run(minutes(1))
    expect(withMajority(cluster).toSorted()).toEqual(winners)
  })
}

scenario(
  'a side that is half only until the last failure is found counts all others',
  ({ start }) => {
    for (const seed of [586, 587, 588, 589]) {
      const cluster = age(start({ members: BLUE, seed }))
      add(cluster, GREEN)
      // Members that fall silent together fail together. So green3 is cut off later, but before any verdict.
      cluster.partition(GREEN)
      cluster.run(seconds(4))
      cluster.partition(['green1', 'green2'], ['green3'])
      cluster.run(minutes(1))
      for (const id of GREEN) expect(cluster.stats(id).gone).toBe(id === 'green3' ? 5 : 4)
    }
  },
)

scenario('members that started together need more than half', ({ start }) => {
  const cluster = start({ members: 4, seed: 586 })
  for (const id of cluster.living()) cluster.share(id, 'kv', id, '1')
  cluster.run(seconds(5))
  cluster.partition(['a', 'b'])
  cluster.run(minutes(1))
  expect(withMajority(cluster)).toEqual([])
})

scenario('one newer member of two is no majority', ({ start }) => {
  const cluster = age(start({ members: ['blue2'], seed: 587 }))
  add(cluster, ['green1'])
  kill(cluster, ['blue2'])
  expect(withMajority(cluster)).toEqual([])
})

for (const [lifeMs, winners, tombstones] of [
  [seconds(5), BLUE, 0],
  [minutes(11), [], 1],
] as const) {
  const result = winners.length > 0 ? 'stop counting after stateEvictAfterMs' : 'go on counting'
  scenario(`six members that were killed after ${lifeMs / 1000} s ${result}`, ({ start }) => {
    const options = { stateEvictAfterMs: minutes(3) }
    const cluster = age(start({ members: BLUE, seed: 588, options }))
    add(cluster, [...GREEN, ...RED])
    cluster.run(lifeMs)
    kill(cluster, [...GREEN, ...RED])
    expect(withMajority(cluster)).toEqual([])
    cluster.unshare('blue1', 'kv', 'x')
    cluster.run(minutes(4))
    expect(withMajority(cluster)).toEqual(winners)
    expect(cluster.stats('blue1').tombstones).toBe(tombstones)
  })
}
