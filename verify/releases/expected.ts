// The differences from the last release that this one intends: what one holder in each partition costs, and a start
// with the shared values. They excuse waits and failed calls, but never another result.

import type { Figures } from './figures.ts'
import type { Scenario } from './scenario.ts'

interface Difference {
  readonly cause: string
  readonly applies: (scenario: Scenario) => boolean
  /** Matches the names of the figures that may grow. */
  readonly figures: RegExp
}

const OF_ALL_KEYS =
  /^(?!.*(another result|runs twice)).*\b(lock|claim|job|singleton|request by key)\b/
const OF_HELD_KEYS =
  /^((no singleton|shared lock|job|request by key), longest ms|request by key fails with HEARSAY_TIMEOUT)$/

/** With `tcpOnly`, a kill looks like silence too. */
const replacesInSilence = ({ event, network }: Scenario) =>
  event === 'deployment that removes machines' ||
  (event === 'deployment without leave' && network === 'tcp only')

const silencesOne = ({ event }: Scenario) => event === 'lost machine' || event === 'long pause'

const DIFFERENCES: readonly Difference[] = [
  {
    cause: 'calls wait while half of the seats are silent',
    applies: (one) => replacesInSilence(one) || (silencesOne(one) && one.servers === 2),
    figures: OF_ALL_KEYS,
  },
  {
    cause: 'a silent holder keeps its key until its lease ends',
    applies: silencesOne,
    figures: OF_HELD_KEYS,
  },
  {
    // Each call has a new key, so nearly all are the first of their group.
    cause: 'the first keyed request of a group waits for a vote',
    applies: ({ network }) => network === 'zones',
    figures: /^request by key, (median|longest) ms$/,
  },
  {
    cause: 'a start waits for the shared values',
    applies: ({ event }) => /deployment|scale-up|restart/.test(event),
    figures: /^start, median ms$/,
  },
]

export function expectedIn(scenario: Scenario): readonly Difference[] {
  return DIFFERENCES.filter(({ applies }) => applies(scenario))
}

/** Drops the figures that may grow in this scenario. */
export function dropExpected(scenario: Scenario, figures: Figures): Figures {
  for (const expected of expectedIn(scenario))
    for (const name of figures.keys()) if (expected.figures.test(name)) figures.delete(name)
  return figures
}
