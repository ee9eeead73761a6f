// How the tests of adapters run: with the real packages, which `test/adapters/package.json` lists, and
// the built hearsay, in processes of their own.
import { defineConfig } from 'vitest/config'
import { IS_OLDEST } from './test/adapters/support/project.ts'

/** The tests whose result depends on the versions of the packages. */
const BY_VERSION = '{limits,next-servers,originals,planned-time,schedulers}'

export default defineConfig({
  test: {
    setupFiles: 'test/property-seed.ts',
    include: [`test/adapters/${IS_OLDEST ? BY_VERSION : '*'}.test.ts`],
    globalSetup: 'test/adapters/support/install.ts',
    fileParallelism: false,
    testTimeout: 120_000,
  },
})
