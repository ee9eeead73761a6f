// The programs of `npm run bench NAME` and `npm run verify NAME`. `file` is a path in the folder
// of that command, and the name by default. `node` holds options for Node.js.

const GC = ['--expose-gc']
/** Simulations make many short-lived objects. A larger young generation collects them less often. */
const SIMULATION = ['--max-semi-space-size=64']

export const programs = {
  bench: {
    cluster: { does: 'real nodes: start, idle cost, events and failures', node: GC },
    compare: { does: 'the same measurements beside memberlist; needs Go' },
    council: {
      does: 'one job among 1000 members, and 300,000 job keys through a deployment',
      node: ['--max-old-space-size=8192', ...SIMULATION],
    },
    glomers: { does: 'broadcasts and a counter as the Gossip Glomers challenges set them' },
    growth: { does: 'costs at ten times the usual members, seeds, events and requests', node: GC },
    limits: { does: 'a rate-limit hit among many clients and members' },
    median: { does: 'the medians of several runs of a command that prints JSON lines' },
    messages: { does: 'messages, writes and locks beside Redis and NATS; needs their servers' },
    micro: { does: 'the cost of one packet', node: GC },
    presence: { does: 'a join among 5,000 and 50,000 present users', node: GC },
    price: {
      does: 'awaited calls and the start beside Redis and an earlier release; needs its server',
    },
    rounds: { does: 'the rounds engine, from a thousand to ten million nodes', node: GC },
    scale: {
      does: 'a thousand members in virtual time: join, a quiet minute, a crash',
      node: [...GC, ...SIMULATION],
    },
    service: { does: 'a web service at 200 requests a second beside Redis; needs its server' },
    spread: {
      does: 'bytes, connections and latency of each call at 10, 100 and 1000 members',
      node: ['--max-old-space-size=8192'],
    },
    state: { does: 'the speed and cost of replicated state', node: GC },
    survey: { does: 'every call, route and command on a small and a large input; needs Redis' },
    memory: { does: 'the heap that each table takes at its limit' },
    tracing: {
      does: 'the processor time of a traced call beside spans by hand; needs a registry',
      node: ['--no-allocation-site-pretenuring'],
    },
    typed: { does: 'the processor time of typed messages beside JSON.parse by hand' },
    web: { does: 'the pages in a browser; needs Chromium', file: 'web.mjs', needsPages: true },
    zones: { does: 'the bytes that cross zones for each call, in virtual time', node: SIMULATION },
  },
  verify: {
    'api-storm': {
      does: 'whole nodes under random faults, checked against docs/guarantees.md',
      node: SIMULATION,
    },
    crash: { does: 'real agents with state on disk, killed during writes', file: 'faults/crash' },
    effects: { does: 'a hash of all effects for each seed, to compare around a refactoring' },
    estimates: {
      does: 'the estimates for requests, against taking turns and refusing nothing',
      node: SIMULATION,
    },
    faults: { does: 'real agents under faults in namespaces; needs root', file: 'faults/main' },
    fuzz: {
      does: 'damaged bytes against every decoder, and against whole nodes',
      node: ['--no-warnings'],
    },
    'gossip-load': {
      does: 'the packets of each member while many join or are lost',
      node: SIMULATION,
    },
    'long-life': {
      does: 'weeks of deployments; no table, heap, file or traffic may grow',
      file: 'long-life/main',
    },
    mutants: {
      does: 'adds one defect at a time, and expects the other checks to find it',
      node: SIMULATION,
    },
    oracles: { does: 'the rounds engine against independently computed values' },
    pairs: {
      does: 'each fault during each join, leave and restart: one holder for a key, and progress',
      node: SIMULATION,
    },
    platforms: { does: 'the networks of docs/platforms.md, in namespaces; needs root' },
    prove: {
      does: 'replicated state in random message orders, against a simple model',
      node: SIMULATION,
    },
    recovery: {
      does: 'whole nodes under a CPU quota: an overload must end when its cause ends',
      node: SIMULATION,
    },
    releases: {
      does: 'the same applications and faults on the last release and on this one',
      node: SIMULATION,
    },
    soak: {
      does: 'three real processes for two hours, with deployments and kills',
      needsPages: true,
    },
    storm: { does: 'the core under random faults, with every invariant checked', node: SIMULATION },
    votes: {
      does: 'all orders of terms, roll calls and votes in a small council, and planted faults',
      node: SIMULATION,
    },
  },
}
