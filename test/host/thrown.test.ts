// Errors of another realm, as Jest gives them, are read like all others.

import { runInNewContext } from 'node:vm'
import { expect, test, vi } from 'vitest'
import { HearsayError } from '../../src/core/contract/errors.ts'
import { codeOf, isError, messageOf } from '../../src/host/base/thrown.ts'

test('an error of another realm keeps its code and message', () => {
  const error = runInNewContext("Object.assign(new Error('in use'), { code: 'EADDRINUSE' })")
  expect(error).not.toBeInstanceOf(Error)
  expect([isError(error), codeOf(error), messageOf(error)]).toEqual([true, 'EADDRINUSE', 'in use'])
})

test.each([undefined, null, 'text', { code: 'X' }])('%j is no error, and has no code', (value) => {
  expect([isError(value), codeOf(value), messageOf(value)]).toEqual([false, '', String(value)])
})

test('an error of a second copy of hearsay is a HearsayError, but no instance of a subclass', async () => {
  vi.resetModules()
  const copy = await import('../../src/core/contract/errors.ts')
  class Special extends HearsayError {}
  const values = [
    new copy.HearsayError('HEARSAY_LEFT', ''),
    new Special('HEARSAY_LEFT', ''),
    new Error(''),
    null,
  ]
  expect(copy.HearsayError).not.toBe(HearsayError)
  expect(values.map((one) => one instanceof HearsayError)).toEqual([true, true, false, false])
  expect(values.map((one) => one instanceof Special)).toEqual([false, true, false, false])
})
