// The version in the reserved tag has one digit if the other tags leave no room for two.

import { expect, test } from 'vitest'
import { hearsayVersion, metaOfTags } from '../../src/core/contract/meta.ts'
import { aliveOf, peerAddress, Rig } from './rig.ts'

const metaWith = (valueBytes: number) => metaOfTags(new Map([['k', 'x'.repeat(valueBytes)]]))

test('a member announces version 17', () => {
  expect(hearsayVersion(metaWith(400) ?? new Uint8Array())).toBe(17)
})

test('tags that fill the last byte still fit, and announce version 9', () => {
  const meta = metaWith(500) ?? new Uint8Array()
  expect([meta.length, hearsayVersion(meta)]).toEqual([512, 9])
  expect(metaWith(501)).toBeUndefined()
})

test.each([
  ['short tags', metaWith(400), 17, true],
  ['full tags', metaWith(500), 9, true],
  ['another program', undefined, 0, false],
])('the view of a member shows the version for %s', (_, meta, version, hearsay) => {
  const rig = new Rig()
  rig.packet(peerAddress(2), aliveOf('b', peerAddress(2), meta && { meta }))
  expect(rig.core.memberView('b')).toMatchObject({ version, hearsay })
})
