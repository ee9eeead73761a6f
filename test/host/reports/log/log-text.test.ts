// Tests the text of log lines: their parts, and that text from other members cannot forge a line.

import { expect, test } from 'vitest'
import { logText, thrownText } from '../../../../src/host/reports/log/log-text.ts'

const line = (fields: object, message = 'it happened') =>
  logText({ name: 'api-1', level: 'warn', fields, message })

test('a line has the node, the level, the message and the fields', () => {
  expect(line({ from: '10.0.0.5:7946', count: 3 })).toBe(
    'hearsay api-1: warn: it happened (from: 10.0.0.5:7946, count: 3)',
  )
  expect(line({})).toBe('hearsay api-1: warn: it happened')
  expect(logText({ name: undefined, level: 'error', fields: {}, message: 'x' })).toBe(
    'hearsay: error: x',
  )
})

test('an empty string is printed with quotes', () => {
  expect(line({ label: '' })).toBe('hearsay api-1: warn: it happened (label: "")')
})

test('a field that is part of the message is omitted', () => {
  const fields = { path: '/srv/hearsay.state', member: 'a' }
  expect(line(fields, '/srv/hearsay.state is a file')).toBe(
    'hearsay api-1: warn: /srv/hearsay.state is a file (member: a)',
  )
})

test('a line has the number of omitted repetitions', () => {
  expect(line({ from: 'x', heldBack: 12 })).toContain('(from: x, repeated 12 times before)')
  expect(line({ heldBack: undefined })).toBe('hearsay api-1: warn: it happened')
})

test('text from other members can neither end the line nor move the cursor', () => {
  const hostile = 'a\nhearsay api-1: error: forged\r\u001b[2J\u202e'
  const text = line({ label: hostile, list: [hostile] }, `said ${hostile}`)
  expect(text).not.toMatch(/[\p{Cc}\p{Cf}]/u)
  expect(text).toContain(String.raw`a\u{a}hearsay`)
})

test('a field can be long or impossible to convert to text', () => {
  const circle: { self?: object } = {}
  circle.self = circle
  expect(line({ circle, long: 'x'.repeat(5000) }).length).toBeLessThan(800)
  expect(line({ circle })).toContain('circle: an object')
})

test('the stack of an error and its causes follow the line', () => {
  const error = new Error('outer\nhearsay api-1: error: forged', { cause: new TypeError('inner') })
  const [first, ...below] = line({ err: error }).split('\n')
  expect(first).toBe('hearsay api-1: warn: it happened: Error: outer')
  expect(below).toContain('    caused by TypeError: inner')
  expect(below.filter((one) => !one.startsWith('    '))).toEqual([])
  expect(below.filter((one) => one.includes('log-text.test.ts')).length).toBeGreaterThan(1)
})

test('all errors of an AggregateError are printed', () => {
  const text = thrownText(new AggregateError([new Error('one'), new Error('two')], 'all failed'))
  expect(text).toContain('caused by Error: one')
  expect(text).toContain('caused by Error: two')
})

test('an error that is its own cause is printed only a few times', () => {
  const error = new Error('round')
  error.cause = error
  expect(thrownText(error).split('caused by').length).toBeLessThan(10)
})

test.each([
  ['plain text', 'plain text'],
  [undefined, 'undefined'],
  [null, 'null'],
  [{ message: 'from elsewhere' }, 'from elsewhere'],
  [{ code: 7 }, '{"code":7}'],
  [Object.create(null, { stack: { get: () => expect.fail('a getter that throws') } }), '{}'],
])('the thrown value %j is printed as %j', (thrown, expected) => {
  expect(thrownText(thrown)).toContain(`${expected} (without a stack trace`)
})
