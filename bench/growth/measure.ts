// Runs one thing at its usual size and at ten times that size, and compares the costs of each step.

import {
  collectGarbage,
  cpuMs,
  emit,
  type Fields,
  median,
  progress,
  round,
} from '../support/lines.ts'

/** Something that users can make larger. */
export interface Subject {
  readonly name: string
  /** Each is ten times the one before. */
  readonly sizes: readonly number[]
  /** Builds the thing in one size and measures the steps of its life. */
  readonly run: (size: number, measure: Measure) => Promise<void>
}

/**
 * Runs a step and records its cost: processor time; wall time for other processes; or the
 * milliseconds that the step itself returns. It can also return `Figures`.
 */
export type Measure = (
  step: string,
  action: () => unknown,
  clock?: 'processor' | 'wall' | 'own',
) => Promise<void>

/** The milliseconds that a step has measured itself, and further figures for its line. */
export type Figures = Fields & { readonly ms: number }

interface Cost {
  readonly figures?: Fields | undefined
  readonly ms: number
  /** Memory that the step left in use. */
  readonly mib: number
}

/** Ten times the work may take this many times as long: machines are shared, and caches small. */
const RATIO_MAX = 20
/** Smaller costs are noise, so they count as this much. */
const FLOOR: Cost = { ms: 10, mib: 1 }
const REPEATS = 3

/** Prints a line for each step and size; returns the number of steps that grow too fast. */
export async function measureGrowth({ name, sizes, run }: Subject): Promise<number> {
  let faults = 0
  let smaller: ReadonlyMap<string, Cost> = new Map()
  for (const size of sizes) {
    progress(`${name}: ${size} …`)
    const isLargest = size === sizes.at(-1)
    const runs: ReadonlyMap<string, Cost>[] = []
    // The first run of all compiles the code, and does not count.
    const warmUps = size === sizes[0] ? 1 : 0
    const count = isLargest ? 1 : REPEATS + warmUps
    for (let at = 0; at < count; at++) runs.push(await costsOf(run, size))
    const costs = medians(runs.slice(isLargest ? 0 : warmUps))
    for (const [step, cost] of costs) {
      if (!report({ name, step, size, cost, before: smaller.get(step) })) faults++
    }
    smaller = costs
  }
  return faults
}

async function costsOf(run: Subject['run'], size: number): Promise<ReadonlyMap<string, Cost>> {
  const costs = new Map<string, Cost>()
  await run(size, async (step, action, clock = 'processor') => {
    const read = clock === 'wall' ? () => performance.now() : cpuMs
    const heldBytes = usedBytes()
    const from = read()
    const result: unknown = await action()
    const figures = clock === 'own' && typeof result === 'object' ? (result as Figures) : undefined
    const ms = clock === 'own' ? Number(figures?.ms ?? result) : read() - from
    costs.set(step, { figures, ms, mib: (usedBytes() - heldBytes) / 1_048_576 })
  })
  return costs
}

function usedBytes(): number {
  collectGarbage()
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}

function medians(runs: readonly ReadonlyMap<string, Cost>[]): ReadonlyMap<string, Cost> {
  const steps = [...(runs[0]?.keys() ?? [])]
  return new Map(
    steps.map((step) => {
      const costs = runs.flatMap((run) => run.get(step) ?? [])
      const [ms, mib] = [median(costs.map(({ ms }) => ms)), median(costs.map(({ mib }) => mib))]
      return [step, { figures: costs[0]?.figures, ms, mib }]
    }),
  )
}

interface Row {
  readonly name: string
  readonly step: string
  readonly size: number
  readonly cost: Cost
  /** The cost of a tenth of the size, if that was measured. */
  readonly before: Cost | undefined
}

/** Prints a row; false if the cost has grown faster than the size. */
function report({ name, step, size, cost, before }: Row): boolean {
  const base = { peer: 'hearsay', measure: 'growth', name, step, n: size }
  const costs = { ...cost.figures, ms: round(cost.ms, 1), mib: round(cost.mib, 1) }
  if (before === undefined) {
    emit({ ...base, ...costs })
    return true
  }
  const ratio = cost.ms / Math.max(before.ms, FLOOR.ms)
  const memoryRatio = cost.mib / Math.max(before.mib, FLOOR.mib)
  const held = ratio <= RATIO_MAX && memoryRatio <= RATIO_MAX
  const ratios = { ratio: round(ratio, 1), mib_ratio: round(memoryRatio, 1) }
  emit({ ...base, ...costs, ...ratios, held: held ? 'yes' : 'no' })
  return held
}
