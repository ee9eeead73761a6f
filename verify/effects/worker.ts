// A worker thread of `effects.ts`: plays each seed that it receives.

import { parentPort } from 'node:worker_threads'
import { play, type Task } from './sweeps.ts'

parentPort?.on('message', async (task: Task) => parentPort?.postMessage(await play(task)))
