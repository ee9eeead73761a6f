// Tests the limits on the state that a node holds, fetches and sends: at each limit, just above it
// and far above it.

import { describe, expect, test } from 'vitest'
import { makeReplicationState } from '../../../src/core/replication/replication-state.ts'
import { ANSWERED_PULLS_MAX } from '../../../src/core/state/answered-pulls.ts'
import { CHUNKS_MAX } from '../../../src/core/state/pulls.ts'
import type { Store } from '../../../src/core/state/store.ts'
import { encodeMessage } from '../../../src/core/wire/messages.ts'
import {
  FEED_BYTES_MAX,
  FEED_KEYS_MAX,
  FEEDS_HELD_MAX,
  GAPS_HELD_MAX,
  STATE_BYTES_HELD_MAX,
  STATE_KEYS_HELD_MAX,
} from '../../../src/core/wire/state-limits.ts'
import { encodeChunk, encodePull, encodeSync } from '../../../src/core/wire/state-messages.ts'
import { type Delta, encodeDelta } from '../../../src/core/wire/state-parts.ts'
import { hearsayMeta } from '../hearsay-meta.ts'
import { aliveOf, HEARD, peerAddress, Rig } from '../rig.ts'
import { drop } from './feeds.ts'

/** A whole feed with `keys` keys. */
function deltaOf(name: string, keys: number, valueBytes = 0): Delta {
  const value = new Uint8Array(valueBytes)
  const entries = Array.from(
    { length: keys },
    (_, at) =>
      ({ key: `${at + 10_000}`, version: at + 1, kind: 'set', value, ttlMs: undefined }) as const,
  )
  return {
    ...{ name, generation: 1, channel: 0, gcVersion: 0, whole: true },
    ...{ above: 0, upTo: keys, aboveGaps: [], entries },
  }
}
const KEY_BYTES = 5

function admit(store: Store, delta: Delta): string {
  const admission = store.admit(delta, 0)
  return admission.kind === 'full' ? admission.what : admission.kind
}

describe('a store', () => {
  test('holds at most 20 000 feeds', () => {
    const { store } = makeReplicationState()
    for (let at = 0; at < FEEDS_HELD_MAX; at++) admit(store, deltaOf(`n${at}`, 0))
    expect(store.size).toBe(20_000)
    expect(admit(store, deltaOf('one-more', 0))).toBe('streams')
    for (let at = 0; at < 1000; at++) admit(store, deltaOf(`far-${at}`, 1))
    expect([store.size, store.keys]).toEqual([20_000, 0])
  })

  test('holds at most 100 000 keys', () => {
    const { store } = makeReplicationState()
    const feeds = STATE_KEYS_HELD_MAX / FEED_KEYS_MAX
    for (let at = 0; at < feeds; at++) {
      expect(admit(store, deltaOf(`n${at}`, FEED_KEYS_MAX))).toBe('taken')
    }
    expect(store.keys).toBe(100_000)
    expect(admit(store, deltaOf('one-more', 1))).toBe('keys')
    expect(admit(store, deltaOf('far-more', FEED_KEYS_MAX))).toBe('keys')
    expect(store.keys).toBe(100_000)
  })

  test('holds at most 10 000 keys of one member', () => {
    const { store } = makeReplicationState()
    expect(admit(store, deltaOf('over', FEED_KEYS_MAX + 1))).toBe('stream-keys')
    expect(admit(store, deltaOf('far-over', 10 * FEED_KEYS_MAX))).toBe('stream-keys')
    expect(admit(store, deltaOf('fits', FEED_KEYS_MAX))).toBe('taken')
    expect([store.size, store.keys]).toEqual([1, 10_000])
  })

  test('holds at most 8 MiB of one member and 64 MiB in all', () => {
    const { store } = makeReplicationState()
    const keys = 128
    const valueBytes = FEED_BYTES_MAX / keys - KEY_BYTES
    expect(admit(store, deltaOf('over', keys, valueBytes + 1))).toBe('stream-bytes')
    expect(admit(store, deltaOf('far-over', 10 * keys, valueBytes))).toBe('stream-bytes')
    const feeds = STATE_BYTES_HELD_MAX / FEED_BYTES_MAX
    for (let at = 0; at < feeds; at++) {
      expect(admit(store, deltaOf(`n${at}`, keys, valueBytes))).toBe('taken')
    }
    expect(store.bytes).toBe(64 * 1_048_576)
    expect(admit(store, deltaOf('one-more', 1))).toBe('bytes')
    expect(admit(store, deltaOf('far-more', keys, valueBytes))).toBe('bytes')
    expect([store.size, store.bytes]).toEqual([8, 64 * 1_048_576])
  })
})

