// A worker thread of `pairs.ts`: plays and judges each cell that it receives.

import { parentPort } from 'node:worker_threads'
import { type Cell, nameOf } from './cells.ts'
import { judge, play } from './play.ts'

// Faults make thousands of errors, and their stacks are costly. A replay with --cell has them.
Error.stackTraceLimit = 0

parentPort?.on('message', async (cell: Cell) => {
  try {
    parentPort?.postMessage(judge(cell, await play(cell)))
  } catch (cause) {
    throw new Error(`--cell ${nameOf(cell)} throws`, { cause })
  }
})
