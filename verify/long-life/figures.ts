// Measures the tables, the state file and the idle traffic of members, and judges their growth.

import type { SimCluster } from 'hearsay/testing'
import { Core, FileContents } from '#internal/core'

/** For each name, the highest value of any member. */
export type Figures = ReadonlyMap<string, number>

/** Counters and durations. */
const NOT_A_SIZE = /_total|_ms(_max)?$/
const IDLE_MINUTES = 60
/** Days differ by chance. */
const SPREAD = 1.1
/** The first days may not end with the most feeds that wait for a compaction. */
const SLACK: Readonly<Record<string, number>> = {
  open_feeds: 8,
  state_keys: 48,
  state_bytes: 2000,
  file_bytes: 5000,
}
const OTHER_SLACK = 4
/** The costs of a former member in docs/internals/memory.md: a packed feed, and its rows in shared values. */
const COST: Readonly<Record<string, number>> = {
  state_packed_feeds: 1.2,
  state_bytes: 60,
  file_bytes: 120,
}

const fileByName = new Map<string, FileContents>()
/** The Unix time of the latest step. A new file leaves out the keys that have expired by then. */
let wallMs = 0

/** Gives each core that starts from now on a state file in memory. Virtual nodes have no disk. */
export function recordFiles(): void {
  const { step } = Core.prototype
  Core.prototype.step = function (now, input) {
    const { name, label } = this.config
    wallMs = now
    if (input.kind === 'command' && input.command.kind === 'start') {
      const file = new FileContents({ name, label }, { generation: 0, ceilingMs: 0 })
      fileByName.set(name, file)
      step.call(this, now, { ...input, command: { kind: 'restore', kept: file.beginRun(now) } })
    }
    const effects = step.call(this, now, input)
    for (const effect of effects) {
      if (effect.kind === 'keep')
        for (const record of effect.records) fileByName.get(name)?.apply(record)
    }
    return effects
  }
}

/** Lets an idle hour pass, and reads all gauges. */
export async function figuresOf(cluster: SimCluster): Promise<Figures> {
  const sentIn = (metrics: Readonly<Record<string, number>>) =>
    (metrics.bytes_sent_total ?? 0) + (metrics.tcp_bytes_sent_total ?? 0)
  const before = cluster.nodes.map((node) => sentIn(node.metrics()))
  await cluster.run(IDLE_MINUTES * 60_000)
  const figures = new Map<string, number>()
  for (const [at, node] of cluster.nodes.entries()) {
    const { state_streams: feeds = 0, ...metrics } = node.metrics()
    const all = {
      ...metrics,
      open_feeds: feeds - (metrics.state_packed_feeds ?? 0),
      file_bytes: fileByName.get(node.name)?.file(wallMs).length ?? 0,
      idle_bytes_a_minute: Math.round((sentIn(metrics) - (before[at] ?? 0)) / IDLE_MINUTES),
    }
    for (const [name, value] of Object.entries(all)) {
      if (!NOT_A_SIZE.test(name)) figures.set(name, Math.max(value, figures.get(name) ?? 0))
    }
  }
  return figures
}

/** Describes each figure that has outgrown the first days by more than `former` ended processes may cost. */
export function growthOf(
  first: readonly Figures[],
  last: Figures,
  former: number,
): readonly string[] {
  return [...last].flatMap(([name, value]) => {
    const before = Math.max(...first.map((figures) => figures.get(name) ?? 0))
    const limit = Math.round(
      SPREAD * before + (SLACK[name] ?? OTHER_SLACK) + former * (COST[name] ?? 0),
    )
    return value > limit ? `${name} grows from ${before} to ${value}; the limit is ${limit}` : []
  })
}
