// Tests the comparison of member tables: a neighbour with a different checksum is asked for its
// table, later if too many streams are open.

import { expect, test } from 'vitest'
import { metaOfTags } from '../../../src/core/contract/meta.ts'
import { encodeViewReply } from '../../../src/core/wire/own-messages.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

const PEER = peerAddress(2)

function withNeighbour(): Rig {
  const rig = new Rig({ probeIntervalMs: 0, pushPullIntervalMs: 0, healIntervalMs: 0 })
  rig.packet(PEER, aliveOf('peer', PEER, { meta: metaOfTags(new Map()) ?? new Uint8Array(0) }))
  rig.run(3000)
  return rig
}

/** Answers with the checksum of a different table; returns the streams that the core opens. */
function differs(rig: Rig): number {
  const counts = { alive: 3, suspect: 0, dead: 0, left: 0, eventLtime: 0n, rows: [] }
  const reply = { kind: 'viewReply', id: 0, checksum: 1, ...counts } as const
  const effects = rig.packet(PEER, { kind: 'user', payload: encodeViewReply(reply, 1100) })
  return effects.filter(({ kind }) => kind === 'open').length
}

test('a difference is compared again if no stream was free for it', () => {
  const rig = withNeighbour()
  expect([differs(rig), differs(rig), differs(rig), differs(rig)]).toEqual([1, 1, 0, 0])
  const asked = rig.count('early_push_pulls_total')
  const later = rig.run(3000)
  expect(rig.count('early_push_pulls_total')).toBe(asked + 1)
  // This time the peer does not answer, and its table is asked for without.
  expect(later.filter(({ kind }) => kind === 'open')).toHaveLength(1)
})
