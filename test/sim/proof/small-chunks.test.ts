// Random schedules of replicated state in which a fetch has parts of 150 bytes. With the real size, their
// few keys would always fit into one part.

import { expect, onTestFinished, test, vi } from 'vitest'

const LIMITS = '../../../src/core/wire/state-limits.ts'

test('replicas hold what was written when fetches have many parts', async () => {
  const limits = { ...(await vi.importActual(LIMITS)), CHUNK_BYTES_MAX: 150 }
  const load = vi.fn(() => limits)
  // Test files share modules, so this one loads its own copies and drops them afterwards.
  vi.resetModules().doMock(LIMITS, load)
  onTestFinished(() => void vi.resetModules().doUnmock(LIMITS))
  const { proveSchedule } = await import('../../../verify/sim/proof/proof.ts')
  expect(load).toHaveBeenCalled()
  for (let seed = 1; seed <= 100; seed++) {
    expect(proveSchedule(seed).flaw, `seed ${seed}`).toBeUndefined()
  }
})
