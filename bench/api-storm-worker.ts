// A worker thread of `api-storm.ts`: plays each plan that it receives.

import { parentPort } from 'node:worker_threads'
import type { Plan } from './api-storm/plan.ts'
import { runPlan } from './api-storm/run.ts'

parentPort?.on('message', async (plan: Plan) => parentPort?.postMessage(await runPlan(plan)))
