// One instance of a service that starts the same jobs each second by four schedulers. Adds the key of each
// job that runs here to a file, which all instances share.

import 'reflect-metadata'
import { appendFileSync } from 'node:fs'
import { Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { Cron as CronMethod, ScheduleModule, SchedulerRegistry } from '@nestjs/schedule'
import { CronJob } from 'cron'
import { Cron } from 'croner'
import { runCoordinator, runCronJobsOnce, runOnce } from 'hearsay/once'
import nodeCron from 'node-cron'
import { joinedNode, listen, serve } from './server.mjs'

const EACH_SECOND = '* * * * * *'
const [, , file] = process.argv
const node = await joinedNode()
const note = (key) => appendFileSync(file, `${node.name} ${key}\n`)

// The node notes what runs here.
const { claim, once } = node
Object.assign(node, {
  claim: async (key, options) => {
    const isOurs = await claim(key, options)
    if (isOurs) note(key)
    return isOurs
  },
  once: (key, job, options) => {
    const start = (run) => {
      // A call that waits only reports a lost run.
      if (!options.wait) note(key)
      return job(run)
    }
    return once(key, start, options)
  },
})
const work = () => {}

nodeCron.setRunCoordinator(runCoordinator(node))
nodeCron.schedule(EACH_SECOND, work, { name: 'job', distributed: true })

new Cron(EACH_SECOND, runOnce(node, 'croner', work))

CronJob.from({ cronTime: EACH_SECOND, onTick: runOnce(node, 'cron', work), start: true })

class Jobs {
  work() {}
}
const method = Object.getOwnPropertyDescriptor(Jobs.prototype, 'work')
CronMethod(EACH_SECOND, { name: 'nest' })(Jobs.prototype, 'work', method)
class App {}
Module({ imports: [ScheduleModule.forRoot()], providers: [Jobs] })(App)
const app = await NestFactory.createApplicationContext(App, { logger: false })
runCronJobsOnce(node, app.get(SchedulerRegistry))

listen(serve({}))
