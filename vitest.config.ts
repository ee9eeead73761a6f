// The test projects. `npm run test:all` runs `virtual`, `real` and `isolated`; the others have scripts.
// `npm test` and `npm run test:slow` divide the files of these three, by the modes `quick` and `slow`.

import { availableParallelism } from 'node:os'
import { fileURLToPath } from 'node:url'
import { defaultExclude, defineConfig } from 'vitest/config'
import type { ProjectConfig } from 'vitest/node'
import { IS_OLDEST } from './test/adapters/support/project.ts'
import { bindImports } from './test/bind-imports.ts'
import { LONG } from './test/long.ts'
import { leftOutIn } from './test/slow.ts'
import base from './tsconfig.base.json' with { type: 'json' }

const testsIn = (...folders: string[]) => folders.map((folder) => `test/${folder}/**/*.test.ts`)

/** Tests in virtual time, and of pure code. */
const VIRTUAL = testsIn(
  'core',
  'sim',
  'scenarios',
  'verify',
  'state',
  'testing',
  'host/{coordination,members/keys,messaging,network/links,state/presence}',
)
/** These tests replace modules or depend on the state of the process, so each gets its own. */
const ISOLATED = [
  'test/agent/{doctor-release,serve-agent,state-folder}.test.ts',
  'test/docs/{api-examples,examples,programs}.test.ts',
  'test/host/call-budget.test.ts',
  'test/host/copies/copies.test.ts',
  'test/host/reports/log/{logging,standard-error}.test.ts',
  'test/node/{async-context,disk-systems,system-errors}.test.ts',
]
/** The tests of adapters whose result depends on the versions of the packages. */
const BY_VERSION =
  '{limits,next-servers,originals,planned-time,postgres,postgres-guest,refused-schedules,schedulers,warnings}'
const BUILDS = 'test/interop/support/builds.ts'
const ONE_BY_ONE = { fileParallelism: false }

/** These projects start programs that use the built package. */
const onPackage: Record<string, ProjectConfig> = {
  adapters: {
    include: [`test/adapters/${IS_OLDEST ? BY_VERSION : '*'}.test.ts`],
    globalSetup: [BUILDS, 'test/adapters/support/install.ts'],
    fileParallelism: false,
  },
  deploy: ONE_BY_ONE,
  examples: ONE_BY_ONE,
  // These tests mostly wait, so more of them run at once than there are processors.
  interop: {
    globalSetup: BUILDS,
    maxWorkers: 5,
    sequence: { groupOrder: 1 },
  },
  web: ONE_BY_ONE,
}

/** Points the entry points at their sources, so that a test needs no build. */
const alias = Object.entries(base.compilerOptions.paths).map(([name, [source]]) => ({
  find: new RegExp(`^${name}$`),
  replacement: fileURLToPath(new URL(`${source}`, import.meta.url)),
}))

const onSource: Record<string, ProjectConfig> = {
  virtual: { alias, include: VIRTUAL, exclude: [...LONG], isolate: false },
  real: {
    alias,
    include: ['test/**/*.test.ts'],
    exclude: [...testsIn(...Object.keys(onPackage)), ...LONG, ...VIRTUAL, ...ISOLATED],
    isolate: false,
  },
  isolated: { alias, include: ISOLATED },
  // The longest of these tests takes over ten minutes alone, and in `.ci/run` other steps have a higher priority.
  long: { alias, include: [...LONG], isolate: false, testTimeout: 3_600_000 },
}

export default defineConfig(({ mode }) => ({
  plugins: [bindImports],
  test: {
    setupFiles: ['test/property-seed.ts', 'test/own-state.ts', 'test/check-invariants.ts'],
    // By default Vitest keeps one processor for itself, and hardly uses it.
    maxWorkers: availableParallelism(),
    // Simulations make many short-lived objects; a larger young generation collects them less often.
    execArgv: ['--max-semi-space-size=64'],
    // These limits only guard against hangs, so a slow machine must stay far below them.
    testTimeout: 300_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 30_000 } },
    teardownTimeout: 20_000,
    projects: Object.entries({ ...onSource, ...onPackage }).map(([name, options]) => ({
      extends: true,
      test: {
        name,
        include: testsIn(name),
        ...options,
        exclude: [...(options.exclude ?? defaultExclude), ...leftOutIn(mode)],
      },
    })),
  },
}))
