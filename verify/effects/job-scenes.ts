// Scenes about scheduled jobs: their options, their history, and the hand-over of their rows and of
// the counts of rate limits.

import { runCronJobsOnce } from 'hearsay/once'
import { type Application, type Job, withApplication } from './application.ts'
import { CronerJob, CronJob } from './schedulers.ts'

export const JOB_SCENES = {
  'take-over': { nodes: 6, play: withApplication(repeatsAfterCrashes) },
  'late-take-over': { nodes: 3, play: withApplication(repeatsWithoutTick) },
  'no-overlap': { nodes: 4, play: withApplication(ticksBehindLongRuns) },
  'with-signal': { nodes: 5, play: withApplication(abortedRuns) },
  interval: { nodes: 3, play: withApplication(intervalsFromOwnStarts) },
  history: { nodes: 5, play: withApplication(eachResult) },
  nest: { nodes: 3, play: withApplication(jobsOfRegistry) },
  'leave-with-jobs': { nodes: 5, play: withApplication(deploymentOfJobs) },
  'leave-with-counts': { nodes: 4, play: withApplication(deploymentOfCounts) },
  'many-members': { nodes: 20, play: withApplication(changesAmongMany) },
}

const numbered = (length: number): readonly Job[] =>
  Array.from({ length }, (_, at) => ({ name: `job ${at}`, workMs: 300 + 4000 * (at % 3) }))

/** Each runner is killed, until the members give the run up. A further run survives one lost host. */
async function repeatsAfterCrashes(app: Application): Promise<void> {
  const job = { name: 'report', workMs: 50_000, takeOver: true, leaseMs: 6000 }
  app.schedule([job])
  await app.tick(job, 'n1')
  for (let crash = 0; crash < 4; crash++) {
    app.end(app.runnerOf(job))
    await app.cluster.run(12_000)
    await app.readHistories([job], app.cluster.nodes.slice(0, 1))
  }
  app.start('n7', [job])
  await app.cluster.run(3000)
  await app.tick(job, 'n7')
  app.end('n7', 'crash')
  await app.cluster.run(75_000)
  await app.readHistories([job])
}

/** Only members that got no tick are left: some started later, and one never schedules the job. */
async function repeatsWithoutTick(app: Application): Promise<void> {
  const repeated = { name: 'repeated', workMs: 20_000, takeOver: true }
  const reported = { name: 'reported', workMs: 20_000 }
  const unscheduled = { name: 'unscheduled', workMs: 20_000, takeOver: true }
  app.schedule([repeated, reported])
  for (const job of [repeated, reported]) await app.tick(job, 'n1')
  await app.deploy([repeated, reported], ['n2', 'n3', 'n1'])
  app.schedule([unscheduled])
  await app.cluster.run(1000)
  await app.tick(unscheduled, 'n2-next', [])
  await app.cluster.run(5000)
  app.end('n2-next')
  await app.cluster.run(250_000)
  await app.readHistories([repeated, reported, unscheduled])
}

/** Ticks meet a run at work: by our option, by croner's `protect`, and as the repeat of a killed run. */
async function ticksBehindLongRuns(app: Application): Promise<void> {
  const job = { name: 'import', workMs: 4500, noOverlap: true }
  const guarded = { name: 'guarded', workMs: 2500 }
  const repeated = { ...job, name: 'repeated', workMs: 9000, takeOver: true, leaseMs: 4000 }
  const croner = new CronerJob('* * * * * *', { protect: () => app.note('protect') })
  app.schedule([job, guarded, repeated])
  for (let second = 0; second < 12; second++) {
    for (const name of app.cluster.names) app.ring(guarded, name, croner)
    await app.tick(job, `n${1 + (second % 4)}`)
  }
  await app.tick(repeated, 'n1')
  app.end('n1')
  for (let second = 0; second < 15; second++) await app.tick(repeated, 'n2')
  await app.cluster.run(30_000)
  await app.readHistories([job, guarded, repeated])
}

/** A leave and a partition abort runs that return, throw the reason, or have not asked for a signal. */
async function abortedRuns(app: Application): Promise<void> {
  const stops = { name: 'stops', workMs: 20_000, withSignal: true }
  const errorOf = (signal?: AbortSignal) => signal?.reason
  const throws = { ...stops, name: 'throws', takeOver: true, errorOf }
  const alone = { ...throws, name: 'alone', noOverlap: true }
  const ignores = { name: 'ignores', workMs: 8000, takeOver: true }
  const outvoted: Job = { ...throws, name: 'outvoted', quorum: 'majority', leaseMs: 6000 }
  const jobs = [stops, throws, alone, ignores, outvoted]
  app.schedule(jobs)
  for (const job of [stops, throws, alone, ignores]) await app.tick(job, 'n1')
  const leaving = app.watch('n1 leaves', app.cluster.node('n1').leave())
  await app.tick(alone, 'n1', ['n2', 'n3'])
  await app.cluster.complete(leaving)
  await app.cluster.run(30_000)
  await app.tick(outvoted, 'n2')
  app.cluster.partition(['n2'], { healMs: 25_000 })
  await app.cluster.run(12_000)
  await app.tick(outvoted, 'n2')
  await app.cluster.run(60_000)
  await app.readHistories(jobs)
}

/** Each process counts croner's interval from its own start, so the ticks fall into different seconds. */
async function intervalsFromOwnStarts(app: Application): Promise<void> {
  const job = { name: 'poll', workMs: 100 }
  const croner = new CronerJob('* * * * * *', { interval: 5 })
  app.schedule([job])
  for (let second = 0; second < 30; second++) {
    const name = `n${1 + (second % 5)}`
    if (second === 12) app.end(app.runnerOf(job))
    if (app.cluster.names.includes(name)) app.ring(job, name, croner)
    await app.cluster.run(1000)
  }
  await app.readHistories([job])
}

