// Tests when the name of a member that left can move to another address: only after questions to
// the old one were really sent and not answered.

import { expect, test } from 'vitest'
import type { Effect } from '../../../src/core/contract/io.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

const TELLER = peerAddress(2)
const BEFORE = peerAddress(3)
const AFTER = peerAddress(4)

/** A rig that has received a left member's name at another address, with its effects. */
function rigWithClaim(): { readonly rig: Rig; readonly effects: readonly Effect[] } {
  const rig = new Rig()
  rig.packet(TELLER, aliveOf('gone', BEFORE))
  rig.packet(TELLER, { kind: 'dead', incarnation: 1, node: 'gone', from: 'gone' })
  return { rig, effects: rig.packet(TELLER, aliveOf('gone', AFTER, { incarnation: 2 })) }
}

/** A second in which no datagram to the old address goes out, for `reason`. */
function runFailing(rig: Rig, effects: readonly Effect[], reason: string): void {
  const endMs = rig.now + 1000
  let last = effects
  while (rig.now < endMs) {
    const isAsked = last.some((one) => one.kind === 'send' && one.to.equals(BEFORE))
    last = isAsked ? rig.step({ kind: 'sendFailed', to: BEFORE, reason }) : rig.run(10)
  }
}

/** Where the name is held once its claim was judged, the questions having failed with `reason`. */
function holderAfter(reason: string | undefined): string {
  const { rig, effects } = rigWithClaim()
  if (reason === undefined) rig.run(1000)
  else runFailing(rig, effects, reason)
  return String(rig.core.memberView('gone')?.address)
}

test('a name is free if its old address does not answer', () => {
  expect(holderAfter(undefined)).toBe(String(AFTER))
})

test('a name is free if its old address refuses the connection', () => {
  expect(holderAfter('ECONNREFUSED')).toBe(String(AFTER))
})

test.each(['ENOBUFS', 'EAGAIN', 'ENETUNREACH'])(
  'questions lost because of %s do not free it',
  (reason) => {
    expect(holderAfter(reason)).toBe(String(BEFORE))
  },
)

test('a process that was paused handles waiting packets before it frees a name', () => {
  const { rig, effects } = rigWithClaim()
  const asked = rig.sent(effects).find(({ to }) => to === String(BEFORE))?.message
  const seqNo = asked?.kind === 'ping' ? asked.seqNo : -1
  rig.run(940)
  // Stopped for as long as the last question had: the answer of the holder is behind the tick.
  rig.now += 3000
  rig.step({ kind: 'tick' })
  rig.packet(BEFORE, { kind: 'ack', seqNo, payload: new Uint8Array() })
  rig.run(1000)
  expect(String(rig.core.memberView('gone')?.address)).toBe(String(BEFORE))
})

/** A rig in which the name of a member that left is free, but its claimant has not got it. */
function rigWithFreeName(): Rig {
  const rig = new Rig()
  rig.packet(TELLER, aliveOf('gone', BEFORE, { incarnation: 5 }))
  rig.packet(BEFORE, { kind: 'dead', incarnation: 5, node: 'gone', from: 'gone' })
  rig.packet(AFTER, aliveOf('gone', AFTER))
  rig.run(1000)
  return rig
}

test.each<[string, (rig: Rig) => unknown, typeof AFTER]>([
  ['moves at once', () => {}, AFTER],
  [
    'is checked again once its holder has returned',
    (rig) => rig.packet(BEFORE, aliveOf('gone', BEFORE, { incarnation: 6 })),
    BEFORE,
  ],
  [
    'is checked again after a long pause',
    (rig) => {
      rig.now += 20_000
    },
    BEFORE,
  ],
])('a free name %s', (_, meanwhile, holder) => {
  const rig = rigWithFreeName()
  meanwhile(rig)
  rig.packet(TELLER, aliveOf('gone', AFTER, { incarnation: 7 }))
  expect(String(rig.core.memberView('gone')?.address)).toBe(String(holder))
})
