// How the interop tests run: side by side, since they mostly wait, each file in its own process.
import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    setupFiles: 'test/property-seed.ts',
    include: ['test/interop/**/*.test.ts'],
    pool: 'forks',
    maxWorkers: 5,
    minWorkers: 5,
    testTimeout: 60_000,
    hookTimeout: 60_000,
    teardownTimeout: 20_000,
  },
})