/** The history is read after a success, failures, a loss, a partition, a pause, and a run that outlasts its leave. */
async function eachResult(app: Application): Promise<void> {
  const errors = [undefined, Object.assign(new Error('no'), { code: 'E_DB' }), new RangeError(), 1]
  const job = { name: 'report', workMs: 1500, errorOf: () => errors.shift() }
  const long = { name: 'long', workMs: 70_000 }
  const jobs = [job, long, { name: 'never', workMs: 0 }]
  const readAfter = async (ms: number) => {
    await app.cluster.run(ms)
    await app.readHistories([...jobs, { name: 'unknown' }])
  }
  app.schedule(jobs)
  app.cluster.skewClock('n4', 90_000)
  for (const name of ['n1', 'n2', 'n3', 'n4']) {
    await app.tick(job, name)
    await readAfter(3000)
  }
  await app.tick(long, 'n1')
  app.cluster.partition(['n1', 'n2'], { healMs: 45_000 })
  await readAfter(40_000)
  await readAfter(60_000)
  await app.tick(job, 'n5')
  app.end('n5')
  await readAfter(35_000)
  await app.tick(long, 'n2')
  app.cluster.freeze('n3', 250_000)
  await app.cluster.run(260_000)
  app.start('n6', jobs, { livesOn: true })
  await app.cluster.run(3000)
  await app.tick(long, 'n6')
  await app.leave('n6')
  await readAfter(80_000)
}

/** Jobs of `cron`, as Nest registers them: one succeeds, one throws, and one is killed. */
async function jobsOfRegistry(app: Application): Promise<void> {
  let runner = ''
  const registries = app.cluster.nodes.map((node) => {
    let runs = 0
    const onTick = async () => {
      runner = node.name
      app.note('begins on', node.name)
      await app.sleep(node, 2500)
      if (++runs === 2) throw new RangeError('no')
    }
    const errorHandler = (error: unknown) => app.note('error on', node.name, error)
    const job = new CronJob(onTick, errorHandler)
    const jobs = new Map([['report', job]])
    runCronJobsOnce(node, { getCronJobs: () => jobs }, { takeOver: true, leaseMs: 4000 })
    return { node, job }
  })
  for (let second = 0; second < 14; second++) {
    if (second === 7) app.end(runner)
    for (const { node, job } of registries) {
      if (app.cluster.nodes.includes(node)) void app.watch('tick', job.fireOnTick())
      await app.cluster.run(50)
    }
    await app.cluster.run(850)
  }
  await app.cluster.run(20_000)
  await app.readHistories([{ name: 'report' }])
}

/** All members are replaced while runs are open. Then two leave at once, and one beside a lost host. */
async function deploymentOfJobs(app: Application): Promise<void> {
  const jobs = numbered(9)
  app.schedule(jobs, ['n1', 'n2', 'n3'])
  for (const [at, job] of jobs.entries()) await app.tick(job, `n${1 + (at % 3)}`)
  await app.deploy(jobs)
  await app.readHistories(jobs)
  await app.leave('n1-next', 'n2-next')
  app.end('n3-next', 'crash')
  await app.leave('n4-next')
  await app.readHistories(jobs)
  await app.leave('n5-next')
}

/** More counts than one batch holds move while hits go on: to new members, from a leaf, and to no member at last. */
async function deploymentOfCounts(app: Application): Promise<void> {
  const { cluster } = app
  await cluster.complete(app.hit(2100, [cluster.node('n1')]))
  await cluster.complete(app.hit(40))
  app.start('n5')
  await cluster.complete(Promise.all([app.hit(40), app.watch('n1', cluster.node('n1').leave())]))
  cluster.freeze('n3', 5000)
  await app.leave('n2')
  await cluster.complete(app.hit(40))
  app.start('n6')
  cluster.blockInbound(['n6'])
  await cluster.complete(app.hit(40))
  await cluster.run(40_000)
  app.end('n4')
  app.start('n4')
  await cluster.complete(app.hit(40))
  app.start('n7')
  await cluster.run(3000)
  await app.leave('n3', 'n4')
  await cluster.complete(app.hit(40, [cluster.node('n5'), cluster.node('n6')]))
  await app.leave('n5')
}

/** Above 16 members, a member asks only those that it needs. Some here have neither jobs nor limits. */
async function changesAmongMany(app: Application): Promise<void> {
  const { cluster } = app
  const jobs = [...numbered(4), { name: 'repeated', workMs: 15_000, takeOver: true }]
  const services = () => cluster.nodes.filter(({ name }) => !['n19', 'n20'].includes(name))
  const calls = async (round: number) => {
    const claims = services().map((node) =>
      app.watch('claim', node.claim(`key ${round}`, { ttlMs: 30_000 })),
    )
    await cluster.complete(Promise.all([app.hit(60, services()), ...claims]))
  }
  app.schedule(jobs, cluster.names.slice(0, 8))
  await calls(1)
  for (const job of jobs) await app.tick(job, 'n4')
  app.start('n21', jobs)
  await calls(2)
  await app.leave('n4', 'n5')
  app.end('n6')
  app.start('n6', jobs)
  app.end('n9', 'crash')
  await calls(3)
  await cluster.run(45_000)
  await calls(1)
  await app.readHistories(jobs, [cluster.node('n6'), cluster.node('n20'), cluster.node('n21')])
  await app.leave('n10', 'n11', 'n12')
  await calls(2)
}
