// New members replace old ones that are killed without goodbyes. Soon nothing waits for the old ones.
// Failures that only look similar still count for a day.

import { expect } from 'vitest'
import { encodeMessage } from '../../../src/core/wire/messages.ts'
import { encodeDeployed } from '../../../src/core/wire/state-messages.ts'
import type { Cluster } from '../../../src/sim/index.ts'
import { minutes, seconds, story } from '../story.ts'
import { acknowledged, add, age, BLUE, GREEN, kill, withMajority } from './cohorts.ts'

/** The number of failed members that each living one still counts. */
const gone = (cluster: Cluster) => cluster.living().map((id) => cluster.stats(id).gone)

const deployments: Record<string, (cluster: Cluster, writes: boolean) => void> = {
  'a blue-green deployment'(cluster, writes) {
    add(cluster, GREEN, { writes })
    kill(cluster, BLUE)
  },
  'a rolling deployment that starts each member before it kills one': startFirst,
  'a rolling deployment that is faster than failure detection'(cluster, writes) {
    for (const [at, id] of GREEN.entries()) {
      cluster.start(id)
      cluster.join(id, at === 0 ? 'blue3' : 'green1')
      cluster.run(seconds(2))
      if (writes) cluster.share(id, 'kv', id, '1')
      cluster.crash(`blue${at + 1}`, 'silent')
    }
    cluster.run(minutes(1))
  },
  'a deployment that kills each member half a second before it starts one': killFirst(500),
  'a deployment that kills each member five seconds before it starts one': killFirst(5000),
}

function startFirst(cluster: Cluster, writes: boolean): void {
  for (const [at, id] of GREEN.entries()) {
    add(cluster, [id], { writes })
    kill(cluster, [`blue${at + 1}`])
  }
}

function killFirst(pauseMs: number) {
  return (cluster: Cluster, writes: boolean) => {
    for (const [at, id] of GREEN.entries()) {
      cluster.crash(`blue${at + 1}`, 'silent')
      cluster.run(pauseMs)
      cluster.start(id)
      cluster.join(id, at === 0 ? 'blue3' : 'green1')
      cluster.run(pauseMs)
      if (writes) cluster.share(id, 'kv', id, '1')
    }
    cluster.run(minutes(1))
  }
}

for (const [deployment, deploy] of Object.entries(deployments)) {
  story(`tombstones do not wait for the old members after ${deployment}`, ({ start }) => {
    const cluster = age(start({ members: BLUE, seed: 601 }))
    deploy(cluster, true)
    cluster.unshare('green1', 'kv', 'x')
    cluster.run(minutes(2))
    for (const id of GREEN) expect(cluster.stats(id)).toMatchObject({ gone: 0, tombstones: 0 })
  })

  story(
    `two of three members are a majority after ${deployment}, also without state`,
    ({ start }) => {
      const cluster = start({ members: BLUE, seed: 602 })
      cluster.run(minutes(2))
      deploy(cluster, false)
      cluster.run(minutes(1))
      expect(gone(cluster)).toEqual([0, 0, 0])
      kill(cluster, ['green2'])
      expect(acknowledged(cluster)).toEqual(['green1', 'green3'])
      expect(withMajority(cluster)).toEqual(['green1', 'green3'])
    },
  )
}

// With more than six feeds, a member begins a comparison with fingerprints instead of a list.
for (const [who, owners] of Object.entries({ 'the others have': [], 'all have': ['green1'] })) {
  story(`tombstones do not wait for refused own keys if ${who} seven feeds`, ({ start }) => {
    const cluster = start({ members: BLUE, seed: 612 })
    for (const id of BLUE) cluster.set(id, 'role', 'search')
    age(cluster)
    kill(cluster, ['blue1'])
    add(cluster, GREEN)
    for (const id of owners) cluster.set(id, 'role', 'search')
    cluster.unshare('green1', 'kv', 'x')
    cluster.run(seconds(30))
    for (const id of cluster.living()) expect(cluster.stats(id).tombstones).toBe(0)
  })
}

story('the first member of a slow deployment counts when it fails afterwards', ({ start }) => {
  const cluster = age(start({ members: BLUE, seed: 614 }))
  startFirst(cluster, true)
  cluster.run(minutes(1))
  kill(cluster, ['green1'])
  cluster.run(minutes(5))
  expect(gone(cluster)).toEqual([1, 1])
})

