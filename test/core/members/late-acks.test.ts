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
