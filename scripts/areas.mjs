// Divides the files of `npm run test:all` into the areas of `npm run test:area NAME`. Each area lists beginnings
// of paths below `test/`, and the longest one that matches decides. Split an area that takes over a minute.

export const areas = {
  wire: ['core/wire/', 'core/compression-', 'verify/fuzz'],
  kernel: ['core/', 'host/members/'],
  membership: ['scenarios/'],
  'large-clusters': [
    'scenarios/hundred',
    'scenarios/mass-',
    'scenarios/most-hosts-',
    'host/coordination/large-',
  ],
  events: [
    'core/events/',
    'scenarios/event-',
    'host/messaging/events/',
    'host/messaging/large-events/',
  ],
  replication: ['core/disk', 'core/state/', 'scenarios/state/'],
  state: ['state/', 'host/state/'],
  messages: ['host/messaging/messages/', 'host/network/links/'],
  topics: ['host/messaging/topics/'],
  tunnels: ['host/network/tunnels/'],
  jobs: ['host/coordination/'],
  locks: [
    'host/coordination/lock',
    'host/coordination/leases',
    'host/coordination/joins',
    'host/coordination/singleton',
  ],
  host: ['host/', 'testing/'],
  node: ['node/'],
  agent: ['agent/'],
  lab: ['sim/lab/', 'agent/pictures', 'agent/plan', 'agent/sim', 'agent/spread-runs'],
  sim: ['sim/', 'verify/', 'bench/'],
  docs: ['docs/'],
  repository: ['areas.', 'ci.', 'package.', 'tidy'],
}

/** The area of a test file, by its path from the root of the repository. */
export function areaOf(path) {
  const matches = Object.entries(areas)
    .flatMap(([area, prefixes]) => prefixes.map((prefix) => ({ area, prefix })))
    .filter(({ prefix }) => path.startsWith(`test/${prefix}`))
  return matches.sort((a, b) => b.prefix.length - a.prefix.length)[0]?.area
}
