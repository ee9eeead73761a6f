// The layers as a table: what each folder may import from us, from npm and from Node. The longest
// folder that holds a file decides. docs/internals/architecture.md shows the same table.

export interface Layer {
  readonly folder: string
  /** Folders and files of ours it may import, beside its own folder. */
  readonly may: readonly string[]
  /** The same, but only for types, which leave no trace in the compiled file. */
  readonly mayTypes?: readonly string[]
  readonly npm: readonly string[]
  /** May it import Node's own modules? */
  readonly node: boolean
}

const CORE_ENTRIES = ['src/core/index.ts', 'src/core/wire/index.ts']
/** The small helpers are imported by their paths. */
const CORE_WITH_BASE = [...CORE_ENTRIES, 'src/core/base']
const PART = {
  may: ['src/core/base', 'src/core/wire/limits.ts', 'src/core/wire/state-limits.ts'],
  mayTypes: ['src/core/wire', 'src/core/contract/io.ts', 'src/core/contract/config.ts'],
  npm: [],
  node: false,
}

/** The kernel or a service. All may use the contract and the kernel's tables. */
function inCore(folder: string, ...others: string[]): Layer {
  const may = ['base', 'wire', 'contract', 'kernel/tables', ...others].map(
    (one) => `src/core/${one}`,
  )
  return {
    folder: `src/core/${folder}`,
    may,
    mayTypes: ['src/core/kernel/swim'],
    npm: [],
    node: false,
  }
}

/** Packages that adapters are compiled against. */
const TYPED = [
  '@fastify/rate-limit',
  '@nestjs/schedule',
  '@nestjs/throttler',
  'aedes',
  'cron',
  'croner',
  'express-rate-limit',
  'fastify',
  'graphql-subscriptions',
  'hearsay',
  'hono-rate-limiter',
  'mercurius',
  'node-cron',
  'rate-limiter-flexible',
  'socket.io',
]

