// The texts that say why the council cannot decide.

import { expect, test } from 'vitest'
import { obstacleText } from '../../../../src/host/coordination/council/obstacle-text.ts'
import { absenceOf } from '../../../../src/host/coordination/council/roll-call-rule.ts'

const member = { name: 'web-1', address: '127.0.0.2:7946' }
const listed = (address: string) => ({ name: address, address })
const textOf = (...absent: (typeof member)[]) => obstacleText(absenceOf(absent, true))

test('the further ports of a loopback seed are not named as silent members', () => {
  const text = textOf(member, listed('127.0.0.2:7947'), listed('[::1]:7948'))
  expect(text).toMatch(/^web-1 \(at 127\.0\.0\.2:7946\) fell silent.*hearsay remove web-1$/)
})

test('if only such ports are silent, the text names them as seeds', () => {
  expect(textOf(listed('127.0.0.2:7947'))).toMatch(/^the seeds list 127\.0\.0\.2:7947, which/)
})

test('a listed instance on another machine is named, and can be removed', () => {
  expect(textOf(member, listed('10.0.0.7:7946'))).toMatch(/remove web-1 10\.0\.0\.7:7946$/)
})
