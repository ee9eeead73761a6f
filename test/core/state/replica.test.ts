// Tests that a copy of a feed is the same after any delivery of its deltas, also with lost,
// repeated and reordered ones, and that deleted keys never return.

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { wireEntry } from '../../../src/core/state/entry.ts'
import { Replica } from '../../../src/core/state/replica.ts'
import type { StateEntry } from '../../../src/core/wire/state-parts.ts'

const ROOM = { nowMs: 0, bytesMax: 1_000_000, entriesMax: 1000 }
const bytes = (text: string) => Uint8Array.from(text, (one) => one.charCodeAt(0))
const put = (key: string, text: string): Omit<StateEntry, 'version'> => ({
  key,
  kind: 'set',
  value: bytes(text),
  ttlMs: undefined,
})
const remove = (key: string): Omit<StateEntry, 'version'> => ({ ...put(key, ''), kind: 'deleted' })

function read(replica: Replica): string {
  return [...replica.entries]
    .filter(({ kind }) => kind === 'set')
    .map(({ key, version, value }) => `${key}=${String.fromCharCode(...value)}@${version}`)
    .sort()
    .join(' ')
}

function owner(...writes: readonly Omit<StateEntry, 'version'>[]): Replica {
  const replica = new Replica()
  for (const write of writes) replica.write(write, 0)
  return replica
}

describe('a delta', () => {
  test('after a gap is readable, and recorded as an island', () => {
    const replica = new Replica()
    const entry = { ...put('k', 'x'), version: 5 }
    const slice = { above: 3, upTo: 5, gcVersion: 0, whole: false, aboveGaps: [], entries: [entry] }
    expect(replica.take(slice, 0).changes).toHaveLength(1)
    expect([replica.base, read(replica)]).toEqual([0, 'k=x@5'])
    expect(replica.aboveGaps).toEqual([{ above: 3, upTo: 5 }])
    const rest = { above: 0, upTo: 3, gcVersion: 0, whole: false, aboveGaps: [], entries: [] }
    expect(replica.take(rest, 0).isNews).toBe(true)
    expect([replica.base, replica.aboveGaps]).toEqual([5, []])
  })

  test('changes nothing the second time', () => {
    const source = owner(put('k', 'x'), put('j', 'y'))
    const replica = new Replica()
    const delta = source.deltaAbove(0, ROOM)
    expect(delta && replica.take(delta, 0).isNews).toBe(true)
    expect(delta && replica.take(delta, 0)).toEqual({ isNews: false, hasGrown: false, changes: [] })
  })

  test('with an old write cannot bring back a key whose tombstone is forgotten', () => {
    const source = owner(put('k', 'x'))
    const old = source.deltaAbove(0, ROOM)
    const replica = new Replica()
    source.write(remove('k'), 0)
    source.collect(2)
    const whole = source.deltaAbove(0, ROOM)
    expect(whole?.whole).toBe(true)
    expect(source.size).toBe(0)
    if (whole === undefined || old === undefined) throw new Error('both fit')
    replica.take(old, 0)
    expect(replica.take(whole, 0).changes).toMatchObject([{ kind: 'delete', key: 'k', version: 2 }])
    expect(replica.take(old, 0)).toEqual({ isNews: false, hasGrown: false, changes: [] })
    expect([replica.base, replica.gcVersion, replica.size]).toEqual([2, 2, 0])
  })

  test('with the whole feed keeps newer entries', () => {
    const source = owner(put('a', '1'), put('b', '2'), remove('a'))
    source.collect(3)
    const whole = source.deltaAbove(0, ROOM)
    source.write(put('c', '4'), 0)
    const newer = source.deltaAbove(3, ROOM)
    const replica = new Replica()
    if (whole === undefined || newer === undefined) throw new Error('both fit')
    replica.take(newer, 0)
    replica.take(whole, 0)
    expect([replica.base, read(replica)]).toEqual([4, 'b=2@2 c=4@4'])
  })

  test('beyond 64 gaps is readable, but not recorded', () => {
    const replica = new Replica()
    for (let i = 0; i < 70; i++) {
      const entry = { ...put(`k${i}`, 'x'), version: 10 * i + 5 }
      const range = { above: 10 * i + 4, upTo: 10 * i + 5 }
      replica.take({ ...range, gcVersion: 0, whole: false, aboveGaps: [], entries: [entry] }, 0)
    }
    expect([replica.size, replica.aboveGaps.length, replica.base]).toEqual([70, 64, 0])
  })
})

