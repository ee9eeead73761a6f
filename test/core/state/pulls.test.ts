// Tests the pulls of this node: how many run at a time, and how an incomplete delta continues.

import { describe, expect, test } from 'vitest'
import { ipv4 } from '../../../src/core/index.ts'
import { Inventory } from '../../../src/core/state/inventory.ts'
import { type Pull, Pulls } from '../../../src/core/state/pulls.ts'
import type { Delta, StateEntry } from '../../../src/core/wire/state-parts.ts'

const pull = { mask: 1, spreads: false, chunksLeft: 9 }

function entry(key: string, version: number, sizeBytes = 1): StateEntry {
  return { key, version, kind: 'set', value: new Uint8Array(sizeBytes), ttlMs: undefined }
}

function part(entries: readonly StateEntry[], changes: Partial<Delta> = {}): Delta {
  const range = { above: 0, upTo: 9, gcVersion: 0, whole: true, aboveGaps: [] }
  return { name: 'owner', generation: 1, channel: 0, ...range, entries, ...changes }
}

function begin(pulls: Pulls, name: string, first: Delta): void {
  pulls.assemble(name, { deltas: [first], goesOn: false, isCut: true }, 0)
}

function complete(pulls: Pulls, last: Delta): Delta | undefined {
  return pulls.assemble('b', { deltas: [last], goesOn: true, isCut: false }, 1)?.[0]
}

describe('pulls', () => {
  test('run two at a time, each from another member', () => {
    const pulls = new Pulls()
    expect(['b', 'b', 'c', 'd'].map((name) => pulls.begin(name, pull, 0))).toEqual([
      true,
      false,
      true,
      false,
    ])
    expect(pulls.end('b')).toEqual(pull)
    expect(pulls.begin('d', pull, 0)).toBe(true)
    expect(pulls.end('unknown')).toBeUndefined()
  })

  test.each([
    [[], 500],
    [[8000], 500],
    [[8000, 1000], 2000],
  ])('after answers in %j ms, free their place if %i ms bring no answer', (answersMs, freeMs) => {
    const pulls = new Pulls()
    const question = () => ({ address: ipv4(10, 0, 0, 1, 7946), atMs: 0 })
    for (const ms of answersMs) pulls.ask('a', question())(ms, true)
    for (const name of ['b', 'c']) pulls.begin(name, pull, 0)
    pulls.ask('b', question())
    expect([freeMs - 1, freeMs].map((nowMs) => pulls.begin('d', pull, nowMs))).toEqual([
      false,
      true,
    ])
    expect(pulls.begin('e', pull, freeMs)).toBe(false)
  })

  test('continue after an interruption only for a while after their last part', () => {
    const pulls = new Pulls()
    pulls.begin('b', pull, 0)
    pulls.begin('c', { ...pull, chunkMs: 100 }, 0)
    expect([pulls.pause('b', 0), pulls.pause('c', 30_099)]).toEqual([false, true])
    expect(pulls.takePaused()).toEqual(['c'])
    expect(pulls.pause('c', 30_100)).toBe(false)
    expect([pulls.of('b'), pulls.of('c')]).toEqual([undefined, undefined])
  })
})

describe('two pulls of the same sixteenths', () => {
  const ahead = { mask: 0b11, chunksLeft: 5, chunkMs: 1000, isOptional: true }
  const behind = { mask: 0b01, chunksLeft: 8, chunkMs: 1000, isOptional: true }

  /** Whether the pull that is ahead gives way, and whether the second one does. */
  function givingWay(second: Pull, nowMs = 1000): readonly boolean[] {
    const pulls = new Pulls()
    pulls.begin('b', ahead, 0)
    pulls.begin('c', second, 0)
    return [ahead, second].map((one) => pulls.isDuplicate(one, nowMs))
  }

  test('leave the work to the one with more chunks', () => {
    expect(givingWay(behind)).toEqual([false, true])
    expect(givingWay({ ...behind, mask: ahead.mask })).toEqual([false, true])
  })

  test('both run once that one has had no chunk for half a second', () => {
    expect(givingWay(behind, 1499)).toEqual([false, true])
    expect(givingWay(behind, 1500)).toEqual([false, false])
  })

  test('keep their incomplete deltas until the one that is ahead has finished', () => {
    const pulls = new Pulls()
    pulls.begin('c', behind, 0)
    begin(pulls, 'c', part([entry('x', 1)]))
    pulls.noteFinished({ ...ahead, chunksLeft: 9 })
    expect(pulls.resume('c', 0)).toMatchObject({ after: 1 })
    pulls.noteFinished(ahead)
    expect(pulls.resume('c', 0)).toBeUndefined()
  })

  test('both get a first chunk', () => {
    expect(givingWay({ mask: 0b01, chunksLeft: 9, isOptional: true })).toEqual([false, false])
  })

  test.each([
    ['asks for a further sixteenth', { mask: 0b101 }],
    ['has a caller that waits for it', { isOptional: false }],
    ['is the only full sync', { inventory: new Inventory() }],
  ])('both run if the second %s', (_, changes) => {
    expect(givingWay({ ...behind, ...changes })).toEqual([false, false])
  })
})

