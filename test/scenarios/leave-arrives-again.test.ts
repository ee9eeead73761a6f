// The network may repeat a leave message after its address has gone to another node. The member has
// still left, so its name is free.

import { expect } from 'vitest'
import { encodeMessage } from '../../src/core/wire/index.ts'
import { scenario, seconds } from './scenario.ts'

scenario('a repeated leave frees the name, though another node has that address', ({ start }) => {
  const cluster = start({ members: 2, seed: 1 })
  const from = cluster.address('b')
  cluster.leave('b')
  cluster.run(seconds(3))
  cluster.crash('b')
  cluster.start('other', { advertise: from, label: 'other' })
  cluster.start('next', { name: 'b' })
  cluster.join('next', 'a')
  cluster.run(100)
  expect(cluster.row('a', 'b')?.status).toBe('left')
  const bytes = encodeMessage({ kind: 'dead', node: 'b', from: 'b', incarnation: 1 })
  cluster.network.deliver({ from, to: cluster.address('a'), bytes })
  cluster.run(100)
  expect(cluster.row('a', 'b')?.address).toEqual(cluster.address('next'))
})
