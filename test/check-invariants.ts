// Runs before every test file, and fails each test during which an invariant breaks.

import { afterEach } from 'vitest'
import { takeBrokenInvariants } from './broken-invariants.ts'

afterEach(() => {
  const [first] = takeBrokenInvariants()
  if (first !== undefined) throw first
})
