// Runs before every test file, and gives a seed to each property test that has none of its own. So every
// run checks the same cases; `PROPERTY_SEED=7 npm test` checks others.

import * as fc from 'fast-check'

const { PROPERTY_SEED = '20260701' } = process.env
if (!/^-?\d+$/.test(PROPERTY_SEED)) {
  throw new Error(`PROPERTY_SEED: a whole number expected, got "${PROPERTY_SEED}"`)
}
fc.configureGlobal({ seed: Number(PROPERTY_SEED) })
