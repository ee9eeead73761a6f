// The parts of the API pages as tables: subjects, entry points, and the objects with methods.

/** A page in docs/api. */
export interface Subject {
  readonly name: string
  readonly title: string
  readonly summary: string
  /** Matches the files in src whose exports the page shows. */
  readonly files?: RegExp
}

const NODE: Subject = {
  name: 'node',
  title: 'Node',
  summary: '`createNode` and its options; members, events and errors.',
}

export const SUBJECTS: readonly Subject[] = [
  NODE,
  {
    name: 'messages',
    title: 'Messages',
    summary: 'Pub/sub topics, channels and requests (RPC).',
    files: /messages-api/,
  },
  {
    name: 'jobs',
    title: 'Jobs and owners',
    summary: 'Jobs that run once, distributed locks, leader election and sharding.',
    files: /(once|ownership)-api/,
  },
  {
    name: 'presence',
    title: 'Presence',
    summary: 'Which users are online in which room.',
    files: /presence-api/,
  },
  {
    name: 'shared-values',
    title: 'Shared values',
    summary: 'The methods of maps, sets, counters, flags and the other kinds.',
    files: /shared-kinds-api|codecs/,
  },
  {
    name: 'state',
    title: 'State',
    summary:
      '`node.state`: open a shared value, write own keys, wait for writes, inspect replicas.',
    files: /state|shared-api/,
  },
  {
    name: 'operations',
    title: 'Operations',
    summary: 'Key rotation, the dashboard, health checks and metrics.',
    files: /keys-api|^agent\//,
  },
  {
    name: 'adapters',
    title: 'Adapters',
    summary: 'Schedulers, Socket.IO, rate limiters, GraphQL, MQTT, Next.js and OpenTelemetry.',
    files: /^adapters\//,
  },
  {
    name: 'testing',
    title: 'Testing',
    summary: 'Virtual clusters and a manual clock.',
    files: /^testing\//,
  },
  {
    name: 'internals',
    title: 'Internals',
    summary: 'The protocol core, its messages and the simulator.',
    files: /^(core|core\/wire|sim)\/public/,
  },
]

/** The first subject that matches a file; the page of the node takes the rest. */
export const subjectOf = (file: string): Subject =>
  SUBJECTS.find(({ files }) => files?.test(file)) ?? NODE

/** Each entry point of the package: its module, and what it is for. */
export const ENTRIES = {
  hearsay: ['index.ts', 'A node: `createNode`, and the types of all that it gives you.'],
  'hearsay/testing': ['testing/index.ts', 'Virtual clusters for the tests of your application.'],
  'hearsay/agent': [
    'agent/index.ts',
    '`serveAgent`: the dashboard and the `hearsay` commands for a node in your application.',
  ],
  'hearsay/health': [
    'agent/health.ts',
    'Liveness, readiness and metrics of a node, for the HTTP server of your application.',
  ],
  'hearsay/once': [
    'adapters/once.ts',
    'Scheduled jobs that run on one member: for node-cron, croner, cron and Nest.',
  ],
  'hearsay/socketio': [
    'adapters/socketio.ts',
    'Socket.IO over several servers. Needs `socket.io`.',
  ],
  'hearsay/limits': [
    'adapters/limits.ts',
    'Rate limits over all processes, for Express, Hono, Fastify and Nest.',
  ],
  'hearsay/limits/flexible': [
    'adapters/limits/flexible.ts',
    'The same for `rate-limiter-flexible`, which it needs.',
  ],
  'hearsay/graphql': [
    'adapters/graphql.ts',
    'Subscriptions of GraphQL over several servers. Needs `graphql-subscriptions`.',
  ],
  'hearsay/mqemitter': [
    'adapters/mqemitter.ts',
    'An emitter for Mercurius and Aedes over several servers. Needs `mqemitter`.',
  ],
  'hearsay/next': [
    'adapters/next.ts',
    'A cache handler for Next.js: `revalidateTag` for all servers.',
  ],
  'hearsay/otel': [
    'adapters/otel.ts',
    'Spans for OpenTelemetry, by the option `tracing`. Needs `@opentelemetry/api`.',
  ],
  'hearsay/postgres': [
    'adapters/postgres.ts',
    'Keeps the state of a cluster in PostgreSQL, by the option `state.store`. Needs `pg`.',
  ],
  'hearsay/state': [
    'state/index.ts',
    'Types and codecs of shared values, for code that does not run a node.',
  ],
  'hearsay/core': ['core/public.ts', 'The protocol as a state machine without clock and sockets.'],
  'hearsay/wire': ['core/wire/public.ts', 'Encoders and decoders for the wire protocol.'],
  'hearsay/sim': ['sim/public.ts', 'The simulator: the protocol under faults, in virtual time.'],
} as const satisfies Readonly<Record<string, readonly [string, string]>>

export type Entry = keyof typeof ENTRIES

/** An object with methods: its type, what it is called in the examples, and its heading. */
export const OBJECTS: readonly (readonly [
  entry: Entry,
  name: string,
  called: string,
  heading: string,
])[] = [
  ['hearsay', 'Node', 'node', 'Node'],
  ['hearsay', 'NodeOnce', 'node', 'Jobs that run once'],
  ['hearsay', 'NodeOwnership', 'node', 'Owners of keys'],
  ['hearsay', 'NodeMessages', 'node', 'Messages'],
  ['hearsay', 'Channel', 'channel', 'Channel'],
  ['hearsay', 'Topic', 'topic', 'Topic'],
  ['hearsay', 'NodePresence', 'node', 'Rooms'],
  ['hearsay', 'Presence', 'room', 'Room'],
  ['hearsay', 'Tracked', 'tracked', 'Tracked connection'],
  ['hearsay', 'NodeKeys', 'node.keys', 'Encryption keys'],
  ['hearsay', 'NodeState', 'node.state', 'State'],
  ['hearsay', 'SharedValues', 'node.state', 'Kinds of shared values'],
  ['hearsay', 'OwnKeys', 'node.state.own', 'Own keys'],
  ['hearsay', 'SharedMap', 'map', 'Map'],
  ['hearsay', 'SharedSet', 'set', 'Set'],
  ['hearsay', 'SharedCounter', 'counter', 'Counter'],
  ['hearsay', 'SharedFlag', 'flag', 'Flag'],
  ['hearsay', 'SharedExtreme', 'max and min', 'Max and min'],
  ['hearsay', 'SharedMulti', 'multi', 'Multi'],
  ['hearsay', 'SharedCustom', 'custom', 'Custom'],
  ['hearsay/testing', 'SimCluster', 'cluster', 'Virtual cluster'],
  ['hearsay/testing', 'ManualClock', 'clock', 'Manual clock'],
]
