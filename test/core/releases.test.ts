// The release of a member follows from its tag, and is the same inside and outside the core.

import { expect, test } from 'vitest'
import { OTHER_PROGRAM, releaseAt } from '../../src/core/base/releases.ts'
import { ipv4 } from '../../src/core/index.ts'
import { viewOf } from '../../src/core/kernel/port/views.ts'
import { Member } from '../../src/core/kernel/swim/member.ts'
import { hearsayMeta } from './hearsay-meta.ts'

test.each([
  [0, []],
  [1, ['hearsay']],
  [7, ['hearsay', 'linkable']],
  [8, ['hearsay', 'linkable', 'speaksV8']],
  [9, ['hearsay', 'linkable', 'speaksV8', 'speaksV9']],
])('the view of a member of version %i states its release by %j', (version, fields) => {
  const member = new Member('a', ipv4(127, 0, 0, 1, 7946), 0)
  member.release = releaseAt(version)
  if (version > 0) member.meta = hearsayMeta(String(version))
  const view = viewOf(member)
  const stated = Object.entries(view).flatMap(([name, value]) => (value === true ? name : []))
  expect(stated.sort()).toEqual(fields)
})

test('a future release has every capability, and an unknown member has none', () => {
  expect(Object.values(releaseAt(1000))).not.toContain(false)
  expect(Object.values(OTHER_PROGRAM)).not.toContain(true)
})
