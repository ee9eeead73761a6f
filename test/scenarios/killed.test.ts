// Which reports of a crash count, and how a killed member returns.

import { expect } from 'vitest'
import { ipv4 } from '../../src/core/index.ts'
import { encodeMessage } from '../../src/core/wire/index.ts'
import { kill } from '../../src/sim/watchers.ts'
import { scenario, seconds } from './scenario.ts'

const REPORT = { kind: 'dead', node: 'd', incarnation: 1, from: 'b', witness: 'c' } as const

for (const [what, fields, status] of [
  ['by two members', {}, 'dead'],
  ['whose witness is unknown', { witness: 'x' }, 'alive'],
  ['whose witness is its author', { witness: 'b' }, 'alive'],
  ['whose witness is the accused', { witness: 'd' }, 'alive'],
  ['about another incarnation', { incarnation: 2 }, 'suspect'],
] as const) {
  scenario(`a report of a crash ${what} leaves a silent member ${status}`, ({ start }) => {
    const cluster = start({ members: 4, seed: 1 })
    cluster.crash('d', 'silent')
    cluster.inject('a', encodeMessage({ ...REPORT, ...fields }))
    cluster.run(300)
    expect(cluster.view('a').d).toBe(status)
  })
}

scenario('a report of a crash does not harm a member that answers', ({ start }) => {
  const cluster = start({ members: 4, seed: 1 })
  cluster.inject('a', encodeMessage(REPORT))
  cluster.run(seconds(10))
  expect(cluster.transitions({ to: 'suspect' })).toEqual([])
})

scenario('a refusal that takes two seconds still proves a crash', ({ start }) => {
  const cluster = start({ members: 4, seed: 1 })
  cluster.disturb({ delayMinMs: 1000 }, { to: 'd' })
  kill(cluster, 'd')
  cluster.disturb({ delayMinMs: 1000 }, { from: 'd' })
  cluster.run(2500)
  expect(cluster.living().map((id) => cluster.row(id, 'd')?.hasCrashed)).toEqual([true, true, true])
})

scenario('dead messages from one host leave the accused its time to refute', ({ start }) => {
  const cluster = start({ members: 2, seed: 1, doubted: false })
  for (const port of [1, 2]) {
    cluster.start(`odd${port}`, { advertise: ipv4(10, 9, 9, 9, port) })
    cluster.join(`odd${port}`, 'a')
  }
  cluster.settle()
  for (const from of ['odd1', 'odd2']) {
    cluster.inject('a', encodeMessage({ kind: 'dead', node: 'b', incarnation: 1, from }))
  }
  cluster.run(seconds(5))
  expect(cluster.transitions({ observer: 'a', to: 'dead' })).toEqual([])
})

scenario('another program is neither checked nor a witness', ({ start }) => {
  for (const victim of ['other', 'b']) {
    const cluster = start({ members: 2, seed: 1 })
    cluster.start('other', { meta: new Uint8Array() })
    cluster.join('other', 'a')
    cluster.settle()
    cluster.crash(victim)
    cluster.command('a', { kind: 'link-lost', name: victim })
    cluster.run(seconds(3))
    expect(cluster.view('a')[victim]).not.toBe('dead')
  }
})

scenario('a killed member that restarts without seeds is back in two seconds', ({ start }) => {
  const cluster = start({ members: 5, seed: 1, options: { healIntervalMs: seconds(3600) } })
  kill(cluster, 'a')
  cluster.run(seconds(3))
  expect(cluster.view('b').a).toBe('dead')
  cluster.restart('a')
  cluster.run(seconds(2))
  expect(cluster.believe({ alive: ['a', 'b', 'c', 'd', 'e'] })).toBe(true)
})
