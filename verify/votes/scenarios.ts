// The bounds of each search. One search with all kinds of steps would not end, so each scenario allows some of them.

export interface Scenario {
  readonly members: number
  /** The number of proposals, which overlap in any way. */
  readonly changes: number
  /** So many members may end. Any member may be silent for any time. */
  readonly ends: number
  /** The numbers of seats with which it begins; 0 is a cold start. */
  readonly starts: readonly number[]
  /** The numbers of seats that a proposal may choose; any by default. */
  readonly sizes?: readonly number[]
  readonly seeds: 'name' | 'fixed'
  /** Terms of two or four seats may have the store as their witness. The first term has it. */
  readonly hasStore?: boolean
  /** The token of each run. Runs begin in any order, so their clocks may be wrong in any way. */
  readonly tokens: readonly number[]
  readonly runsEnd: readonly ('release' | 'finish' | 'withdraw')[]
  /** How often half a lease passes. */
  readonly ticks: number
}

export type ScenarioName = keyof ReturnType<typeof scenariosOf>

/** The scenarios with runs have fewer changes, or one member fewer. */
export function scenariosOf(members: number, changes: number) {
  const starts = Array.from({ length: members }, (_, at) => at + 1)
  const idle = { ends: 0, seeds: 'name', tokens: [], runsEnd: [], ticks: 0 } as const
  const terms: Scenario = { ...idle, members, changes, starts }
  const runs: Scenario = { ...terms, changes: changes - 1, tokens: [1, 2], runsEnd: ['release'] }
  const ties: Scenario = { ...terms, hasStore: true }
  return {
    terms,
    'roll calls': { ...terms, ends: members - 1, starts: [0, ...starts] },
    // Seeds that end or restart can outvote a silent council. The guarantees name that exception.
    'fixed seeds': { ...terms, starts: [0], seeds: 'fixed' },
    locks: runs,
    'locks in rival changes': {
      ...runs,
      members: members - 1,
      changes,
      starts: starts.slice(0, -1),
    },
    jobs: { ...runs, runsEnd: ['finish'] },
    'ended seats': { ...runs, ends: members - 1, runsEnd: ['release', 'finish'] },
    withdrawals: {
      ...runs,
      changes: changes - 2,
      tokens: [1, 2, 3],
      runsEnd: ['release', 'withdraw'],
    },
    'equal tokens': {
      ...runs,
      changes: changes - 2,
      tokens: [1, 1],
      runsEnd: ['release', 'withdraw'],
      ticks: 2,
    },
    ties,
    'ties of four': { ...ties, members: 4, changes: 2, starts: [4], sizes: [1] },
    'ties in a row': { ...ties, members: 2, changes: 3, starts: [1, 2] },
    'ties and roll calls': {
      ...ties,
      ends: members - 1,
      starts: starts.filter((seats) => seats % 2 === 0),
    },
    'locks in a tie': { ...runs, members: 2, changes: 2, starts: [2], hasStore: true },
    renewals: { ...runs, starts: [members], runsEnd: [], ticks: 2 },
  } satisfies Record<string, Scenario>
}
