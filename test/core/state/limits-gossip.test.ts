// Tests the limits on gossiped bytes a second, however much is written or asked for. Anti-entropy sends the rest.

import { expect, test } from 'vitest'
import type { Effect } from '../../../src/core/index.ts'
import { noRecord } from '../../../src/core/state/digest.ts'
import { hashOfKey } from '../../../src/core/state/feed-hash.ts'
import { feedKeyOf } from '../../../src/core/state/feed-id.ts'
import { withoutAuthor } from '../../../src/core/wire/authors.ts'
import { decodeStateMessage, encodeRumor } from '../../../src/core/wire/state-messages.ts'
import { hearsayMeta } from '../hearsay-meta.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

const WINDOW_BYTES = 98_304
/** The budget for copies that members ask for: at once, and in each second. */
const ASKED_BYTES = { burst: 524_288, perSecond: 8_388_608 }
const STEP_MS = 5
const VALUE = new Uint8Array(800)

/** A core with 19 other members that confirm nothing. */
function writer(): Rig {
  const rig = new Rig({ probeIntervalMs: 0, stateSyncIntervalMs: 0, compression: false })
  const meta = hearsayMeta()
  for (let at = 2; at < 21; at++) {
    rig.packet(peerAddress(at), aliveOf(`m${at}`, peerAddress(at), { meta }))
  }
  rig.run(2000)
  return rig
}

/** Writes 15 keys each 5 ms, which are about 25 windows a second. */
function write(rig: Rig, forMs: number): readonly Effect[] {
  const effects: Effect[] = []
  for (let step = 0; step < forMs / STEP_MS; step++) {
    for (let at = 0; at < 15; at++) {
      const key = `k${(step % 100) * 100 + at}`
      const command = { kind: 'state-set', key, value: VALUE } as const
      effects.push(...rig.step({ kind: 'command', id: 0, command }))
    }
    effects.push(...rig.run(STEP_MS))
  }
  return effects
}

/** The rumors that carry writes. */
function writesIn(rig: Rig, effects: readonly Effect[]) {
  return rig.sent(effects).flatMap(({ to, message }) => {
    if (message.kind !== 'user') return []
    const rumor = decodeStateMessage(withoutAuthor(message.payload))
    const delta = typeof rumor === 'object' && rumor.kind === 'rumor' && rumor.deltas[0]
    return delta ? [{ to, delta, sizeBytes: message.payload.length }] : []
  })
}

const bytesOf = (writes: readonly { readonly sizeBytes: number }[]) =>
  writes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)

test('a single write is sent at once', () => {
  const rig = writer()
  rig.command({ kind: 'state-set', key: 'k', value: VALUE })
  rig.run(1000)
  expect(rig.count('state_bytes_sent_total')).toBeGreaterThan(0)
  expect(rig.count('state_rumors_rationed_total')).toBe(0)
})

test('a node whose neighbours confirm nothing sends each relay two windows a second, and counts the rest', () => {
  const rig = writer()
  const writes = writesIn(rig, write(rig, 2000))
  const relays = [...new Set(writes.map(({ to }) => to))]
  expect(relays.length).toBeGreaterThan(1)
  expect(relays.length).toBeLessThanOrEqual(10)
  for (const relay of relays)
    expect(bytesOf(writes.filter(({ to }) => to === relay)) / WINDOW_BYTES).toBeCloseTo(4, 0)
  // The other members get only offers.
  expect(rig.count('state_bytes_sent_total') / bytesOf(writes)).toBeCloseTo(1, 1)
  expect(rig.count('state_rumors_rationed_total')).toBeGreaterThan(0)
  expect(rig.count('state_rumors_crowded_out_total')).toBeGreaterThan(0)
})

test('a member that keeps asking for writes gets copies within a budget, and the rest is counted', () => {
  const rig = writer()
  const delta = writesIn(rig, write(rig, 100))[0]?.delta
  if (delta === undefined) throw new Error('no write was sent')
  const record = { ...noRecord(hashOfKey(feedKeyOf(delta)), false), generation: delta.generation }
  const askOften = (above: number) => {
    const ranges = [[{ above, upTo: above + 20 }]]
    const payload = encodeRumor([], [record], true, { wants: true, ranges })
    const ask = () => rig.packet(peerAddress(2), { kind: 'user', payload })
    return bytesOf(writesIn(rig, Array.from({ length: 100 }, ask).flat()))
  }
  const rationed = rig.count('state_rumors_rationed_total')
  expect(askOften(0) / ASKED_BYTES.burst).toBeCloseTo(1, 1)
  expect(rig.count('state_rumors_rationed_total')).toBeGreaterThan(rationed)
  rig.run(20)
  expect(askOften(30) / (ASKED_BYTES.perSecond / 50)).toBeCloseTo(1, 1)
})
