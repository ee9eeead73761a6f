// Many members that are forgotten in one step: the work follows their number, not its square.

import { expect, test, vi } from 'vitest'
import { ipv4 } from '../../../src/core/base/address.ts'
import { Random } from '../../../src/core/base/random.ts'
import { Member } from '../../../src/core/kernel/swim/member.ts'
import { Members } from '../../../src/core/kernel/swim/members.ts'
import { Departed } from '../../../src/core/kernel/tables/departed.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

test('the old records are looked through once, not once for each forgotten member', () => {
  const rig = new Rig()
  const names = Array.from({ length: 300 }, (_, i) => `n${i}`)
  for (const [i, name] of names.entries()) {
    rig.packet(peerAddress(2 + i), aliveOf(name, peerAddress(2 + i)))
  }
  for (const [i, node] of names.entries()) {
    rig.packet(peerAddress(2 + i), { kind: 'dead', incarnation: 1, node, from: node })
  }
  const expire = vi.spyOn(Departed.prototype, 'expire')
  rig.run(60_000)
  // The healer looks every 30 s as well.
  expect(expire.mock.calls.length).toBeLessThan(5)
  expire.mockRestore()
  expect(rig.core.memberViews()).toHaveLength(301)
})

test('the members that stay are still probed, and still neighbours', () => {
  const address = (n: number) => ipv4(10, 0, 0, n, 7946)
  const members = new Members(new Member('me', address(1), 0), new Random(3))
  const rows = Array.from({ length: 100 }, (_, i) => new Member(`n${i}`, address(2 + i), 0))
  for (const [i, row] of rows.entries()) {
    row.status = i % 3 === 0 ? 'alive' : 'left'
    members.add(row)
  }
  const living = rows.filter(({ status }) => status === 'alive').map(({ name }) => name)
  const probed = new Set<string>()
  const forgotten = new Set<string>()
  for (let look = 0; look < 100; look++) {
    const choice = members.nextToProbe(1)
    if (choice.target !== undefined) probed.add(choice.target.name)
    for (const { name } of choice.forgotten) forgotten.add(name)
  }
  expect([...probed].sort()).toEqual([...living].sort())
  expect([...members.fromSelf()].map(({ name }) => name).sort()).toEqual([...living].sort())
  expect(forgotten.size).toBe(rows.length - living.length)
  expect(members.findByAddress(address(3).key)).toBeUndefined()
  expect(members.livingCount).toBe(living.length)
})
