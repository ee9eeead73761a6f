// A part of `npm run verify prove`: tests replicated state with random schedules. To repeat a seed
// that fails, run `npm run verify prove -- --seed S`.

import { expect, test } from 'vitest'
import { proveSchedule } from '../../verify/sim/proof/proof.ts'

const SLICES = 6
const SLICE = 50

for (let slice = 0; slice < SLICES; slice++) {
  const from = 1 + slice * SLICE
  test(`replicas hold what was written in schedules ${from} to ${from + SLICE - 1}`, () => {
    for (let seed = from; seed < from + SLICE; seed++) {
      expect(proveSchedule(seed).flaw, `seed ${seed}`).toBeUndefined()
    }
  })
}

test('one seed gives one run', () => {
  expect(proveSchedule(17)).toEqual(proveSchedule(17))
})
