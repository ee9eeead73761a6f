// How the browser tests run: one file at a time, so that pages are not slowed down by each other.
import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    setupFiles: 'test/property-seed.ts',
    include: ['test/web/**/*.test.ts'],
    pool: 'forks',
    fileParallelism: false,
    testTimeout: 60_000,
    hookTimeout: 60_000,
  },
})
