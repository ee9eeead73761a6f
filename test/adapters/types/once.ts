// Compiles only if the adapters fit the types of the schedulers.

import type { SchedulerRegistry } from '@nestjs/schedule'
import { CronJob } from 'cron'
import { Cron } from 'croner'
import type { HearsayNode } from 'hearsay'
import { runCoordinator, runCronJobsOnce, runOnce } from 'hearsay/once'
import cron from 'node-cron'

/** Returns a function for a timer. */
export function schedule(node: HearsayNode, registry: SchedulerRegistry): () => Promise<void> {
  cron.setRunCoordinator(runCoordinator(node))
  new Cron(
    '* * * * *',
    runOnce(node, 'a', () => {}),
  )
  new Cron(
    '* * * * *',
    runOnce(node, 'b', (job: Cron) => job.stop()),
  )
  CronJob.from({ cronTime: '* * * * *', onTick: runOnce(node, 'c', async () => {}) })
  const stoppable = runOnce(node, 'e', ({ signal }) => signal.throwIfAborted(), {
    withSignal: true,
  })
  new Cron('* * * * *', stoppable)
  CronJob.from({ cronTime: '* * * * *', onTick: stoppable })
  cron.schedule('* * * * *', stoppable)
  runCronJobsOnce(node, registry, { onSkip: console.error })
  return runOnce(node, 'd', () => {}, { quorum: 'majority' })
}
