// A virtual cluster whose members schedule the job `report`. `runs` lists what has really happened to it.

import { onTestFinished } from 'vitest'
import { jobHistory, runOnce, type ScheduleOptions } from '../../../../src/adapters/once.ts'
import type { Node } from '../../../../src/host/index.ts'
import type { SimClusterOptions } from '../../../../src/testing/index.ts'
import { settled } from '../rig.ts'

export const MINUTE_MS = 60_000
export const plannedMsOf = (day: number) => Date.UTC(2200, 0, day, 3)

/** What node-cron gives to a task on this day. */
export function tickOf(day: number) {
  const date = new Date(plannedMsOf(day))
  return { date, triggeredAt: date }
}

export interface Work {
  readonly tookMs?: number
  readonly error?: unknown
  /** The job blocks its process from its first statement on, and is killed after three seconds. */
  readonly crashes?: boolean
}

interface RealRun {
  readonly member: string
  readonly plannedMs: number
  readonly startMs: number
  result: 'started' | 'succeeded' | 'failed'
}

export async function historyRig(plan: SimClusterOptions, options: ScheduleOptions = {}) {
  const cluster = await settled({ options: { logger: false, livesOn: true }, ...plan })
  onTestFinished(() => cluster.close())
  const runs: RealRun[] = []
  const workByPlannedMs = new Map<number, Work>()
  const tickByNode = new Map<Node, (tick: { date: Date }) => Promise<void>>()
  const killed = new Set<Node>()

  const kill = (node: Node) => {
    killed.add(node)
    cluster.kill(node.name)
  }
  const block = (node: Node) => {
    cluster.freeze(node.name, 5000)
    cluster.after(3000, () => kill(node))
    return new Promise(() => {})
  }
  const work = async (node: Node, plannedMs: number) => {
    const { tookMs = 0, error, crashes } = workByPlannedMs.get(plannedMs) ?? {}
    const run: RealRun = { member: node.name, plannedMs, startMs: cluster.nowMs, result: 'started' }
    runs.push(run)
    if (crashes) await block(node)
    if (tookMs > 0) await new Promise<void>((done) => cluster.after(tookMs, done))
    if (killed.has(node)) await new Promise(() => {})
    run.result = error === undefined ? 'succeeded' : 'failed'
    if (error !== undefined) throw error
  }
  const schedule = (node: Node) => {
    const job = ({ date }: { readonly date: Date }) => work(node, date.getTime())
    tickByNode.set(node, runOnce(node, 'report', job, { onSkip() {}, ...options }))
    return node
  }
  /** Rings the schedulers of these members, and lets the run begin. */
  const tick = async (day: number, what: Work = {}, nodes = cluster.nodes, forMs = 500) => {
    workByPlannedMs.set(plannedMsOf(day), what)
    for (const node of nodes)
      void tickByNode
        .get(node)?.(tickOf(day))
        .catch(() => {})
    await cluster.run(forMs)
  }
  const read = (node = cluster.nodes[0] as Node, name = 'report') =>
    cluster.complete(jobHistory(node, name))
  /** Replaces each member by one that schedules the job. */
  const deploy = async (end: 'leave' | 'kill') => {
    for (const old of cluster.nodes) {
      schedule(cluster.start(`new-${old.name}`))
      await cluster.run(3000)
      if (end === 'kill') kill(old)
      else await cluster.complete(old.leave())
    }
    await cluster.run(15_000)
  }
  const runner = () => cluster.node(runs.at(-1)?.member ?? '')
  return { cluster, runs, schedule, tick, read, kill, deploy, runner }
}

/** The same, with the job on each member. */
export async function scheduledRig(plan: SimClusterOptions, options?: ScheduleOptions) {
  const rig = await historyRig(plan, options)
  for (const node of rig.cluster.nodes) rig.schedule(node)
  await rig.cluster.run(1000)
  return rig
}
