// Tests which acks are valid: the number must match a ping, and the sender must be the probed
// member.

import { describe, expect, test } from 'vitest'
import type { CoreOptions } from '../../../src/core/contract/config.ts'
import type { Effect } from '../../../src/core/contract/io.ts'
import { encodeMessage } from '../../../src/core/wire/messages.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

const BOB = peerAddress(2)
const ELSEWHERE = peerAddress(77)
const NONE = new Uint8Array(0)

function rigWithBob(options: Partial<CoreOptions> = {}): Rig {
  const rig = new Rig({ pushPullIntervalMs: 0, ...options })
  rig.packet(BOB, aliveOf('bob', BOB))
  return rig
}

function pings(rig: Rig, effects: readonly Effect[]): readonly number[] {
  return rig.sent(effects).flatMap(({ message }) => {
    return message.kind === 'ping' ? [message.seqNo] : []
  })
}

/** Runs until the next probe goes out. */
function nextProbe(rig: Rig): number {
  for (let ms = 0; ms < 5000; ms += 50) {
    const [seqNo] = pings(rig, rig.run(50))
    if (seqNo !== undefined) return seqNo
  }
  throw new Error('no probe in five seconds')
}

/** An ack for the probe arrives from elsewhere; the stream to bob that follows is answered, or not. */
function ackFromElsewhere(rig: Rig, seqNo: number, { isBob }: { readonly isBob: boolean }): void {
  const ack = { kind: 'ack', seqNo, payload: NONE } as const
  for (const effect of rig.packet(ELSEWHERE, ack)) {
    if (effect.kind !== 'open' || !isBob) continue
    rig.step({ kind: 'opened', stream: effect.stream, peer: effect.to })
    const bytes = rig.packed(encodeMessage(ack))
    rig.step({ kind: 'received', stream: effect.stream, bytes })
  }
}

const statusOfBob = (rig: Rig) => rig.core.memberView('bob')?.status

describe('probe numbers', () => {
  test('an ack to the previous probe does not match the next one, nor does the following number', () => {
    const rig = rigWithBob()
    const first = nextProbe(rig)
    rig.packet(BOB, { kind: 'ack', seqNo: first, payload: NONE })
    const second = nextProbe(rig)
    for (const seqNo of [first, first + 1, second + 1]) {
      rig.packet(BOB, { kind: 'ack', seqNo, payload: NONE })
    }
    expect(rig.count('rx_drop_unknown_ack_total')).toBe(3)
  })

  test('a strict member counts from 1, as memberlist does', () => {
    const rig = rigWithBob({ strict: true })
    expect([nextProbe(rig), nextProbe(rig)]).toEqual([1, 2])
  })
})

describe('an ack from an unexpected address', () => {
  test('does not keep a member alive that does not answer itself', () => {
    const rig = rigWithBob()
    ackFromElsewhere(rig, nextProbe(rig), { isBob: false })
    rig.run(1500)
    expect(statusOfBob(rig)).toBe('suspect')
  })

  test('counts after a stream has confirmed that the member sends from there', () => {
    const rig = rigWithBob()
    ackFromElsewhere(rig, nextProbe(rig), { isBob: true })
    rig.run(900)
    expect(statusOfBob(rig)).toBe('alive')
    const effects = rig.packet(ELSEWHERE, { kind: 'ack', seqNo: nextProbe(rig), payload: NONE })
    expect(effects.filter(({ kind }) => kind === 'open')).toEqual([])
    expect(rig.count('rx_drop_unknown_ack_total')).toBe(1)
  })

  test('counts at once for a strict member, as in memberlist, and if no stream can confirm it', () => {
    for (const options of [{ strict: true }, { tcpPings: false }]) {
      const rig = rigWithBob(options)
      ackFromElsewhere(rig, nextProbe(rig), { isBob: false })
      rig.run(900)
      expect(statusOfBob(rig)).toBe('alive')
    }
  })

  test('is not passed on by a relay', () => {
    const rig = rigWithBob()
    const carol = peerAddress(3)
    rig.packet(carol, aliveOf('carol', carol))
    const source = { sourceAddr: carol.ip, sourcePort: carol.port, sourceNode: 'carol' }
    const ask = { kind: 'indirectPing', seqNo: 9, target: BOB.ip, port: BOB.port, node: 'bob' }
    const effects = rig.packet(carol, { ...ask, kind: 'indirectPing', nack: false, ...source })
    const [seqNo = 0] = pings(rig, effects)
    expect(rig.packet(ELSEWHERE, { kind: 'ack', seqNo, payload: NONE })).toEqual([])
    expect(rig.packet(BOB, { kind: 'ack', seqNo, payload: NONE })).toHaveLength(1)
  })
})

test.each([
  [5000, ['nack']],
  [60_000, []],
])('a relay whose target is silent answers after a pause of %i ms with %j', (pauseMs, kinds) => {
  const rig = rigWithBob()
  const source = { sourceAddr: NONE, sourcePort: 0, sourceNode: '' }
  const target = { target: BOB.ip, port: BOB.port, node: 'bob' }
  rig.packet(ELSEWHERE, { kind: 'indirectPing', seqNo: 9, nack: true, ...target, ...source })
  rig.now += pauseMs
  const answers = rig.sent(rig.run(100)).filter(({ to }) => to === String(ELSEWHERE))
  expect(answers.map(({ message }) => message.kind)).toEqual(kinds)
})
