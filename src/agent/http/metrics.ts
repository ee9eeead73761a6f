// Builds the metrics page: the node's counters and gauges under stable names, members by status,
// and the state of the process. Labels come from closed sets or from the application, never from
// other members.

import { Counter, Gauge, Registry } from 'prom-client'
import type { Node } from '../../host/api/node-api.ts'
import { activityOf } from '../../host/reports/activity/activity.ts'
import {
  type Exposure,
  encryptionOf,
  exposureFactsOf,
  exposureNames,
  exposuresOf,
} from '../exposure.ts'
import { textByName } from '../metrics/by-name.ts'
import { metricWords } from '../metrics/table.ts'
import type { AgentSide } from './agent-side.ts'

const NAME = /^[a-zA-Z_][a-zA-Z0-9_]{0,199}$/
const SERIES_MAX = 1000
/** The counters of a disk exist without one, too, so that Prometheus sees their first increase. */
const UNCOUNTED = [...metricWords.keys()]
  .filter((name) => /^disk_.*_total$/.test(name))
  .map((name) => [nameOf(name), 0] as const)

/** Returns all metrics of the agent as Prometheus text. */
export async function prometheusText(agent: AgentSide): Promise<string> {
  const registry = registryOf(agent.node, agent.lag(), agent.exposures())
  counter(registry, 'hearsay_log_lines_lost_total', agent.logTrouble().lostLines)
  counter(registry, 'hearsay_http_dropped_total', agent.traffic.droppedCount)
  gauge(registry, 'hearsay_start_time_seconds', agent.startedMs / 1000)
  return await pageOf(agent.node, registry)
}

/** Returns the metrics of a registry, followed by those of the node that have a name as label. */
export async function pageOf(node: Node, registry: Registry): Promise<string> {
  const activity = activityOf(node)
  return (await registry.metrics()) + (activity === undefined ? '' : textByName(activity))
}

/** Adds one series for each way in which a member can be open to outsiders. */
function addExposures(registry: Registry, now: readonly Exposure[]): void {
  const name = 'hearsay_exposed'
  const exposed = new Gauge({
    name,
    help: helpOf(name),
    labelNames: ['how'],
    registers: [registry],
  })
  for (const how of exposureNames) exposed.set({ how }, now.includes(how) ? 1 : 0)
}

/** Registers the metrics of a node and its process. */
export function registryOf(
  node: Node,
  lag: ReturnType<AgentSide['lag']>,
  exposures = exposuresOf(exposureFactsOf(node)),
): Registry {
  const registry = new Registry()
  addNodeMetrics(registry, node.metrics())
  addMembers(registry, node)
  gauge(registry, 'hearsay_loop_lag_seconds', lag.p99Ms / 1000)
  gauge(registry, 'hearsay_loop_lag_max_seconds', lag.maxMs / 1000)
  addMemory(registry)
  gauge(registry, 'hearsay_encrypted', encryptionOf(node).isWhole ? 1 : 0)
  addExposures(registry, exposures)
  return registry
}

function addMemory(registry: Registry): void {
  try {
    const memory = process.memoryUsage()
    gauge(registry, 'hearsay_process_resident_bytes', memory.rss)
    gauge(registry, 'hearsay_process_heap_bytes', memory.heapUsed)
  } catch {
    // On Linux, Node opens a file for this. At the limit of open files, the page lacks these two.
  }
}

function addNodeMetrics(registry: Registry, metrics: Readonly<Record<string, number>>): void {
  const counted = Object.entries(metrics).slice(0, SERIES_MAX)
  const valueByName = new Map(counted.map(([key, value]) => [nameOf(key), value]))
  for (const [name, value] of new Map([...UNCOUNTED, ...valueByName])) {
    if (!NAME.test(name) || name === 'hearsay_members' || !Number.isFinite(value)) continue
    if (name.endsWith('_total')) counter(registry, name, value)
    else gauge(registry, name, value)
  }
}

function helpOf(name: string): string {
  const bare = name.slice('hearsay_'.length)
  return metricWords.get(bare) ?? bare.replaceAll('_', ' ')
}

function nameOf(key: string): string {
  return key.startsWith('hearsay_') ? key : `hearsay_${key}`
}

function addMembers(registry: Registry, node: Node): void {
  const counts = new Map([
    ['alive', 0],
    ['suspect', 0],
    ['failed', 0],
    ['left', 0],
  ])
  for (const { status } of node.members()) counts.set(status, (counts.get(status) ?? 0) + 1)
  const name = 'hearsay_members'
  const members = new Gauge({
    name,
    help: helpOf(name),
    labelNames: ['state'],
    registers: [registry],
  })
  for (const [state, count] of counts) members.set({ state }, count)
}

function counter(registry: Registry, name: string, value: number): void {
  new Counter({ name, help: helpOf(name), registers: [registry] }).inc(Math.max(0, value))
}

function gauge(registry: Registry, name: string, value: number): void {
  new Gauge({ name, help: helpOf(name), registers: [registry] }).set(value)
}
