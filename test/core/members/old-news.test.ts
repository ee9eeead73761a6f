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

/** A rig whose first ping to a deleted member got no answer yet. */
function checking() {
  const rig = new Rig()
  rig.packet(TELLER, aliveOf('gone', GONE, { incarnation: 9 }))
  rig.packet(TELLER, { kind: 'dead', incarnation: 9, node: 'gone', from: 'gone' })
  rig.run(60_000)
  for (const incarnation of [1, 3, 2]) rig.packet(TELLER, aliveOf('gone', GONE, { incarnation }))
  const pingsWithin = (ms: number) =>
    rig.sent(rig.run(ms)).flatMap(({ message }) => (message.kind === 'ping' ? [message.seqNo] : []))
  return { rig, pingsWithin }
}

test('a deleted member that has missed the ping gets another, and returns with its latest incarnation', () => {
  const { rig, pingsWithin } = checking()
  const [seqNo = 0] = pingsWithin(150)
  rig.packet(GONE, { kind: 'ack', seqNo, payload: new Uint8Array() })
  expect(rig.core.memberView('gone')).toMatchObject({ status: 'alive', incarnation: 3 })
})

test('a deleted member that stays silent gets only two further pings', () => {
  expect(checking().pingsWithin(5000)).toHaveLength(2)
})