describe('a delta in parts', () => {
  test('continues after an interruption, and is complete with its last part', () => {
    const pulls = new Pulls()
    expect(pulls.resume('b', 0)).toBeUndefined()
    begin(pulls, 'b', part([entry('x', 1), entry('y', 2)]))
    expect(pulls.resume('b', 299_999)).toMatchObject({ generation: 1, above: 0, after: 2 })
    pulls.assemble('b', { deltas: [part([entry('z', 5)])], goesOn: true, isCut: true }, 1)
    const whole = complete(pulls, part([entry('x', 8)], { upTo: 12 }))
    // Only the latest version of a key counts.
    expect(whole?.entries.map(({ key, version }) => `${key}${version}`)).toEqual(['y2', 'z5', 'x8'])
    // The first part says how far the delta goes, since later writes may be incomplete.
    expect(whole?.upTo).toBe(9)
    expect(pulls.resume('b', 1)).toBeUndefined()
  })

  test('is void after five minutes, or if the feed does not match any more', () => {
    const pulls = new Pulls()
    begin(pulls, 'b', part([entry('x', 1)]))
    expect(pulls.resume('b', 300_001)).toBeUndefined()
    for (const changes of [{ generation: 2 }, { name: 'other' }, { above: 1 }, { upTo: 8 }]) {
      begin(pulls, 'b', part([entry('x', 1)]))
      expect(complete(pulls, part([entry('y', 2)], changes))).toBeUndefined()
    }
  })

  test('takes the highest GC version of its parts, but none above its own range', () => {
    const gcVersionAfter = (first: number, last: number) => {
      const pulls = new Pulls()
      begin(pulls, 'b', part([entry('x', 1)], { gcVersion: first }))
      return complete(pulls, part([entry('y', 2)], { upTo: 20, gcVersion: last }))?.gcVersion
    }
    expect([gcVersionAfter(2, 5), gcVersionAfter(5, 2), gcVersionAfter(2, 15)]).toEqual([5, 5, 9])
  })

  test('is complete when the cut part of another delta follows it', () => {
    const pulls = new Pulls()
    begin(pulls, 'b', part([entry('x', 1)]))
    const deltas = [part([entry('y', 2)]), part([entry('o', 1)], { name: 'other' })]
    const whole = part([entry('x', 1), entry('y', 2)])
    expect(pulls.assemble('b', { deltas, goesOn: true, isCut: true }, 0)).toEqual([whole])
    expect(pulls.resume('b', 0)).toMatchObject({ after: 1 })
  })

  test('does not begin in the middle', () => {
    const pulls = new Pulls()
    const middle = { deltas: [part([entry('y', 2)])], goesOn: true, isCut: true }
    expect(pulls.assemble('b', middle, 0)).toBeUndefined()
    expect(pulls.resume('b', 0)).toBeUndefined()
  })

  test('of an earlier pull is not continued by a full sync', () => {
    const pulls = new Pulls()
    begin(pulls, 'b', part([entry('x', 5)], { above: 4, whole: false }))
    pulls.begin('b', { ...pull, inventory: new Inventory() }, 0)
    expect(pulls.resume('b', 0)).toBeUndefined()
  })

  test('is kept up to 25 MiB, and for two members', () => {
    const pulls = new Pulls()
    // Keys of one letter and values of 65 535 bytes: 400 of them are 25 MiB.
    const large = Array.from({ length: 400 }, (_, i) =>
      entry(String.fromCharCode(200 + i), i + 1, 65_535),
    )
    const isKept = (entries: readonly StateEntry[]) => {
      begin(pulls, 'b', part(entries))
      return pulls.resume('b', 0) !== undefined
    }
    expect(isKept(large)).toBe(true)
    expect(isKept([...large, entry('x', 900, 0)])).toBe(false)
    expect(isKept([...large, ...large.map((one, i) => ({ ...one, key: `f${i}` }))])).toBe(false)
    for (const name of ['c', 'd', 'e']) {
      begin(pulls, name, part([entry('x', 1)]))
    }
    expect(['c', 'd', 'e'].map((name) => pulls.resume(name, 0) !== undefined)).toEqual([
      false,
      true,
      true,
    ])
  })
})
