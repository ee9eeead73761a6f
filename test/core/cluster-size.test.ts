// Tests the count of members that earlier releases used, which programs may still import.

import { expect, test } from 'vitest'
import { ClusterSize } from '../../src/core/majority/cluster-size.ts'

/** A cluster in which a test changes the status of a number of members. */
function cluster(joined: number) {
  const size = new ClusterSize()
  const count = { living: joined, failed: 0 }
  size.joined()
  return {
    join(members = 1) {
      count.living += members
      size.joined()
    },
    fail(members = 1) {
      for (let i = 0; i < members; i++) {
        size.failing(() => ({ ...count }))
        count.living--
        count.failed++
      }
    },
    leave(members = 1) {
      for (let i = 0; i < members; i++) {
        count.living--
        size.left()
      }
    },
    forget(members = 1) {
      count.failed -= members
    },
    get size() {
      return size.of(count)
    },
  }
}

test('failed members count, so that the smaller side of a partition has no majority', () => {
  const members = cluster(5)
  members.fail(3)
  expect(members.size).toBe(5)
})

test('a member that joins takes the place of one that failed', () => {
  const members = cluster(3)
  for (let replaced = 0; replaced < 30; replaced++) {
    members.join()
    members.fail()
  }
  expect(members.size).toBe(4)
})

test('members that leave do not count', () => {
  const members = cluster(10)
  members.leave(6)
  expect(members.size).toBe(4)
  members.fail(2)
  expect(members.size).toBe(4)
  members.leave()
  expect(members.size).toBe(3)
})

test('failed members no longer count once they are forgotten', () => {
  const members = cluster(6)
  members.fail(3)
  expect(members.size).toBe(6)
  members.forget(3)
  expect(members.size).toBe(3)
  members.join()
  members.fail()
  expect(members.size).toBe(4)
})

test('forgetting replaced members does not change the count', () => {
  const members = cluster(10)
  members.fail(5)
  members.join(5)
  members.fail(6)
  members.forget(5)
  expect(members.size).toBe(10)
})
