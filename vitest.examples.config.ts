// How the tests of examples and deployment run: one after the other, each with real processes. They
// use the built package, as its users do.
import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    setupFiles: 'test/property-seed.ts',
    include: ['test/examples/**/*.test.ts', 'test/deploy/**/*.test.ts'],
    fileParallelism: false,
    testTimeout: 180_000,
    hookTimeout: 600_000,
  },
})
