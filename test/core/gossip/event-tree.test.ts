// Tests when a core sends batches of events, and when it passes them on.

import { expect, test } from 'vitest'
import type { Effect } from '../../../src/core/index.ts'
import { withoutAuthor } from '../../../src/core/wire/authors.ts'
import { decodeEventMessage, encodeBatch } from '../../../src/core/wire/event-messages.ts'
import { encodeSerfMessage } from '../../../src/core/wire/serf-messages.ts'
import { hearsayMeta } from '../hearsay-meta.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

const EVENT = { name: 'e', payload: new Uint8Array(9), coalesce: false }

/** A core with one member for each version of hearsay's messages; '' stands for another program. */
function beside(
  versions: readonly string[],
  options: ConstructorParameters<typeof Rig>[0] = {},
): Rig {
  const rig = new Rig({ probeIntervalMs: 0, pushPullIntervalMs: 0, ...options })
  for (const [at, version] of versions.entries()) {
    const address = peerAddress(at + 2)
    rig.packet(address, aliveOf(`m${at}`, address, version ? { meta: hearsayMeta(version) } : {}))
  }
  return rig
}

function batchesIn(rig: Rig, effects: readonly Effect[]): number {
  return rig.sent(effects).filter(({ message }) => {
    const own = message.kind === 'user' && decodeEventMessage(withoutAuthor(message.payload))
    return typeof own === 'object' && own.kind === 'batch'
  }).length
}

test.each([
  ['hearsay', 2, ['14', '14'], {}],
  ['plain memberlist', 1, ['14', ''], { application: 'memberlist' }],
  ['hearsay with full tags', 2, ['14', '9'], {}],
  ['Serf', 0, ['14', ''], { application: 'serf' }],
  ['hearsay, with strict', 0, ['14', '14'], { strict: true }],
] as const)(
  'beside %s, the fourth event in a row causes %i batches',
  (_, batches, versions, options) => {
    const rig = beside(versions, options)
    const send = () =>
      batchesIn(rig, rig.step({ kind: 'command', id: 1, command: { kind: 'broadcast', ...EVENT } }))
    expect([send(), send(), send(), send()]).toEqual([0, 0, 0, batches])
  },
)

test('a batch is passed on once, to at most ten members, even if its event is known', () => {
  const rig = beside(Array(30).fill('14'))
  const origin = { author: 'm0', generation: 1, seq: 1 }
  const event = encodeSerfMessage({ kind: 'event', ltime: 1n, ...EVENT, origin })
  const payload = encodeBatch(2 ** 32 - 1, [event])
  const receive = (from: number) =>
    batchesIn(rig, rig.packet(peerAddress(from), { kind: 'user', payload }))
  rig.packet(peerAddress(3), { kind: 'user', payload: event })
  const stranger = 99
  expect([receive(stranger), receive(2), receive(2)]).toEqual([0, 10, 0])
})
