// Builds the metrics page: the node's counters and gauges under stable names, members by status,
// and the state of the process. Labels come from closed sets or from the application, never from
// other members.

import type { Node } from '../../host/api/node-api.ts'
import { activityOf } from '../../host/reports/activity/activity.ts'
import { encryptionOf, exposureFactsOf, exposureNames, exposuresOf } from '../exposure.ts'
import { textByName } from '../metrics/by-name.ts'
import { family } from '../metrics/family.ts'
import { metricWords } from '../metrics/table.ts'
import type { AgentSide } from './agent-side.ts'

const NAME = /^\w{1,192}$/
const SERIES_MAX = 1000
/** The counters of a disk exist without one, too, so that Prometheus sees their first increase. */
const UNCOUNTED = [...metricWords.keys()]
  .filter((name) => /^disk_.*_total$/.test(name))
  .map((name) => [name, 0] as const)

/** Returns all metrics of the agent as Prometheus text. */
export function prometheusText(agent: AgentSide): string {
  return (
    pageOf(agent.node, agent.lag(), agent.exposures()) +
    single('log_lines_lost_total', agent.logTrouble().lostLines) +
    single('http_dropped_total', agent.traffic.droppedCount) +
    single('start_time_seconds', agent.startedMs / 1000)
  )
}

/** Returns the metrics of a node and its process. */
export function pageOf(
  node: Node,
  lag: ReturnType<AgentSide['lag']>,
  exposures = exposuresOf(exposureFactsOf(node)),
): string {
  const activity = activityOf(node)
  const ways = exposureNames.map((how) => `{how="${how}"} ${exposures.includes(how) ? 1 : 0}`)
  return [
    nodeText(node.metrics()),
    membersText(node),
    single('loop_lag_seconds', lag.p99Ms / 1000),
    single('loop_lag_max_seconds', lag.maxMs / 1000),
    memoryText(),
    single('encrypted', encryptionOf(node).isWhole ? 1 : 0),
    family('exposed', 'gauge', ways),
    activity === undefined ? '' : textByName(activity),
  ].join('')
}

function memoryText(): string {
  try {
    const { rss, heapUsed } = process.memoryUsage()
    return single('process_resident_bytes', rss) + single('process_heap_bytes', heapUsed)
  } catch {
    // On Linux, Node opens a file for this. At the limit of open files, the page lacks these two.
    return ''
  }
}

function nodeText(metrics: Readonly<Record<string, number>>): string {
  const counted = Object.entries(metrics)
    .slice(0, SERIES_MAX)
    .map(([name, value]) => [name.replace(/^hearsay_/, ''), value] as const)
  return [...new Map([...UNCOUNTED, ...counted])]
    .filter(([name, value]) => NAME.test(name) && name !== 'members' && Number.isFinite(value))
    .map(([name, value]) => single(name, value))
    .join('')
}

function membersText(node: Node): string {
  const members = node.members()
  const samples = ['alive', 'suspect', 'failed', 'left'].map(
    (state) => `{state="${state}"} ${members.filter(({ status }) => status === state).length}`,
  )
  return family('members', 'gauge', samples)
}

/** A metric without labels. Its name says whether it is a counter. */
function single(name: string, value: number): string {
  return name.endsWith('_total')
    ? family(name, 'counter', [` ${Math.max(0, value)}`])
    : family(name, 'gauge', [` ${value}`])
}