describe('ranges above gaps', () => {
  /** A delta with one key, and with a gap below it. */
  function islandOf(name: string, at: number): Delta {
    const version = 10 + 3 * at
    const key = `k${at}`
    const entry = { key, version, kind: 'set', value: new Uint8Array(0), ttlMs: undefined } as const
    const range = { above: version - 1, upTo: version, whole: false, aboveGaps: [] }
    return { ...{ name, generation: 1, channel: 0, gcVersion: 0 }, ...range, entries: [entry] }
  }

  test('are recorded up to 50 000 in all; the keys of further ones are still readable', () => {
    const { store } = makeReplicationState()
    const feeds = GAPS_HELD_MAX / 50
    for (let at = 0; at < feeds; at++) {
      for (let one = 0; one < 50; one++) admit(store, islandOf(`n${at}`, one))
    }
    expect(store.gaps).toBe(GAPS_HELD_MAX)
    for (let at = 0; at < 1000; at++) admit(store, islandOf(`far-${at % 100}`, at))
    admit(store, islandOf('n0', 50))
    expect([store.gaps, store.keys]).toEqual([GAPS_HELD_MAX, GAPS_HELD_MAX + 1001])
    expect(store.find('n0')?.replica.find('k50')?.version).toBe(160)
    // A delta that closes a gap makes room. One that touches a known range needs none.
    admit(store, { ...islandOf('n0', 0), above: 0, upTo: 10 })
    admit(store, islandOf('n1', 50))
    expect(store.find('n1')?.replica.aboveGaps).toHaveLength(51)
    admit(store, { ...islandOf('n1', 0), above: 10, upTo: 11, entries: [] })
    expect(store.find('n1')?.replica.aboveGaps[0]).toEqual({ above: 9, upTo: 11 })
    drop(store, 'n1')
    expect(store.gaps).toBe(GAPS_HELD_MAX - 51)
  })
})

// ---- pulls ------------------------------------------------------------------------------

const PEER = peerAddress(2)

/** A core whose peer has more changes than packets can carry, and the stream of the pull. */
function askedToPull(): { readonly rig: Rig; readonly stream: number | undefined } {
  const rig = new Rig()
  rig.packet(PEER, aliveOf('peer', PEER, { meta: hearsayMeta() }))
  const sync = { hops: 0, salt: 1, equalMask: 0, pullMask: 0xffff, acknowledged: HEARD }
  const opened = rig.packet(PEER, { kind: 'user', payload: encodeSync(sync, []) })
  return { rig, stream: openedIn(opened) }
}

function openedIn(effects: ReturnType<Rig['step']>): number | undefined {
  for (const effect of effects) if (effect.kind === 'open') return effect.stream
  return undefined
}

/** Answers a pull, and says that there is more. Returns the stream of the next request. */
function answered(rig: Rig, stream: number, deltas: readonly Delta[]): number | undefined {
  rig.step({ kind: 'opened', stream, peer: PEER })
  const head = { acknowledged: HEARD, more: true, isCut: false, goesOn: false }
  const payload = encodeChunk(head, deltas.map(encodeDelta))
  const bytes = rig.packed(encodeMessage({ kind: 'userStream', payload }))
  return openedIn(rig.step({ kind: 'received', stream, bytes }))
}

describe('a member that always has more', () => {
  test('is asked at most 2048 times', () => {
    const { rig, stream: first } = askedToPull()
    let pieces = 0
    for (let stream = first; stream !== undefined && pieces < 2 * CHUNKS_MAX; pieces++) {
      stream = answered(rig, stream, [deltaOf('peer', 1)])
    }
    expect(pieces).toBe(CHUNKS_MAX)
  })

  test('is not asked again after an empty answer', () => {
    const { rig, stream } = askedToPull()
    expect(stream).toBeDefined()
    expect(answered(rig, stream ?? 0, [])).toBeUndefined()
  })
})