describe('a large delta', () => {
  test('comes in slices that are complete in the end', () => {
    const source = owner(...Array.from({ length: 30 }, (_, i) => put(`k${i % 20}`, `${i}`)))
    const small = { nowMs: 0, bytesMax: 200, entriesMax: 1000 }
    expect(source.deltaAbove(0, small)).toBeUndefined()
    const entries: StateEntry[] = []
    let after = 0
    for (let i = 0; i < 100; i++) {
      const { slice, isLast } = source.sliceAbove({ above: 0, after }, small)
      entries.push(...slice.entries)
      after = slice.entries.at(-1)?.version ?? after
      // A later write is in the last slice, or above its end.
      if (i === 1) source.write(put('k19', 'late'), 0)
      if (!isLast) continue
      const replica = new Replica()
      replica.take({ ...slice, entries }, 0)
      expect([replica.base, read(replica)]).toEqual([source.base, read(source)])
      return
    }
    throw new Error('there was no last slice')
  })

  test('contains the newest write of a key, even if it is above a gap', () => {
    const source = owner(put('k', 'old'), put('l', 'same'))
    const entry = { ...put('k', 'new'), version: 9 }
    source.take(
      { above: 7, upTo: 9, gcVersion: 0, whole: false, aboveGaps: [], entries: [entry] },
      0,
    )
    const { slice, isLast } = source.sliceAbove({ above: 0, after: 0 }, ROOM)
    const replica = new Replica()
    replica.take(slice, 0)
    expect([isLast, replica.base, read(replica)]).toEqual([true, 2, 'k=new@9 l=same@2'])
  })
})

// ---- any delivery -----------------------------------------------------------------------

type Action =
  | { readonly kind: 'write'; readonly key: number; readonly text: string }
  | { readonly kind: 'delete'; readonly key: number }
  | { readonly kind: 'gossip' }
  | { readonly kind: 'sync'; readonly from: number; readonly to: number }
  | { readonly kind: 'deliver'; readonly which: number; readonly to: number }
  | { readonly kind: 'collect' }

const action: fc.Arbitrary<Action> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant('write' as const),
      key: fc.nat(5),
      text: fc.nat(99).map(String),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('delete' as const), key: fc.nat(5) }) },
  { weight: 4, arbitrary: fc.constant({ kind: 'gossip' as const }) },
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant('sync' as const), from: fc.nat(3), to: fc.nat(3) }),
  },
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('deliver' as const),
      which: fc.nat(1000),
      to: fc.nat(2),
    }),
  },
  { weight: 1, arbitrary: fc.constant({ kind: 'collect' as const }) },
)

/**
 * Four copies of a feed; the owner has the first. Messages arrive in random order, and repeatedly.
 */
class World {
  readonly replicas = [new Replica(), new Replica(), new Replica(), new Replica()]
  readonly #messages: { readonly slice: Parameters<Replica['take']>[0] }[] = []
  /** The last base of each copy, and the last version that each has shown of a key. */
  readonly #bases = [0, 0, 0, 0]
  readonly #seen = this.replicas.map(() => new Map<string, number>())
  /** The contents of the feed at each version. */
  readonly #history: string[] = ['']
  #sent = 0

  get owner(): Replica {
    return this.replicas[0] as Replica
  }

  do(one: Action): void {
    if (one.kind === 'write' || one.kind === 'delete') this.#write(one)
    else if (one.kind === 'gossip') this.#gossip()
    else if (one.kind === 'sync') this.sync(one.from, one.to)
    else if (one.kind === 'collect') this.#collect()
    else if (this.#messages.length > 0) {
      const message = this.#messages[one.which % this.#messages.length]
      if (message !== undefined) this.#take(one.to + 1, message.slice)
    }
  }

