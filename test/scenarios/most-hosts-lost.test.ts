// Many hosts are lost at once, and a sweep finds them all. A member that is cut off sees the same, and
// must do no harm when it returns.

import { expect, test } from 'vitest'
import { ipv4 } from '../../src/core/index.ts'
import type { Cluster, MemberOptions } from '../../src/sim/index.ts'
import { aliveOf, peerAddress, Rig } from '../core/rig.ts'
import { idsOf, newCluster, seconds } from './scenario.ts'

function formed(members: number, { perHost = 1, options = {} as MemberOptions } = {}): Cluster {
  const cluster = newCluster({ members, seed: members, options })
  const ids = idsOf(members)
  for (const [at, id] of ids.entries()) {
    const advertise = ipv4(10, 0, 0, 1 + Math.floor(at / perHost), 7946 + (at % perHost))
    cluster.start(id, { advertise })
    if (at > 0) cluster.join(id, ...ids.slice(0, 1))
  }
  cluster.settle()
  cluster.run(seconds(3))
  return cluster
}

/** Loses all hosts but those of the first `left` members; returns the time until these know it. */
function loseAllBut(cluster: Cluster, left: number): number | undefined {
  const lost = cluster.living().slice(left)
  for (const id of lost) cluster.crash(id, 'silent')
  const startMs = cluster.nowMs
  const isKnown = (id: string) =>
    lost.every((name) => !['alive', 'suspect'].includes(cluster.row(id, name)?.status ?? ''))
  while (cluster.nowMs - startMs < seconds(40)) {
    cluster.run(100)
    if (cluster.living().every(isKnown)) return cluster.nowMs - startMs
  }
  return undefined
}

const failures = (cluster: Cluster) =>
  cluster.journal.select({ to: 'dead' }).map(({ observer, subject }) => ({ observer, subject }))

test.each([
  { members: 3, left: 1, perHost: 1, within: 15 },
  { members: 5, left: 1, perHost: 1, within: 28 },
  { members: 20, left: 1, perHost: 1, within: 28 },
  { members: 20, left: 2, perHost: 1, within: 20 },
  { members: 20, left: 3, perHost: 1, within: 10 },
  { members: 20, left: 2, perHost: 2, within: 28 },
  { members: 20, left: 8, perHost: 4, within: 10 },
  { members: 12, left: 3, perHost: 12, within: 10 },
  { members: 30, left: 20, perHost: 1, within: 9 },
])(
  '$left of $members members, $perHost on a host, know of the loss of all others within $within s',
  ({ members, left, perHost, within }) => {
    const cluster = formed(members, { perHost })
    expect(loseAllBut(cluster, left)).toBeLessThan(seconds(within))
    const survivors = cluster.living()
    expect(failures(cluster).filter(({ subject }) => survivors.includes(subject))).toEqual([])
  },
)

test('the last survivor knows within 30 s if the other hosts are lost one after another', () => {
  const cluster = formed(12)
  for (const id of idsOf(12).slice(2)) {
    cluster.crash(id, 'silent')
    cluster.run(400)
  }
  expect(loseAllBut(cluster, 1)).toBeLessThan(seconds(30))
})

test.each([5, 15, 22, 24])('a member that is cut off for %i s fails nobody', (cutSeconds) => {
  const cluster = formed(8)
  cluster.partition(['a'])
  cluster.run(seconds(cutSeconds))
  cluster.heal()
  cluster.run(seconds(40))
  expect(failures(cluster).filter(({ subject }) => subject !== 'a')).toEqual([])
})

test.each([25.5, 26, 27, 40])(
  'a member that returns after %d s, having failed all others, makes no other member fail one',
  (cutSeconds) => {
    const cluster = formed(8)
    cluster.partition(['a'])
    cluster.run(seconds(cutSeconds))
    cluster.heal()
    cluster.run(seconds(10))
    cluster.settle()
    expect(failures(cluster).filter((one) => one.subject !== 'a' && one.observer !== 'a')).toEqual(
      [],
    )
  },
)

test('a member that returns while it suspects all others tells each of them at once', () => {
  const cluster = formed(20)
  cluster.partition(['a'])
  cluster.runUntil(
    () => cluster.transitions({ observer: 'a', to: 'suspect' }).length === 19,
    seconds(25),
  )
  cluster.run(seconds(2.1))
  cluster.heal()
  cluster.command('b', { kind: 'ping', name: 'a', timeoutMs: 500 })
  cluster.run(seconds(1))
  cluster.expectAgreement({ alive: idsOf(20) }, ['a'])
})

test('two silent members among many are left to the probes, since packet loss looks the same', () => {
  const cluster = formed(12)
  loseAllBut(cluster, 10)
  for (const observer of cluster.living()) {
    const evidence = ['k', 'l'].flatMap((name) => cluster.why(observer, name))
    const accusations = evidence.filter((line) => line.includes('"kind":"relays"'))
    expect(accusations.length).toBeLessThanOrEqual(cluster.counter(observer, 'probes_failed_total'))
  }
})

test('a member that is cut off suspects only the members that it probes, for the first 20 s', () => {
  const cluster = formed(12)
  cluster.partition(['a'])
  cluster.run(seconds(20))
  const suspicions = cluster.transitions({ observer: 'a', to: 'suspect' })
  expect(suspicions).toHaveLength(cluster.counter('a', 'probes_failed_total'))
})

test('the loss of most hosts does not count against the health of the survivors', () => {
  const cluster = formed(20)
  for (const id of idsOf(20).slice(3)) cluster.crash(id, 'silent')
  cluster.run(seconds(10))
  const running = cluster.population.members.filter(({ process }) => process.isRunning)
  expect(running.map(({ process }) => process.machine.health)).toEqual([0, 0, 0])
})

test.each([
  { members: 64, pinged: 32 },
  { members: 65, pinged: 0 },
])(
  'among $members members, a failed probe is followed by $pinged pings at once',
  ({ members, pinged }) => {
    const rig = new Rig({ pushPullIntervalMs: 0, gossipIntervalMs: 0 })
    for (let at = 2; at <= members; at++)
      rig.packet(peerAddress(at), aliveOf(`m${at}`, peerAddress(at)))
    let sent = rig.sent([])
    while (rig.count('probes_failed_total') === 0) sent = rig.sent(rig.run(50))
    expect(sent.filter(({ message }) => message.kind === 'ping')).toHaveLength(pinged)
  },
)

test('with strict, a member probes one lost host at a time, as memberlist does', () => {
  const cluster = formed(12, { options: { strict: true } })
  expect(loseAllBut(cluster, 1)).toBeUndefined()
})