describe('answers to pulls', () => {
  /** The peer pulls everything. Returns the bytes of the answer. */
  function answerBytes(rig: Rig): number {
    const stream = rig.dial(PEER)
    const payload = encodePull({ name: 'peer', mask: 0xffff, records: [], resume: undefined })
    const bytes = rig.packed(encodeMessage({ kind: 'userStream', payload }))
    const effects = rig.step({ kind: 'received', stream, bytes })
    return effects.reduce((sum, one) => sum + (one.kind === 'write' ? one.bytes.length : 0), 0)
  }

  test('are limited to 8 MiB a second; further pulls are refused', () => {
    const { rig } = askedToPull()
    for (let at = 0; at < 4; at++) {
      const value = new Uint8Array(60_000).fill(at)
      rig.command({ kind: 'state-set', key: `k${at}`, value })
    }
    const sizeBytes = answerBytes(rig)
    expect(sizeBytes).toBeGreaterThan(0)
    // The limit counts bytes before compression: 240 000 for each answer.
    let answers = 1
    for (let tries = 0; tries < 1000; tries++) if (answerBytes(rig) > 0) answers++
    expect(answers).toBeGreaterThanOrEqual(Math.floor((8 * 1_048_576) / 241_000))
    expect(answers).toBeLessThanOrEqual(Math.ceil((8 * 1_048_576) / 239_000))
    expect(rig.count('rx_drop_state_pulls_total')).toBe(1001 - answers)
    rig.now += 1000
    expect(answerBytes(rig)).toBe(sizeBytes)
  })
})

describe('pulls of other members', () => {
  const addressOf = (at: number) => peerAddress(10 + at)

  /** A core with one key and `members` other members. */
  function busy(members: number): Rig {
    const rig = new Rig({ probeIntervalMs: 0 })
    const meta = hearsayMeta()
    for (let at = 0; at < members; at++) {
      rig.packet(addressOf(at), aliveOf(`m${at}`, addressOf(at), { meta }))
    }
    rig.command({ kind: 'state-set', key: 'k', value: Uint8Array.of(1) })
    return rig
  }

  /** A member pulls everything. Returns the stream, whether it was answered, and closed streams. */
  function ask(rig: Rig, at: number) {
    const stream = rig.dial(addressOf(at))
    const payload = encodePull({ name: `m${at}`, mask: 0xffff, records: [], resume: undefined })
    const bytes = rig.packed(encodeMessage({ kind: 'userStream', payload }))
    const effects = rig.step({ kind: 'received', stream, bytes })
    const isAnswered = effects.some(({ kind }) => kind === 'write')
    const ended = effects.flatMap((one) => (one.kind === 'close' ? [one.stream] : []))
    return { stream, isAnswered, ended }
  }

  test('are answered four at a time; the others are refused', () => {
    const rig = busy(100)
    const asked = Array.from({ length: 100 }, (_, at) => ask(rig, at))
    expect(asked.map(({ isAnswered }) => isAnswered).indexOf(false)).toBe(ANSWERED_PULLS_MAX)
    expect(asked.filter(({ isAnswered }) => isAnswered)).toHaveLength(4)
    expect(rig.count('rx_drop_state_pulls_busy_total')).toBe(96)
    // The core closes a refused stream. The other member closes an answered one.
    expect(asked[4]?.ended).toEqual([asked[4]?.stream])
    expect(asked[0]?.ended).toEqual([])
    rig.step({ kind: 'closed', stream: asked[0]?.stream ?? 0, reason: 'end' })
    expect([ask(rig, 5).isAnswered, ask(rig, 6).isAnswered]).toEqual([true, false])
  })

  test('of one member replace each other, and end after half a minute', () => {
    const rig = busy(6)
    const [first] = [0, 1, 2, 3].map((at) => ask(rig, at))
    const again = ask(rig, 0)
    expect([again.isAnswered, again.ended]).toEqual([true, [first?.stream]])
    rig.run(29_999)
    expect(ask(rig, 4).isAnswered).toBe(false)
    rig.run(2)
    expect([4, 5].map((at) => ask(rig, at).isAnswered)).toEqual([true, true])
  })

  test('are not read any more once they are answered', () => {
    const rig = busy(1)
    const { stream } = ask(rig, 0)
    const bytes = new Uint8Array(100_000)
    expect(rig.step({ kind: 'received', stream, bytes })).toEqual([])
  })
})
