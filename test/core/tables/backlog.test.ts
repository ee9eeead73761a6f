// Tests bursts of events beside Serf agents, which remember only 512 Lamport times.
// Events further behind the latest are lost to them.

import { expect, test } from 'vitest'
import type { Effect } from '../../../src/core/contract/io.ts'
import { withoutAuthor } from '../../../src/core/wire/authors.ts'
import { decodeEventMessage } from '../../../src/core/wire/event-messages.ts'
import { decodeSerfMessage } from '../../../src/core/wire/serf-messages.ts'
import { hearsayMeta } from '../hearsay-meta.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

const [SERF, HEARSAY] = [peerAddress(2), peerAddress(3)]
const REMEMBERED = 512n

/** A core beside one Serf agent and one member that runs hearsay. */
function withBoth(): Rig {
  const rig = new Rig({ probeIntervalMs: 0, pushPullIntervalMs: 0, application: 'serf' })
  const vsn = Uint8Array.of(1, 5, 2, 2, 5, 4)
  rig.packet(SERF, aliveOf('serf', SERF, { vsn }))
  rig.packet(HEARSAY, aliveOf('hearsay', HEARSAY, { vsn, meta: hearsayMeta() }))
  return rig
}

function payloadsTo(rig: Rig, address: unknown, effects: readonly Effect[]): readonly Uint8Array[] {
  return rig
    .sent(effects)
    .flatMap(({ to, message }) =>
      to === String(address) && message.kind === 'user' ? [withoutAuthor(message.payload)] : [],
    )
}

test('no event of a burst is too old for a Serf agent', () => {
  const rig = withBoth()
  for (let n = 0; n < 1000; n++)
    rig.command({ kind: 'broadcast', name: `e${n}`, payload: new Uint8Array(9), coalesce: false })
  const sent = new Set<string>()
  const taken = new Set<string>()
  let latest = 0n
  let announced = 0
  for (let round = 0; round < 600; round++) {
    const effects = rig.run(50)
    for (const payload of payloadsTo(rig, SERF, effects)) {
      const event = decodeSerfMessage(payload)
      if (typeof event === 'string' || event.kind !== 'event') continue
      sent.add(event.name)
      if (event.ltime > latest) latest = event.ltime
      if (event.ltime + REMEMBERED > latest) taken.add(event.name)
    }
    for (const payload of payloadsTo(rig, HEARSAY, effects)) {
      const digest = decodeEventMessage(payload)
      if (typeof digest === 'string' || digest.kind !== 'digest') continue
      for (const { last } of digest.items) announced = Math.max(announced, last)
      // Otherwise other members would pass on events that the Serf agent cannot accept yet.
      expect(announced).toBeLessThan(Number(latest + REMEMBERED))
    }
  }
  expect(sent.size).toBeGreaterThan(900)
  expect(taken).toEqual(sent)
  expect(announced).toBe(1000)
})
