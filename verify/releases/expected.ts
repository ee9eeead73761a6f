// The differences from the last release that this one intends: what one holder in each partition costs.
// They excuse waits and failed calls of locks and jobs, but never another result.

import type { Figures } from './figures.ts'
import type { Scenario } from './scenario.ts'

interface Difference {
  readonly cause: string
  readonly applies: (scenario: Scenario) => boolean
  /** Matches the names of the figures that may grow. */
  readonly figures: RegExp
}

const OF_ALL_KEYS = /^(?!.*(another result|runs twice)).*\b(lock|claim|job|singleton)\b/
const OF_HELD_KEYS = /^(no singleton|shared lock|job), longest ms$/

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
]

export function expectedIn(scenario: Scenario): Difference | undefined {
  return DIFFERENCES.find(({ applies }) => applies(scenario))
}

/** Drops the figures that may grow in this scenario. */
export function dropExpected(scenario: Scenario, figures: Figures): Figures {
  const expected = expectedIn(scenario)?.figures
  for (const name of figures.keys()) if (expected?.test(name)) figures.delete(name)
  return figures
}
