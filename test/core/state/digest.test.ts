// Tests the digests that members compare for anti-entropy.

import { describe, expect, test } from 'vitest'
import {
  compare,
  fingerprintsOf,
  recordOf,
  sameFingerprint,
} from '../../../src/core/state/digest.ts'
import { sixteenthsOf, WHOLE_SPACE } from '../../../src/core/state/feed-hash.ts'
import type { Store } from '../../../src/core/state/store.ts'
import { delta, storeOf } from './feeds.ts'

describe('digests', () => {
  const names = Array.from({ length: 300 }, (_, i) => `member-${i}`)

  test('differ only in the ranges in which two stores differ', () => {
    const [one, other] = [storeOf(...names), storeOf(...[...names].reverse())]
    const differing = (salt: number) => {
      const [ours, theirs] = [one, other].map((store) =>
        fingerprintsOf({ store, scope: 'all', salt }, WHOLE_SPACE),
      )
      return [...Array(16).keys()].filter((at) => !sameFingerprint(ours?.[at], theirs?.[at]))
    }
    expect(differing(7)).toEqual([])
    const { feed } = changed(other, 'member-42')
    expect(differing(7)).toEqual([feed.hash.high >>> 28])
    expect(differing(8)).toEqual([feed.hash.high >>> 28])
  })

  function changed(store: Store, name: string) {
    const admission = store.admit(delta(name, 1, 2), 0)
    if (admission.kind !== 'taken') throw new Error(admission.kind)
    return admission.change
  }

  test('have ranges that contain each feed once', () => {
    const store = storeOf(...names)
    const parts = sixteenthsOf(WHOLE_SPACE)
    const inParts = parts.flatMap((range) => store.feedsIn(range))
    expect(inParts).toEqual(store.feeds)
    const deeper = parts.flatMap(sixteenthsOf).flatMap((range) => store.feedsIn(range))
    expect(deeper).toEqual(store.feeds)
  })

  test('show which side lacks something', () => {
    const store = storeOf('a')
    const { feed } = changed(store, 'a')
    const record = recordOf(feed, 0)
    const against = (differs: Partial<typeof record>) => compare(feed, { ...record, ...differs })
    expect(against({})).toEqual({ weLack: false, theyLack: false })
    expect(against({ base: 1 })).toEqual({ weLack: false, theyLack: true })
    expect(against({ base: 3 })).toEqual({ weLack: true, theyLack: false })
    expect(against({ generation: 2, base: 0 })).toEqual({ weLack: true, theyLack: false })
    expect(against({ generation: 0, base: 9 })).toEqual({ weLack: false, theyLack: true })
    expect(against({ gcVersion: 1 })).toEqual({ weLack: true, theyLack: false })
    expect(against({ gapChecksum: 5 })).toEqual({ weLack: true, theyLack: false })
  })
})
