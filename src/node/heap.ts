// Sizes the budget of hearsay's tables from the limit of the heap. All nodes of a thread share it.

import { ofProcess } from '../host/base/copies.ts'
import { Budget } from '../host/index.ts'

const MIB = 1_048_576
const BUDGET_SHARE = 0.5
/** V8's limit includes the young generation: three semi-spaces, which take about this much by default. */
const SEMI_SPACES = 3
const YOUNG_SHARE = 0.15
const YOUNG_BYTES_MAX = 192 * MIB

/** A part of the budget for one node, which closes it at its end. */
export function nodeBudget(): Budget {
  // Bun has no limit of the heap. Reading it loads two modules, which most programs never need.
  const bytesMax = process.versions.bun ? undefined : () => BUDGET_SHARE * readOldBytes()
  return ofProcess('budget of the heap', () => new Budget(bytesMax)).part()
}

function readOldBytes(): number {
  const { heap_size_limit } = process.getBuiltinModule('node:v8').getHeapStatistics()
  const threadMib =
    process.getBuiltinModule('node:worker_threads').resourceLimits?.maxOldGenerationSizeMb
  const flags = `${process.env.NODE_OPTIONS} ${process.execArgv}`
  return Math.min(oldBytesOf(heap_size_limit, flags), (threadMib ?? Infinity) * MIB)
}

/** The size of the old generation, which holds all that lives long. V8 tells only the sum of both. */
export function oldBytesOf(limitBytes: number, flags: string): number {
  const oldMib = flagOf(flags, /-max.old.space.size=(\d+)/g)
  if (oldMib > 0) return Math.min(oldMib * MIB, limitBytes)
  // V8 rounds a semi-space up to a power of two.
  const semiMib = 2 ** Math.ceil(Math.log2(flagOf(flags, /-max.semi.space.size=(\d+)/g)))
  const youngBytes = SEMI_SPACES * semiMib * MIB
  if (youngBytes > 0 && youngBytes < limitBytes) return limitBytes - youngBytes
  return limitBytes - Math.min(YOUNG_BYTES_MAX, limitBytes * YOUNG_SHARE)
}

const flagOf = (flags: string, pattern: RegExp) => Number([...flags.matchAll(pattern)].at(-1)?.[1])
