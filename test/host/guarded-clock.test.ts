// The timers of a node report their errors instead of throwing them into the process.

import { expect, test } from 'vitest'
import { realClock } from '../../src/host/base/clock.ts'
import { guardedClock } from '../../src/host/guarded-clock.ts'

const error = new Error('internal')
function fail(): never {
  throw error
}

test('the error of an alarm is reported', async () => {
  expect(await new Promise((report) => guardedClock(realClock(), report).alarm(fail).set(0))).toBe(
    error,
  )
})

test('the error of a deferred call is reported', async () => {
  expect(await new Promise((report) => guardedClock(realClock(), report).soon(fail))).toBe(error)
})
