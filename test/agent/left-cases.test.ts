// Members that leave while they are suspected: their cases must not stay open for ever.

import { expect, test } from 'vitest'
import { Cases } from '../../src/agent/http/cases.ts'
import type { Member, NodeEvent } from '../../src/host/api/event-api.ts'

const event = (kind: 'member-suspect' | 'member-leave' | 'member-forget', name: string) =>
  ({ kind, atMs: 0, member: { name } as Member }) as NodeEvent

test('a suspect that leaves has answered', () => {
  const cases = new Cases()
  cases.update(event('member-suspect', 'bob'))
  cases.update(event('member-leave', 'bob'))
  cases.update(event('member-leave', 'cat'))
  expect(cases.list()).toMatchObject([{ name: 'bob', state: 'answered' }])
})

test('ten thousand names that come and go leave 200 cases', () => {
  const cases = new Cases()
  for (let i = 0; i < 10_000; i++) {
    cases.update(event('member-suspect', `n${i}`))
    cases.update(event(i % 2 === 0 ? 'member-leave' : 'member-forget', `n${i}`))
  }
  expect(cases.list()).toHaveLength(200)
})
