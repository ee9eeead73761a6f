// Plays one plan on `simCluster`: calls under faults, a rest, calls that must all succeed, and then
// the checks of the history.

import { Random } from 'hearsay/core'
import { simCluster } from 'hearsay/testing'
import { Database } from './database.ts'
import { Faults } from './faults.ts'
import { Log } from './log.ts'
import { isWide, type Plan, pick, WITHOUT_CALLS } from './plan.ts'
import { firstHostOf, type LoggerOf, optionsOf } from './processes.ts'
import { WORKLOADS } from './workloads/all.ts'
import { SETTLED_MS, unaccountedIn } from './workloads/council.ts'
import { type Call, NEVER, type Violation, votes, World } from './world.ts'

export interface Outcome {
  readonly plan: Plan
  readonly violations: readonly Violation[]
  readonly counts: Readonly<Record<string, number>>
}

/** The time for the last fault to end: a process may leave, stay down and join again. */
const TAIL_MS = 6000
/** The time in which packets change to TCP. */
const FALLBACK_MS = 5000
/** Rounds of calls between the faults, on average, and members that call afterwards. They bound the cost of a storm. */
const ROUNDS_MAX = 25
const LAST_CALLERS = 3
const AGREE_MS = 90_000
const REST_MS = 40_000

export async function runPlan(plan: Plan, loggerOf?: LoggerOf): Promise<Outcome> {
  const { nodes, seed, delayMs, seeds = 'name', splitBrain } = plan
  const log = new Log(loggerOf)
  const hasStore =
    plan.stores !== undefined ||
    plan.workloads.some((name) => name === 'stored' || name === 'quotas')
  const database = hasStore ? new Database() : undefined
  const options = (name: string) =>
    optionsOf(plan, name, firstHostOf(plan, name), log.loggerOf, database)
  const cluster = await simCluster({
    nodes,
    seed,
    delayMs,
    seeds,
    options,
    ...(splitBrain && { splitBrain }),
  })
  log.nowMs = () => cluster.nowMs
  const world = new World(cluster, plan, log, database)
  // Each workload has its own random numbers, so leaving one out changes little for the others.
  for (const [index, [name, make]] of Object.entries(WORKLOADS).entries()) {
    if (plan.workloads.includes(name))
      world.workloads.push(make(world, new Random(seed * 64 + index)))
  }
  try {
    const faults = new Faults(world)
    faults.shapeNetwork()
    if (plan.packetBytesMax !== undefined) cluster.limitPackets(plan.packetBytesMax)
    if (plan.network === 'no-udp') await cluster.run(FALLBACK_MS)
    for (const node of cluster.nodes) world.add(node, firstHostOf(plan, node.name), -NEVER)
    await playFaults(world, faults)
    await recover(world)
    check(world)
  } catch (error) {
    world.violations.push({ rule: 'errors', what: (error as Error).stack ?? String(error) })
  }
  await cluster.close()
  return { plan, violations: world.violations, counts: world.counts }
}

async function playFaults(world: World, faults: Faults): Promise<void> {
  const { cluster, plan } = world
  for (const fault of plan.faults) cluster.after(fault.atMs, () => faults.apply(fault))
  const endMs =
    world.nowMs + Math.max(0, ...plan.faults.map(({ atMs, forMs }) => atMs + forMs)) + TAIL_MS
  const random = new Random(-plan.seed)
  // Steady traffic repairs much by itself, so some storms have long silences.
  const apartMs = Math.max(
    pick(random, [500, 1500, 15_000]),
    (2 * (endMs - world.nowMs)) / (plan.rounds ?? ROUNDS_MAX),
  )
  while (world.nowMs < endMs || faults.deployments.isUnderWay) {
    if (world.active.length > 0) world.act(pick(random, world.active))
    await cluster.run(random.below(apartMs))
  }
}

async function recover(world: World): Promise<void> {
  const { cluster } = world
  const { restMs = REST_MS } = world.plan
  const agree = () => cluster.until(() => cluster.viewsAgree(), { withinMs: AGREE_MS })
  await agree().catch((error: Error) => {
    if (!mayLackSeeds(world)) throw error
    world.wasJoinedByHand = true
    world.count('joined by hand')
    for (const node of cluster.nodes) node.join(cluster.names).catch(() => {})
    return agree()
  })
  await settleLosses(world)
  await cluster.run(restMs)
  world.recoveredMs = world.nowMs
  const callers = [...world.callers]
  new Random(world.plan.seed).shuffle(callers)
  callers.splice(isWide(world.plan) ? 1 : LAST_CALLERS)
  for (const run of [...callers, ...callers]) {
    world.act(run)
    await cluster.run(1000)
  }
  await cluster.run(restMs / 2)
  if (world.calls.some(isOpen)) await cluster.run(restMs / 2)
  // Busy members may still be reading one count after the other.
  const isNew = ({ atMs }: Call<unknown>) => atMs > world.nowMs - restMs / 2
  while (world.calls.filter(isOpen).some(isNew)) await cluster.run(restMs / 2)
}

/** Waits until the name no longer lists the hosts that are lost for good. With fixed seeds, it removes them as an operator. */
async function settleLosses(world: World): Promise<void> {
  const { cluster, plan } = world
  const hasCalls = plan.workloads.some((name) => !WITHOUT_CALLS.includes(name))
  const lost = hasCalls ? unaccountedIn(world, NEVER, world.nowMs) : []
  const [member] = world.active.filter(votes)
  for (const { name, endMs, exitMs } of lost) {
    const goneMs = Math.min(endMs, exitMs)
    if (plan.seeds !== 'fixed') await cluster.run(Math.max(0, goneMs + SETTLED_MS - world.nowMs))
    else if (member) world.call(member, 'remove', () => member.node.remove(name))
  }
  world.settledMs = world.nowMs
}

/** The seeds of a virtual node are fixed names, and all of them may have left for good. */
function mayLackSeeds({ cluster, runs }: World): boolean {
  return runs.some(({ name }) => !cluster.names.includes(name))
}

function isOpen({ run, settledMs }: Call<unknown>): boolean {
  return settledMs === NEVER && !run.isKilled
}

function check(world: World): void {
  for (const call of world.calls.filter(isOpen)) world.report('settles', call, 'never settles')
  for (const workload of world.workloads) workload.check()
}