  /** Sends what `to` lacks of what `from` has. */
  sync(from: number, to: number): void {
    const [source, target] = [this.replicas[from], this.replicas[to]]
    const slice = source?.deltaAbove(target?.base ?? 0, ROOM)
    if (slice !== undefined) this.#messages.push({ slice })
  }

  /** Without the owner, the other copies get what they lack from each other. */
  survive(): void {
    for (let round = 0; round < 2; round++) {
      for (let from = 1; from < 4; from++) {
        for (let to = 1; to < 4; to++) {
          const slice = this.replicas[from]?.deltaAbove(this.replicas[to]?.base ?? 0, ROOM)
          if (from !== to && slice !== undefined) this.#take(to, slice)
        }
      }
    }
  }

  /** All copies get what they lack from the owner. */
  settle(): void {
    for (const [index, replica] of this.replicas.entries()) {
      const slice = this.owner.deltaAbove(replica.base, ROOM)
      if (index > 0 && slice !== undefined) this.#take(index, slice)
    }
  }

  #write(one: Extract<Action, { kind: 'write' | 'delete' }>): void {
    const key = `k${one.key}`
    this.owner.write(one.kind === 'write' ? put(key, one.text) : remove(key), 0)
    this.#history.push(read(this.owner))
  }

  /** Sends the latest writes, as `OwnFeed` does. */
  #gossip(): void {
    const { base: upTo, gcVersion } = this.owner
    const above = Math.max(this.owner.newestAt(this.#sent), gcVersion)
    const entries = [...this.owner.above(this.#sent)].map((entry) => wireEntry(entry, 0))
    this.#sent = upTo
    this.#messages.push({ slice: { above, upTo, gcVersion, whole: false, aboveGaps: [], entries } })
  }

  #collect(): void {
    this.owner.collect(Math.min(...this.replicas.map(({ base }) => base)))
  }

  #take(index: number, slice: Parameters<Replica['take']>[0]): void {
    const replica = this.replicas[index]
    const seen = this.#seen[index]
    if (replica === undefined || seen === undefined) return
    const { changes } = replica.take(slice, 0)
    for (const { kind, key, version } of changes) {
      const last = seen.get(key) ?? 0
      if (kind === 'set' ? version <= last : version < last) {
        throw new Error(`${key} went back from ${last} to ${kind} ${version}`)
      }
      seen.set(key, version)
    }
    if (replica.base < (this.#bases[index] ?? 0)) throw new Error('the base fell')
    if (replica.gcVersion > replica.base) throw new Error('the GC version is above the base')
    this.#bases[index] = replica.base
    this.#checkBase(replica)
  }

  /** Apart from entries above its base, a copy equals the owner's feed at this version. */
  #checkBase(replica: Replica): void {
    const above = new Set([...replica.above(replica.base)].map(({ key }) => key))
    const strip = (text: string) =>
      text
        .split(' ')
        .filter((one) => one !== '' && !above.has(one.slice(0, 2)))
        .join(' ')
    const wanted = strip(this.#history[replica.base] ?? '')
    const held = strip(read(replica))
    if (held !== wanted) throw new Error(`base ${replica.base} holds [${held}], not [${wanted}]`)
  }
}

test('all copies are equal after any delivery, and no deleted key returns', async () => {
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 80 }), (actions) => {
      const world = new World()
      for (const one of actions) world.do(one)
      world.survive()
      const [, first, ...others] = world.replicas
      for (const { base, gapChecksum } of others) {
        expect([base, gapChecksum]).toEqual([first?.base, first?.gapChecksum])
      }
      for (const other of others) expect(read(other)).toBe(first && read(first))
      world.settle()
      for (const replica of world.replicas) {
        expect([replica.base, read(replica)]).toEqual([world.owner.base, read(world.owner)])
        expect(replica.gapChecksum).toBe(0)
      }
    }),
    { numRuns: 500, seed: 41 },
  )
})
