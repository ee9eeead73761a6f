// A busy node accuses a member less often if its acks come late. It finds members that never ack as soon as before.

import { expect, test } from 'vitest'
import { EMPTY } from '../../../src/core/base/bytes.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

interface Scene {
  readonly lagMs: number
  /** The member sends packets all the time. */
  readonly sends: boolean
  /** Its host accepts streams. */
  readonly accepts: boolean
  /** So many of its first probes get their ack when the next one has begun. The others get none. */
  readonly lateAcks: number
}

const SLOW: Scene = { lagMs: 100, sends: true, accepts: true, lateAcks: 4 }
const PEER = peerAddress(2)

/** Whether each of the first four probes fails, and the pings that were sent meanwhile. */
function play({ lagMs, sends, accepts, lateAcks }: Scene) {
  const rig = new Rig({ pushPullIntervalMs: 0, suspicionMult: 64 })
  const tick = () => {
    rig.now = Math.max(rig.now, rig.core.deadline) + lagMs
    return rig.step({ kind: 'tick' })
  }
  for (let count = 0; count < 5; count++) tick()
  rig.packet(PEER, aliveOf('n2', PEER))
  const pings: number[] = []
  const failures: number[] = []
  let probe: number | undefined
  while (failures.length < 5) {
    const effects = tick()
    for (const { message } of rig.sent(effects))
      if (message.kind === 'ping') pings.push(message.seqNo)
    for (const effect of effects)
      if (accepts && effect.kind === 'open')
        rig.step({ kind: 'opened', stream: effect.stream, peer: PEER })
    if (rig.count('probes_total') > failures.length) {
      if (probe !== undefined && failures.length <= lateAcks)
        rig.packet(PEER, { kind: 'ack', seqNo: probe, payload: EMPTY })
      probe = pings.at(-1)
      failures.push(rig.count('probes_failed_total'))
    }
    if (sends) rig.packet(PEER, aliveOf('n2', PEER))
  }
  const fails = failures.slice(1).map((count, at) => count > (failures[at] ?? 0))
  return { fails, pings: pings.length }
}

test('a busy node fails only the first probe of a member whose acks are late, and starts no sweep', () => {
  expect(play(SLOW)).toEqual({ fails: [true, false, false, false], pings: 5 })
})

test('each late ack excuses one probe', () => {
  expect(play({ ...SLOW, lateAcks: 1 }).fails).toEqual([true, false, true, true])
})

test.each([
  ['receives nothing behind a proxy', { lateAcks: 0 }],
  ['is frozen', { sends: false, lateAcks: 0 }],
  ['accepts no stream', { accepts: false }],
])('a busy node fails each probe of a member that %s', (_, scene) => {
  expect(play({ ...SLOW, ...scene }).fails).toEqual([true, true, true, true])
})

test('a node with time to spare fails each probe whose ack is late', () => {
  expect(play({ ...SLOW, lagMs: 0 }).fails).toEqual([true, true, true, true])
})

/** The relays that a node among 18 members asks about one that has refuted some suspicions. */
function relaysAfterRefutations({ acksLate = false, refutations = 5 }): number {
  const rig = new Rig({ pushPullIntervalMs: 0 })
  for (let at = 2; at <= 18; at++) rig.packet(peerAddress(at), aliveOf(`n${at}`, peerAddress(at)))
  for (let incarnation = 1; incarnation <= refutations; incarnation++) {
    rig.packet(peerAddress(3), { kind: 'suspect', node: 'n2', from: 'n3', incarnation })
    rig.packet(PEER, { ...aliveOf('n2', PEER), incarnation: incarnation + 1 })
  }
  if (acksLate) rig.packet(PEER, { kind: 'ack', seqNo: 999_999, payload: EMPTY })
  for (const endMs = rig.now + 60_000; rig.now < endMs;) {
    rig.now = Math.max(rig.now, rig.core.deadline)
    const sent = rig.sent(rig.step({ kind: 'tick' }))
    const asked = sent.filter(({ message }) => message.kind === 'indirectPing')
    if (asked.length > 0) return asked.length
    for (const { message } of sent)
      if (message.kind === 'ping' && message.node !== 'n2')
        rig.packet(peerAddress(Number(message.node.slice(1))), {
          kind: 'ack',
          seqNo: message.seqNo,
          payload: EMPTY,
        })
  }
  return 0
}

test('a small cluster asks more relays about a member that may be cut off, but not about a slow one', () => {
  expect(relaysAfterRefutations({ acksLate: false })).toBe(12)
  expect(relaysAfterRefutations({ acksLate: true })).toBe(3)
  expect(relaysAfterRefutations({ refutations: 3 })).toBe(3)
})
