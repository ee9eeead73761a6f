// Tells whether the heap of this process is nearly full. Each queue has a limit of its own, but those of
// several stalled members together can exceed a small heap.

const MIB = 1_048_576
const FREE_SHARE_MIN = 0.25
const FREE_BYTES_ENOUGH = 256 * MIB
/** V8's limit includes the young generation, which takes about this much by default. */
const YOUNG_SHARE = 0.15
const YOUNG_BYTES_MAX = 192 * MIB
const CALLS_PER_READING = 128

/** Returns the test. Garbage counts as used, and V8 collects it more often as the heap fills. */
export function heapTest(): () => boolean {
  // Bun has no such limit, and walks its whole heap for the statistics.
  if (process.versions.bun !== undefined) return () => false
  let calls = 0
  let isFull = false
  let fullBytes: number | undefined
  return () => {
    if (!isFull && ++calls % CALLS_PER_READING !== 0) return false
    const heap = process.getBuiltinModule('node:v8').getHeapStatistics()
    fullBytes ??= fullBytesOf(
      heap.heap_size_limit,
      `${process.env.NODE_OPTIONS} ${process.execArgv}`,
    )
    isFull = heap.used_heap_size > fullBytes
    return isFull
  }
}

/** The use from which a heap counts as full. */
export function fullBytesOf(limitBytes: number, flags: string): number {
  const givenMib = Number([...flags.matchAll(/--max.old.space.size=(\d+)/g)].at(-1)?.[1])
  const youngBytes = Math.min(YOUNG_BYTES_MAX, limitBytes * YOUNG_SHARE)
  const oldBytes = givenMib > 0 ? Math.min(givenMib * MIB, limitBytes) : limitBytes - youngBytes
  return oldBytes - Math.min(FREE_BYTES_ENOUGH, oldBytes * FREE_SHARE_MIN)
}
