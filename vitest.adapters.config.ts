// How the tests of adapters run: with the real packages, which `test/adapters/package.json` lists, and
// the built hearsay, in processes of their own.
import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    setupFiles: 'test/property-seed.ts',
    include: ['test/adapters/*.test.ts'],
    globalSetup: 'test/adapters/support/install.ts',
    fileParallelism: false,
    testTimeout: 60_000,
  },
})
