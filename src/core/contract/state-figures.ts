// The table of state statistics: a row for each figure of `node.state.stats()`. The type
// `StateStats`, the JSON of the HTTP API, the metrics with their help texts, `hearsay kv stats` and
// the docs follow from the rows; state-reads.ts computes the values.

/** A feed that a node writes: its generation, its last version, and its GC version. */
export interface OwnStream {
  readonly generation: number
  readonly version: number
  readonly gcFloor: number
}

/** The type of a figure by its unit. */
interface Units {
  readonly count: number
  readonly bytes: number
  readonly ms: number
  readonly names: readonly string[]
  readonly feed: OwnStream | undefined
}

/** A row of the table; its key is the name of the figure in programs and in JSON. */
export interface FigureRow {
  /** In the words of the member that reports it. */
  readonly help: string
  readonly unit: keyof Units
  /** The name of the metric, without the `hearsay_` in front. Only numbers have one. */
  readonly metric?: string
  /** Where the list of metrics has it. */
  readonly topic?: 'size' | 'writes' | 'gossip' | 'deletion'
  /** What `hearsay kv stats` calls it. */
  readonly label?: string
}

/** Every figure. Order is the order of the outputs. */
export const stateFigures = {
  streams: {
    help: 'Feeds held: own keys of members, and the writes of each of their runs to shared maps.',
    unit: 'count',
    metric: 'state_streams',
    topic: 'size',
    label: 'feeds',
  },
  packedFeeds: {
    help: 'Feeds of ended runs whose writes are all deleted or compacted. Each takes about 45 bytes, for 30 days.',
    unit: 'count',
    metric: 'state_packed_feeds',
    topic: 'size',
    label: 'packed feeds',
  },
  keys: {
    help: 'Keys in all feeds, tombstones included.',
    unit: 'count',
    metric: 'state_keys',
    topic: 'size',
    label: 'keys',
  },
  sharedKeys: {
    help: 'Keys of shared maps, tombstones included.',
    unit: 'count',
    metric: 'state_shared_keys',
    topic: 'size',
    label: 'shared keys',
  },
  leases: {
    help: 'Ephemeral keys of shared maps: those with `lease`, which end with the process that set them.',
    unit: 'count',
    metric: 'state_leases',
    topic: 'size',
    label: 'leases',
  },
  leasesHidden: {
    help: 'Ephemeral keys that readers do not see now, because their member is absent or has restarted.',
    unit: 'count',
    metric: 'state_leases_hidden',
    topic: 'size',
    label: 'hidden leases',
  },
  bytes: {
    help: 'Bytes of keys and values held.',
    unit: 'bytes',
    metric: 'state_bytes',
    topic: 'size',
    label: 'bytes',
  },
  graves: {
    help: 'Tombstones of own keys: deleted or expired, and kept until all members know it.',
    unit: 'count',
    metric: 'state_graves',
    topic: 'deletion',
    label: 'tombstones',
  },
  tombstones: {
    help: 'Deleted keys of shared maps that cannot be forgotten yet, without expired and ephemeral ones.',
    unit: 'count',
    metric: 'state_tombstones',
    topic: 'deletion',
    label: 'shared tombstones',
  },
  sweepWaitsFor: {
    help: 'Members that tombstones of shared maps wait for; kv explain has their names.',
    unit: 'count',
    metric: 'state_sweep_waits_for',
    topic: 'deletion',
    label: 'waiting for',
  },
  gone: {
    help: 'Absent members that still count, so that tombstones wait for them; kv stats has their names.',
    unit: 'count',
    metric: 'state_gone',
    topic: 'deletion',
    label: 'absent',
  },
  waitingFor: {
    help: 'Names of the absent members that still count, at most 1000. Unknown names appear as unknown-1, and so on.',
    unit: 'names',
  },
  islands: {
    help: 'Ranges of versions held above a gap; anti-entropy closes the gaps.',
    unit: 'count',
    metric: 'state_islands',
    topic: 'gossip',
    label: 'gaps',
  },
  rumors: {
    help: 'Deltas that this member is spreading by gossip.',
    unit: 'count',
    metric: 'state_rumors',
    topic: 'gossip',
    label: 'spreading',
  },
  rumorBytes: {
    help: 'Bytes of the deltas that this member is spreading.',
    unit: 'bytes',
    metric: 'state_rumor_bytes',
    topic: 'gossip',
    label: 'spreading bytes',
  },
  rumorAgeMs: {
    help: 'Age of the oldest delta that this member is spreading; 0 if there is none.',
    unit: 'ms',
    metric: 'state_rumor_age_ms',
    topic: 'gossip',
    label: 'oldest delta',
  },
  laggards: {
    help: 'Members that have not acknowledged all writes of this member, absent ones included.',
    unit: 'count',
    metric: 'state_laggards',
    topic: 'writes',
    label: 'behind',
  },
  stabilityLagMs: {
    help: 'Time until all members have acknowledged a write of this member: the last, or the present one.',
    unit: 'ms',
    metric: 'state_stability_lag_ms',
    topic: 'writes',
    label: 'write to all',
  },
  unheardBy: {
    help: 'Members that reject writes of this member because its clock is ahead; 0 unless most do.',
    unit: 'count',
    metric: 'state_unheard_by',
    topic: 'writes',
    label: 'rejected by',
  },
  clockAheadMs: {
    help: 'Lead of the clock of shared writes over the clock of this machine; above a minute, writes to maps fail.',
    unit: 'ms',
    metric: 'state_clock_ahead_ms',
    topic: 'writes',
    label: 'clock ahead',
  },
  stampsAheadMs: {
    help: 'Largest recent lead of an accepted timestamp over the clock of this machine; the event clock-skew reports leads above a minute.',
    unit: 'ms',
    metric: 'state_stamps_ahead_ms',
    topic: 'writes',
    label: 'stamps ahead',
  },
  own: {
    help: 'The feed of own keys of this member, once it exists.',
    unit: 'feed',
    label: 'own',
  },
  shared: {
    help: 'The feed of the writes of this member to shared maps in this run, once it exists.',
    unit: 'feed',
    label: 'shared',
  },
} as const satisfies Readonly<Record<string, FigureRow>>

/** The name of a figure. */
export type FigureName = keyof typeof stateFigures

/** Statistics about the replicated state of a node, and how far other members have it. */
export type StateStats = {
  readonly [Name in FigureName]: Units[(typeof stateFigures)[Name]['unit']]
}

/** The rows with their names, in order. */
export const figureRows: readonly (readonly [FigureName, FigureRow])[] = Object.entries<FigureRow>(
  stateFigures,
).map(([name, row]) => [name as FigureName, row])

/** The figures that are metrics, by the name of the metric. */
export function stateMetrics(stats: StateStats): Readonly<Record<string, number>> {
  const entries = figureRows.map(([name, { metric }]) => [metric, stats[name]])
  return Object.fromEntries(entries.filter(([metric]) => metric !== undefined))
}
