// Finds out what a job in Nest's registry has thrown. `cron` catches the errors of its callbacks, so
// this file wraps those. Nest catches the error of a method with `@Cron` even earlier, and only logs it.
// So this file also watches Nest's logger, and the async context says which run an error belongs to.

import { AsyncLocalStorage } from 'node:async_hooks'
import { ofProcess } from '../../host/base/copies.ts'

type Callback = (this: unknown, ...args: unknown[]) => unknown

interface WatchedRun {
  readonly errors: unknown[]
  /** The last logged error, if it was one that Nest has caught. */
  caught?: Promise<readonly unknown[]>
  readonly callbacks: Promise<unknown>[]
}

/** The context of the logger in Nest's `ScheduleExplorer`. */
const SCHEDULER = 'Scheduler'
const PENDING = Symbol('pending')

const { current, watched } = ofProcess('runs of Nest', () => ({
  current: new AsyncLocalStorage<WatchedRun>(),
  watched: new WeakSet<object>(),
}))

/** The registry has a logger of the same class as the scheduler. Its lines stay as they are. */
export function watchLogger(registry: object): void {
  const shared = Object.getPrototypeOf(Reflect.get(registry, 'logger') ?? {})
  const error: unknown = shared?.error
  if (typeof error !== 'function' || watched.has(shared)) return
  watched.add(shared)
  shared.error = function (this: { readonly context?: string } | undefined, ...args: unknown[]) {
    const run = current.getStore()
    if (run !== undefined && this?.context === SCHEDULER)
      run.caught = endsNow(run).then((wasCaught) => (wasCaught ? [args[0]] : []))
    return Reflect.apply(error, this, args)
  }
}

/**
 * The application may have a logger of the same name. But only Nest logs in the step that ends the callback:
 * after a line of the method, Nest still has to await its result.
 */
async function endsNow({ callbacks }: WatchedRun): Promise<boolean> {
  await undefined
  const [callback = PENDING] = callbacks
  return (await Promise.race([callback, PENDING]).catch(() => {})) !== PENDING
}

/** Fires a job. `errors` resolves when its callbacks have ended, also without `waitForCompletion`. */
export function fireWatched(job: object, fire: () => unknown) {
  const run: WatchedRun = { errors: [], callbacks: [] }
  const callbacks: unknown = Reflect.get(job, '_callbacks')
  if (Array.isArray(callbacks)) Reflect.set(job, '_callbacks', callbacks.map(watchCallback))
  const fired = current.run(run, async () => fire())
  return { fired, errors: errorsOf(run, fired) }
}

async function errorsOf(run: WatchedRun, fired: Promise<unknown>): Promise<readonly unknown[]> {
  await Promise.allSettled([fired])
  const results = await Promise.allSettled(run.callbacks)
  const rejections = results.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []))
  return [...run.errors, ...((await run.caught) ?? []), ...rejections]
}

function watchCallback(callback: Callback): Callback {
  if (watched.has(callback)) return callback
  const watching: Callback = function (...args) {
    const run = current.getStore()
    try {
      const result = Reflect.apply(callback, this, args)
      if (!(result instanceof Promise)) return result
      run?.callbacks.push(result)
      // A rejection that `cron` does not handle must stay unhandled.
      return result.then()
    } catch (error) {
      run?.errors.push(error)
      throw error
    }
  }
  watched.add(watching)
  return watching
}