export const layers: readonly Layer[] = [
  { folder: 'src/core/base', may: [], npm: [], node: false },
  { folder: 'src/core/wire', may: ['src/core/base'], npm: [], node: false },
  // The kernel loads the contract, which must therefore load no service.
  {
    folder: 'src/core/contract',
    may: ['src/core/base', 'src/core/wire'],
    mayTypes: ['src/core/state', 'src/core/disk'],
    npm: [],
    node: false,
  },
  { folder: 'src/core/kernel/swim', ...PART },
  { folder: 'src/core/events/log', ...PART },
  { folder: 'src/core/state', ...PART },
  inCore('kernel', 'kernel'),
  inCore('majority', 'kernel/port'),
  inCore('events', 'kernel/port', 'events'),
  inCore('serf', 'kernel/port', 'events'),
  inCore('replication', 'kernel/port', 'state', 'disk', 'majority'),
  { folder: 'src/core', may: ['src/core'], npm: [], node: false },
  { folder: 'src/sim/network', may: CORE_ENTRIES, npm: [], node: false },
  { folder: 'src/sim', may: [...CORE_WITH_BASE, 'src/sim'], npm: [], node: false },
  {
    folder: 'src/host',
    may: [...CORE_WITH_BASE, 'src/core/contract/errors.ts'],
    npm: ['@noble/hashes', 'ipaddr.js', 'damerau-levenshtein'],
    node: false,
  },
  {
    folder: 'src/testing',
    may: [...CORE_ENTRIES, 'src/host', 'src/sim/network/index.ts'],
    npm: [],
    node: false,
  },
  { folder: 'src/state', may: [...CORE_ENTRIES, 'src/host'], npm: [], node: false },
  { folder: 'src/node', may: [...CORE_WITH_BASE, 'src/host'], npm: ['ipaddr.js'], node: true },
  {
    folder: 'src/agent',
    may: [
      ...CORE_WITH_BASE,
      // The tables of options, statistics and limits, which the command line reads without the core.
      'src/core/contract/config.ts',
      'src/core/contract/state-figures.ts',
      'src/core/wire/state-limits.ts',
      'src/host',
      'src/node',
      'src/index.ts',
      'src/sim/index.ts',
      'src/testing',
    ],
    npm: [
      'commander',
      'hono',
      '@hono/node-server',
      'pino',
      'valibot',
      '@exodus/bytes',
      'fast-string-width',
      'jsonc-parser',
    ],
    node: true,
  },
  // Each entry point imports at most the class of the foreign package that it extends.
  {
    folder: 'src/adapters',
    may: [...CORE_WITH_BASE, 'src/host'],
    npm: [
      '@opentelemetry/api',
      'graphql-subscriptions',
      'mqemitter',
      'next',
      'rate-limiter-flexible',
      'socket.io-adapter',
    ],
    node: true,
  },
  // Runs in browsers: what it imports is bundled into the pages.
  {
    folder: 'src/web',
    may: [
      'src/sim/lab',
      'src/core/wire/state-limits.ts',
      'src/agent/activity/schedule-text.ts',
      'src/agent/activity/summary.ts',
      'src/agent/internal-maps.ts',
      'src/agent/size-text.ts',
      'src/agent/terminal/pasted.ts',
      'src/host/base/slow-texts.ts',
    ],
    mayTypes: [
      'src/agent/http/activity-shapes.ts',
      'src/agent/http/shapes.ts',
      'src/agent/http/shared-shapes.ts',
      'src/agent/http/state-shapes.ts',
      'src/web/core',
    ],
    npm: ['preact', '@preact/signals'],
    node: false,
  },
  // The production core in a browser, and its cases in the host's words.
  {
    folder: 'src/web/core',
    may: ['src/sim/lab', 'src/host/members/snapshots.ts', 'src/host/members/why.ts'],
    mayTypes: ['src/core/index.ts', 'src/web/case/evidence.ts'],
    npm: [],
    node: false,
  },
  { folder: 'src', may: [...CORE_ENTRIES, 'src/host', 'src/node'], npm: [], node: false },
  {
    folder: 'bench',
    // Benchmarks are compiled, and use the built package: by its own name, or by `#internal/core` and its like.
    may: [],
    npm: [
      '#internal',
      '@opentelemetry/api',
      'hearsay',
      'ioredis',
      'rate-limiter-flexible',
      'valibot',
      'zod',
    ],
    node: true,
  },
  {
    folder: 'verify',
    may: ['bench/support', 'verify/faults/support'],
    npm: ['#internal', 'hearsay', 'rolldown', 'valibot', 'vitest', 'zod'],
    node: true,
  },
  // Bundled with the sources, to reach the decoders that the package does not export.
  { folder: 'verify/fuzz', may: ['src', 'bench/support'], npm: ['hearsay'], node: true },
  { folder: 'verify/votes', may: ['src', 'bench/support'], npm: [], node: true },
  // Drives the built package from outside, as its users do.
  { folder: 'verify/faults', may: [], npm: ['hearsay'], node: true },
  {
    folder: 'test',
    may: ['src', 'bench', 'verify', 'scripts'],
    npm: [
      '@opentelemetry/api',
      'vite',
      'vitest',
      'fast-check',
      'zod',
      'playwright-core',
      'rolldown',
      'typescript',
      '@msgpack/msgpack',
      'ipaddr.js',
      'commander',
      'hono',
      '@hono/node-server',
      'pino',
      'valibot',
    ],
    node: true,
  },
  // Programs that are only compiled, against the packages that adapters are for.
  { folder: 'test/adapters/types', may: [], npm: TYPED, node: false },
]

/** The folders of `src/host`, the lowest first. The files beside them build a node from all of these. */
export const HOST_FOLDERS: readonly string[] = [
  'api',
  'base',
  'reports',
  'network',
  'members',
  'messaging',
  'state',
  'coordination',
]

/** The layer of a file, by its path from the root of the repository. */
export function layerOf(path: string): Layer | undefined {
  const holding = layers.filter((layer) => path.startsWith(`${layer.folder}/`))
  return holding.sort((a, b) => b.folder.length - a.folder.length)[0]
}

/** True if `path` is one of `places` or lies in one of them. */
export function liesIn(path: string, places: readonly string[]): boolean {
  return places.some((place) => path === place || path.startsWith(`${place}/`))
}
