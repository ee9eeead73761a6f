// The order of the ring depends only on the names, so that all members agree on their neighbours.

import { expect, test } from 'vitest'
import { Random } from '../../../src/core/base/random.ts'
import { Member } from '../../../src/core/kernel/swim/member.ts'
import { Members } from '../../../src/core/kernel/swim/members.ts'
import { peerAddress } from '../rig.ts'

test.each([1, 5, 50])('the ring is in order when members come in batches of %i', (batchSize) => {
  const self = new Member('me', peerAddress(1), 0)
  const members = new Members(self, new Random(3))
  const distanceOf = ({ ringPosition }: Member) => (ringPosition - self.ringPosition) >>> 0
  const distances: number[] = []
  for (let count = 1; count <= 100; count++) {
    const member = new Member(`n${count}`, peerAddress(1 + count), 0)
    members.add(member)
    distances.push(distanceOf(member))
    if (count % batchSize !== 0) continue
    const ascending = distances.toSorted((one, other) => one - other)
    expect([...members.fromSelf()].map(distanceOf)).toEqual(ascending)
  }
})
