// Gives a process of a benchmark the heap of a small application. V8 answers many large buffers with full
// collections, and does so far more often in a nearly empty heap. Without this, a comparison of libraries
// would partly compare how much code each has loaded.

const ROWS = 100_000

/** Each row is an object, an array and a string: about 20 MiB in all. */
export function holdApplicationHeap(): void {
  const rows = Array.from({ length: ROWS }, (_, id) => ({
    id,
    name: Buffer.from(`customer ${id}`.padEnd(80)).toString(),
    orders: [id, id + 1, id + 2],
  }))
  Object.assign(globalThis, { applicationRows: rows })
}
