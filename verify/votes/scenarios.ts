// The bounds of each search. One search with all kinds of steps would not end, so each scenario allows some of them.

export interface Scenario {
  readonly members: number
  /** The number of proposals, which overlap in any way. */
  readonly changes: number
  /** So many members may end. Any member may be silent for any time. */
  readonly ends: number
  /** Whether the members begin with a term, without one, or in both ways. */
  readonly starts: readonly ('warm' | 'cold')[]
  readonly seeds: 'name' | 'fixed'
  /** How a run that has won may end. Without any, no run begins. */
  readonly runsEnd: readonly ('release' | 'finish')[]
  /** How often half a lease passes. */
  readonly ticks: number
}

export type ScenarioName = keyof ReturnType<typeof scenariosOf>

/** The scenarios with runs have one change fewer. */
export function scenariosOf(members: number, changes: number) {
  const terms: Scenario = {
    members,
    changes,
    ends: 0,
    starts: ['warm'],
    seeds: 'name',
    runsEnd: [],
    ticks: 0,
  }
  const runs: Scenario = { ...terms, changes: changes - 1, runsEnd: ['release'] }
  return {
    terms,
    'roll calls': { ...terms, ends: members - 1, starts: ['warm', 'cold'] },
    // Seeds that end or restart can outvote a silent council. The guarantees name that exception.
    'fixed seeds': { ...terms, starts: ['cold'], seeds: 'fixed' },
    locks: runs,
    jobs: { ...runs, runsEnd: ['finish'] },
    renewals: { ...runs, ticks: 2 },
    'ended seats': { ...runs, ends: members - 1, runsEnd: ['release', 'finish'] },
  } satisfies Record<string, Scenario>
}
