// What a thousand short-lived names leave behind in three members that live on: idle traffic and
// memory, a day after the last name.

import { Cluster } from 'hearsay/sim'
import { Core, type CustomRules } from '#internal/core'
import { progress, usedBytes } from '../support/lines.ts'
import { report } from './report.ts'

const NAMES = 1000
const LIVING = ['a', 'b', 'c']
const DAY_MS = 86_400_000
const IDLE_SECONDS = 600

interface Plan {
  readonly names: number
  readonly ending: 'leave' | 'crash'
  /** Whether each name also adds to one counter, and adds one element to a set. */
  readonly adds?: boolean
  /** Whether each name also changes one custom value. */
  readonly merges?: boolean
}

/** Keeps the text that sorts last. */
const LAST: CustomRules = { merge: (one, other) => (Buffer.compare(one, other) > 0 ? one : other) }

/** Measures the living alone, and after names that end in each way. */
export async function measureShortLived(): Promise<void> {
  // These cores keep the compiled code in memory, so that it does not count.
  const spare: Core[] = []
  play(spare, { names: 10, ending: 'leave' })
  await measure({ names: 0, ending: 'leave' })
  for (const ending of ['leave', 'crash'] as const) await measure({ names: NAMES, ending })
  await measure({ names: NAMES, ending: 'leave', adds: true })
  await measure({ names: NAMES, ending: 'leave', merges: true })
  spare.length = 0
}

async function measure(plan: Plan): Promise<void> {
  progress(`${plan.names} names that ${plan.ending}`)
  const cores: Core[] = []
  const figures = play(cores, plan)
  // The simulator is garbage by now. The memory of the cores is what their release frees.
  const withCores = await usedBytes()
  cores.length = 0
  const kilobytes = Math.round((withCores - (await usedBytes())) / LIVING.length / 1000)
  const { names, ending, adds, merges } = plan
  report('short_lived', {
    names,
    ending,
    adds: adds ? 'yes' : 'no',
    merges: merges ? 'yes' : 'no',
    ...figures,
    kb_per_node: kilobytes,
  })
}

/** Adds the cores of the living to `cores`. */
function play(cores: Core[], plan: Plan) {
  const cluster = new Cluster({
    seed: 3,
    toldMax: 0,
    options: { trace: false },
    make: (config, random) => {
      const core = new Core(config, { random })
      if (LIVING.includes(config.name)) cores.push(core)
      return core
    },
  })
  cluster.form(LIVING)
  cluster.settle()
  for (const id of LIVING) write(cluster, id)
  // The other two members have no merge function.
  if (plan.merges) cluster.command('a', { kind: 'state-define', map: 'last', rules: LAST })
  for (let at = 0; at < plan.names; at++) visit(cluster, `worker-${at}`, plan)
  cluster.run(2 * IDLE_SECONDS * 1000)
  // This member has never known the names.
  cluster.start('late')
  cluster.join('late', 'a')
  cluster.run(120_000)
  const soon = idleBytes(cluster)
  skipDay(cluster)
  const { streams: feeds, keys } = cluster.stats('a')
  return { bytes_per_node_s: soon, next_day_bytes_per_node_s: idleBytes(cluster), feeds, keys }
}

function idleBytes(cluster: Cluster): number {
  const sent = () =>
    cluster.counter('a', 'packet_bytes_sent_total') +
    cluster.counter('a', 'stream_bytes_sent_total')
  const before = sent()
  cluster.run(IDLE_SECONDS * 1000)
  return Math.round((sent() - before) / IDLE_SECONDS)
}

function write(cluster: Cluster, id: string): void {
  cluster.set(id, 'role', 'worker')
  cluster.share(id, 'status', 'latest', id)
  cluster.share(id, 'jobs', id, 'running')
}

function visit(cluster: Cluster, id: string, { ending, adds, merges }: Plan): void {
  cluster.start(id)
  cluster.join(id, 'a')
  cluster.run(1000)
  write(cluster, id)
  if (adds) {
    cluster.put(id, 'done', '', { lattice: 'counter', kind: 'add', by: 1 })
    cluster.put(id, 'regions', 'north', { lattice: 'element', kind: 'add' })
  }
  const value = Buffer.from(id)
  if (merges) cluster.put(id, 'last', 'name', { lattice: 'custom', kind: 'merge', value })
  cluster.run(1000)
  cluster.unshare(id, 'jobs', id)
  if (ending === 'leave') cluster.leave(id)
  cluster.run(2000)
  cluster.crash(id, 'silent')
  if (ending === 'crash') cluster.run(10_000)
}

/** Moves all clocks ahead instead of playing an idle day, then lets the members clean up. */
function skipDay(cluster: Cluster): void {
  for (const id of cluster.living()) cluster.leap(id, DAY_MS)
  cluster.jumpWall(cluster.living(), DAY_MS)
  cluster.run(3 * IDLE_SECONDS * 1000)
}
