// A worker thread of a sweep: runs the storm of each seed and returns the result without the plan,
// which the seed determines.

import { parentPort } from 'node:worker_threads'
import { runStorm } from '../sim/storm/run.ts'
import { type Result, resultOf, type Task } from './result.ts'

const port = parentPort
if (port === null) throw new Error('this file runs as a worker of verify/storm.ts')

port.on('message', ({ seed, options }: Task) => {
  const result: Result = resultOf(runStorm(seed, options))
  port.postMessage(result)
})
