// Refuses what a Nest application would run in every process although it calls `runCronJobsOnce`: a `@Cron` without a
// name, an `@Interval`, and the jobs of a second scheduler.
//
// Nest's registry does not say which entries come from decorators. The stack does: Nest's orchestrator adds those.

import { ofProcess } from '../../host/base/copies.ts'
import { configError } from '../../host/base/texts.ts'
import type { CronJob } from './schedules.ts'

interface Registry {
  readonly getCronJobs: () => ReadonlyMap<string, unknown>
}

interface Mount {
  readonly registry: WeakRef<Registry>
  readonly wasGuarded: boolean
}

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/
const FRAMES = 16

const { guarded, mountByName } = ofProcess('registries of Nest', () => ({
  /** The registries that `runCronJobsOnce` has got, and their prototypes. */
  guarded: new WeakSet<object>(),
  /** One entry for each name in a `@Cron` of the program. */
  mountByName: new Map<string, Mount>(),
}))

/** Whether the present call adds the job or interval of a decorator. */
export function isMounting(): boolean {
  const { stackTraceLimit } = Error
  Reflect.set(Error, 'stackTraceLimit', FRAMES)
  const { stack } = new Error()
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit)
  return /\bmount(Cron|Intervals)\b/.test(String(stack))
}

/** Nest makes up a UUID for a `@Cron` without a name. One that the application has chosen may be the id of a row. */
export function checkJobName(name: string, job: CronJob & { readonly name?: string }): void {
  if (!UUID.test(name) || job.name === name) return
  throw configError(
    `@Cron('${job.cronTime.source}') has no name, so each process would run it; give it one, the same on all members. If ${name} is your own id, pass requireNames: false`,
  )
}

export function intervalError(name: string): Error {
  return configError(
    `@Interval${UUID.test(name) ? '' : ` ${name}`} runs in each process; use @Cron to run it once, or pass allowIntervals: true if each process should run it`,
  )
}

/**
 * A second `ScheduleModule.forRoot()` has a registry of its own, and starts all jobs again. So this watches the class of
 * the registry, and throws when one name runs both in a registry that hearsay has got and in another one.
 */
export function guardRegistry(registry: Registry): void {
  guarded.add(registry)
  const shared = Object.getPrototypeOf(registry)
  const add: unknown = shared?.addCronJob
  if (typeof add !== 'function' || guarded.has(shared)) return
  guarded.add(shared)
  shared.addCronJob = function (this: Registry, name: string, job: unknown) {
    Reflect.apply(add, this, [name, job])
    if (!UUID.test(name) && isMounting()) noteMount(this, name)
  }
}

function noteMount(registry: Registry, name: string): void {
  const earlier = mountByName.get(name)
  const other = earlier?.registry.deref()
  const isGuarded = guarded.has(registry)
  mountByName.set(name, { registry: new WeakRef(registry), wasGuarded: isGuarded })
  if (!other?.getCronJobs().has(name)) return
  // Several applications in one process, as in a test, may each call `runCronJobsOnce` after their start.
  if (isGuarded ? guarded.has(other) : !earlier?.wasGuarded) return
  throw configError(
    `a second scheduler of Nest has the job ${name}, and would run it in each process; call ScheduleModule.forRoot() only once`,
  )
}