story('old members that were only cut off lose no write, and revive no key', ({ start }) => {
  const cluster = age(start({ members: BLUE, seed: 603 }))
  add(cluster, GREEN)
  cluster.partition(BLUE)
  cluster.share('blue1', 'kv', 'y', '2')
  cluster.unshare('green1', 'kv', 'x')
  cluster.run(minutes(3))
  expect(withMajority(cluster)).toEqual(GREEN)
  expect(cluster.stats('green1')).toMatchObject({ gone: 0, tombstones: 0 })
  cluster.heal()
  cluster.run(minutes(2))
  for (const id of cluster.living()) {
    expect(cluster.shared(id, 'kv')).toEqual(['green1=1', 'green2=1', 'green3=1', 'y=2'])
  }
})

story('old members count during the first minute after they failed', ({ start }) => {
  const cluster = age(start({ members: BLUE, seed: 604 }))
  add(cluster, GREEN)
  kill(cluster, BLUE)
  expect(gone(cluster)).toEqual([2, 2, 2])
})

story('old members count while a new one has been silent since they failed', ({ start }) => {
  // Members are found dead after 128 seconds.
  const options = { suspicionMult: 64, probeIntervalMs: 2000 }
  const cluster = age(start({ members: BLUE, seed: 605, options }))
  add(cluster, GREEN)
  cluster.partition(BLUE)
  cluster.run(seconds(120))
  cluster.heal()
  cluster.partition(['green1', 'green2'])
  cluster.run(seconds(110))
  expect(cluster.view('green1')).toMatchObject({ blue1: 'dead', green3: 'suspect' })
  expect(withMajority(cluster)).not.toContain('green1')
})

story('failed members count where an old member lives, even one that never wrote', ({ start }) => {
  const cluster = age(start({ members: [...BLUE, 'blue4'], seed: 606 }))
  add(cluster, ['green1'])
  kill(cluster, ['blue2'])
  cluster.run(minutes(5))
  expect(gone(cluster)).toEqual([1, 1, 1, 1])
})

story('members that started together go on counting a failed one', ({ start }) => {
  const cluster = start({ members: BLUE, seed: 611 })
  cluster.share('blue2', 'kv', 'x', '1')
  kill(cluster, ['blue1'])
  cluster.run(minutes(5))
  expect(gone(cluster)).toEqual([1, 1])
})

story('a failed new member keeps the old ones counted', ({ start }) => {
  const cluster = age(start({ members: ['blue2'], seed: 607 }))
  add(cluster, [...GREEN, 'green4'])
  kill(cluster, ['blue2', 'green4'])
  cluster.run(minutes(5))
  expect(gone(cluster)).toEqual([2, 2, 2])
})

story('new members that are fewer than half go on counting the old ones', ({ start }) => {
  const cluster = age(start({ members: BLUE, seed: 608 }))
  for (const id of BLUE) cluster.share(id, 'kv', id, '1')
  cluster.run(minutes(2))
  add(cluster, ['green1', 'green2'])
  cluster.partition(BLUE)
  cluster.run(minutes(5))
  expect(withMajority(cluster)).toEqual(BLUE)
})

story('a member follows the end of a deployment only after a calm minute', ({ start }) => {
  const cluster = start({ members: BLUE, seed: 613 })
  const goneAfterNews = (from: string) => {
    const bytes = encodeMessage({ kind: 'user', payload: encodeDeployed() })
    cluster.network.deliver({ from: cluster.address(from), to: cluster.address('blue1'), bytes })
    cluster.run(seconds(1))
    return cluster.stats('blue1').gone
  }
  add(cluster, ['blue4', 'blue5'])
  age(cluster)
  kill(cluster, ['blue4', 'blue5'])
  expect(goneAfterNews('blue2')).toBe(2)
  cluster.run(minutes(1))
  add(cluster, ['green1'])
  expect(goneAfterNews('green1')).toBe(1)
  expect(goneAfterNews('blue2')).toBe(0)
})

story('members that joined over an hour ago are no deployment', ({ start }) => {
  const cluster = age(start({ members: ['blue2'], seed: 609 }))
  add(cluster, GREEN)
  cluster.run(minutes(60))
  kill(cluster, ['blue2'])
  cluster.run(minutes(5))
  expect(gone(cluster)).toEqual([1, 1, 1])
})

story('old members always count if stateEvictAfterMs is 0', ({ start }) => {
  const cluster = age(start({ members: BLUE, seed: 610, options: { stateEvictAfterMs: 0 } }))
  add(cluster, GREEN)
  kill(cluster, BLUE)
  cluster.run(minutes(5))
  expect(gone(cluster)).toEqual([2, 2, 2])
})
