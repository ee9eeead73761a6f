// Opens a scene in its two sizes, repeats each of its calls one after another, and prints their costs.

import { cpuMs, sleep } from '../support/lines.ts'
import { Stage } from './stage.ts'

/** Gets a number that no earlier call of its row had. A promise is awaited. */
export type Call = (at: number) => unknown

export interface Row {
  readonly own: Call
  /** The same job on Redis, or on what the row names. */
  readonly peer?: Call
  /** For calls that use up a limit, or start a process. */
  readonly callsMax?: number
}

export type Rows = Readonly<Record<string, Call | Row>>

/** Something that users can make larger, and the calls that may suffer from it. */
export interface Scene {
  readonly name: string
  readonly sizes: readonly [small: number, large: number]
  readonly open: (stage: Stage, size: number) => Promise<Rows>
}

export interface Terms {
  readonly isChosen: (call: string) => boolean
  /** The CPU time of one figure. */
  readonly budgetMs: number
}

/** Of one call. */
interface Cost {
  readonly cpuUs: number
  readonly wallUs: number
}

interface Costs {
  readonly own: Cost
  readonly peer: Cost | undefined
}

/** A call that mostly waits ends its figure after this many budgets of wall time. */
const WALL_BUDGETS = 8
/** Lets the writes of the scene spread before its first row. */
const REST_MS = 300
const STUCK_MS = 60_000

export async function survey(scene: Scene, terms: Terms): Promise<void> {
  const [smallSize, largeSize] = scene.sizes
  const small = await costsOf(scene, smallSize, terms)
  const large = await costsOf(scene, largeSize, terms)
  if (small.size === 0) return
  const heads = [`CPU µs at ${smallSize}`, `at ${largeSize}`, 'growth', 'wall µs', 'large']
  console.log(`\n| ${[scene.name, ...heads, 'peer CPU µs', 'large'].join(' | ')} |`)
  console.log(`| --- |${' ---: |'.repeat(7)}`)
  for (const [name, { own, peer }] of small) {
    const { own: grown, peer: grownPeer } = large.get(name) as Costs
    const cpu = [own.cpuUs, grown.cpuUs, grown.cpuUs / own.cpuUs]
    const figures = [...cpu, own.wallUs, grown.wallUs, peer?.cpuUs, grownPeer?.cpuUs]
    const cells = figures.map((one) => (one === undefined ? '' : Number(one.toPrecision(2))))
    console.log(`| ${[name, ...cells].join(' | ')} |`)
  }
}

async function costsOf(scene: Scene, size: number, { isChosen, budgetMs }: Terms) {
  await using stage = new Stage()
  const rows = await inTime(`the start of ${scene.name}`, scene.open(stage, size))
  await sleep(REST_MS)
  const costsByName = new Map<string, Costs>()
  for (const [name, row] of Object.entries(rows).filter(([name]) => isChosen(name))) {
    const {
      own: call,
      peer,
      callsMax = Infinity,
    }: Row = typeof row === 'function' ? { own: row } : row
    const measure = (one: Call) => inTime(name, costOf(one, { stage, budgetMs, callsMax }))
    costsByName.set(name, { own: await measure(call), peer: peer && (await measure(peer)) })
  }
  return costsByName
}

/** A lost delivery must end the survey. */
function inTime<T>(what: string, work: Promise<T>): Promise<T> {
  const timer = setTimeout(() => {
    throw new Error(`${what} has not ended after ${STUCK_MS} ms`)
  }, STUCK_MS)
  return work.finally(() => clearTimeout(timer))
}

interface Limits {
  readonly stage: Stage
  readonly budgetMs: number
  readonly callsMax: number
}

/** The first half of the calls warms up, and does not count. */
async function costOf(call: Call, { stage, budgetMs, callsMax }: Limits): Promise<Cost> {
  let at = 0
  const repeat = async (): Promise<Cost> => {
    const othersMs = await stage.othersCpuMs()
    const [first, fromCpuMs, fromMs] = [at, cpuMs(), performance.now()]
    const end = first + Math.ceil(callsMax / 2)
    const spent = () => Math.max(cpuMs() - fromCpuMs, (performance.now() - fromMs) / WALL_BUDGETS)
    // The clocks cost more than a fast call, so they are read ever more rarely.
    while (at === first || (at < end && spent() < budgetMs)) {
      for (const last = Math.min(end, at + 1 + ((at - first) >> 2)); at < last; at++) {
        const result = call(at)
        if (isThenable(result)) await result
      }
    }
    const [ownMs, wallMs] = [cpuMs() - fromCpuMs, performance.now() - fromMs]
    const allMs = ownMs + (await stage.othersCpuMs()) - othersMs
    return { cpuUs: (allMs * 1000) / (at - first), wallUs: (wallMs * 1000) / (at - first) }
  }
  if (callsMax > 1) await repeat()
  return await repeat()
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | undefined)?.then === 'function'
}
