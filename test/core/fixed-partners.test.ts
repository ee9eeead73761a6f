// With tcpOnly each partner costs a connection, so random picks stay among a few members.

import { expect, test } from 'vitest'
import { ipv4, Random } from '../../src/core/index.ts'
import { Member } from '../../src/core/kernel/swim/member.ts'
import { Members } from '../../src/core/kernel/swim/members.ts'

function tableOf(size: number): Members {
  const rowAt = (at: number) =>
    Object.assign(new Member(`n${at}`, ipv4(10, 0, 0, 1, 7000 + at), 0), { status: 'alive' })
  const members = new Members(rowAt(0), new Random(1), { tcpOnly: true })
  for (let at = 1; at < size; at++) members.add(rowAt(at))
  return members
}

test.each([100, 1000])('a node among %i members has about two dozen partners', (size) => {
  const members = tableOf(size)
  const partners = new Set(Array.from({ length: 200 }, () => members.pick(3, () => true)).flat())
  expect(partners.size).toBeGreaterThan(12)
  expect(partners.size).toBeLessThan(40)
})

test('other members are picked when the partners are too few', () => {
  expect(tableOf(100).pick(100, () => true)).toHaveLength(100)
})
