// A backlog of datagrams comes from other work or from a lack of CPU time. Tunnels cure only the former.

import { expect, test } from 'vitest'
import type { Clock } from '../../../../src/host/base/clock.ts'
import type { Transport } from '../../../../src/host/base/transport.ts'
import { Backlog } from '../../../../src/host/network/tunnels/backlog.ts'

function reader(datagramMs: number, otherMs: number) {
  let nowMs = 0
  const immediates: (() => void)[] = []
  const clock = { now: () => nowMs, soon: (run) => void immediates.push(run) } as Clock
  const backlog = new Backlog({ clock, transport: {} as Transport })
  const iterate = (datagrams: number) => {
    for (let read = 0; read < datagrams; read++, nowMs += datagramMs) backlog.datagramArrived()
    nowMs += otherMs
    for (const run of immediates.splice(0)) run()
  }
  for (let count = 0; count <= 100; count++) iterate(32)
  return { backlog, iterate }
}

test.each([
  [0.1, 100, true],
  [0.5, 20, true],
  [2, 1000, true],
  [5, 200, false],
])('datagrams of %d ms beside %d ms of other work need tunnels: %s', (datagramMs, otherMs, is) => {
  expect(reader(datagramMs, otherMs).backlog.needsTunnels).toBe(is)
})

test('the time of reading leaves out other work, and ends with the last datagram', () => {
  const { backlog, iterate } = reader(2, 1000)
  expect(backlog.readingMs).toBe(100 * 31 * 2)
  iterate(5)
  expect(backlog.readingMs).toBe(0)
})
