// Tests an old packet that announces a deleted member as alive: only an ack of that member restores
// it, not another ack with the same number.

import { expect, test } from 'vitest'
import type { Address } from '../../../src/core/base/address.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

const TELLER = peerAddress(2)
const GONE = peerAddress(3)

/** Returns the row of the deleted member after an ack from `from` with the number of its ping. */
function statusAfterAck(from: Address): string | undefined {
  const rig = new Rig()
  rig.packet(TELLER, aliveOf('gone', GONE))
  rig.packet(TELLER, { kind: 'dead', incarnation: 1, node: 'gone', from: 'teller' })
  rig.run(60_000)
  const sent = rig.sent(rig.packet(TELLER, aliveOf('gone', GONE)))
  const asked = sent.find(({ to }) => to === String(GONE))
  const seqNo = asked?.message.kind === 'ping' ? asked.message.seqNo : -1
  rig.packet(from, { kind: 'ack', seqNo, payload: new Uint8Array() })
  return rig.core.memberView('gone')?.status
}

test('a deleted member returns by its own ack', () => {
  expect(statusAfterAck(GONE)).toBe('alive')
})

test('an ack of another member with the same number does not restore it', () => {
  expect(statusAfterAck(TELLER)).toBe('dead')
})

/** A rig whose first ping to a deleted member got no answer yet. `pingsAfter` passes it another alive message. */
function checking() {
  const rig = new Rig()
  rig.packet(TELLER, aliveOf('gone', GONE, { incarnation: 9 }))
  rig.packet(TELLER, { kind: 'dead', incarnation: 9, node: 'gone', from: 'teller' })
  rig.run(60_000)
  const pingsAfter = (from: Address, incarnation: number) =>
    rig
      .sent(rig.packet(from, aliveOf('gone', GONE, { incarnation })))
      .flatMap(({ message }) => (message.kind === 'ping' ? [message.seqNo] : []))
  pingsAfter(TELLER, 1)
  return { rig, pingsAfter }
}

test('a deleted member that has missed the ping gets another, and returns with its latest incarnation', () => {
  const { rig, pingsAfter } = checking()
  const [seqNo = 0] = pingsAfter(GONE, 3)
  rig.packet(GONE, { kind: 'ack', seqNo, payload: new Uint8Array() })
  expect(rig.core.memberView('gone')).toMatchObject({ status: 'alive', incarnation: 3 })
})

test('only its own messages cause further pings, and three at most', () => {
  const { pingsAfter } = checking()
  expect(pingsAfter(TELLER, 2)).toEqual([])
  expect([2, 3, 4, 5, 6].flatMap((incarnation) => pingsAfter(GONE, incarnation))).toHaveLength(3)
})
