// `singleton`: keeps one task running in the cluster. Each member that may run it waits for its lease
// until it is stopped.

import { BACK_OFF_MS_MAX, backOffMs } from '../../core/base/back-off.ts'
import type { NodeOnce, OnceRun, SingletonOptions } from '../api/once-api.ts'
import { awaitAs, isAwaitedBy } from '../base/async/awaiters.ts'
import { bindContext } from '../base/async/context.ts'
import { onAbort } from '../base/async/on-abort.ts'
import { invariant } from '../base/invariant.ts'
import type { Activity } from '../reports/activity/activity.ts'
import { checkSingleton } from './checks.ts'
import { keyOf } from './leases/caller/call.ts'
import type { Lease } from './leases/caller/lease.ts'
import type { Leases } from './leases/caller/leases.ts'
import { withTitle } from './leases/caller/misses.ts'

/** After a task has thrown, other members get the first chance to run it. */
const YIELD_MS = 200
/** How often a node without the tags reads its own again. */
const TAGS_EVERY_MS = 1000

export interface SingletonsParts {
  readonly leases: Leases
  readonly activity: Activity
  /** The value of a tag of this node. */
  readonly tag: (key: string) => string | undefined
}

interface Task {
  readonly name: string
  readonly run: (run: OnceRun) => unknown
  readonly options: SingletonOptions
  readonly stopped: AbortSignal
  /** Failures since the last run that lasted as long as the longest pause. */
  retries: number
}

export class Singletons {
  readonly #parts: SingletonsParts
  readonly #leaseByTask = new Map<Task, Lease>()

  constructor(parts: SingletonsParts) {
    this.#parts = parts
  }

  readonly singleton: NodeOnce['singleton'] = (name, run, options = {}) => {
    checkSingleton(name, run, options)
    const { ended } = this.#parts.leases.pauses
    if (ended !== undefined) throw withTitle(ended, { kind: 'singleton', name })
    const stop = new AbortController()
    const task = { name, run: bindContext(run), options, stopped: stop.signal, retries: 0 }
    const running = this.#keepRunning(task)
    return async () => {
      stop.abort()
      const lease = this.#leaseByTask.get(task)
      lease?.abort(stop.signal.reason)
      // A task that waited for its own end would keep the key for ever.
      if (lease !== undefined && (await isAwaitedBy(this.#awaiterOf(lease)))) return
      await running
    }
  }

  runs(name: string): boolean {
    return [...this.#leaseByTask].some(([task, lease]) => task.name === name && !lease.loss)
  }

  /** Stops the tasks whose tags this node no longer has. */
  tagsChanged(): void {
    for (const [task, lease] of this.#leaseByTask) {
      if (!this.#mayRun(task))
        lease.abort(new Error(`singleton ${task.name}: this node no longer has the tags`))
    }
  }

  #awaiterOf({ token }: Lease): string {
    return `singleton ${this.#parts.leases.host.processId}-${token}`
  }

  #mayRun({ options, stopped }: Task): boolean {
    const tags = Object.entries(options.tags ?? {})
    return !stopped.aborted && tags.every(([key, value]) => this.#parts.tag(key) === value)
  }

  async #keepRunning(task: Task): Promise<void> {
    const { leases } = this.#parts
    const { name, options, stopped: signal } = task
    const key = keyOf('singleton', name)
    const isOver = () => signal.aborted || leases.pauses.ended !== undefined
    while (!isOver()) {
      try {
        if (this.#mayRun(task)) {
          const call = { ...options, kind: 'singleton', name, key, signal } as const
          await this.#hold(task, await leases.lineCalls.awaitLease(call))
        } else await leases.pauses.pause(TAGS_EVERY_MS, { signal })
      } catch (error) {
        if (!isOver()) await this.#backOff(task, error)
      }
    }
  }

  async #hold(task: Task, lease: Lease): Promise<void> {
    invariant(!this.#leaseByTask.has(task), 'a task releases one lease before it gets the next')
    this.#leaseByTask.set(task, lease)
    const isHeld = !lease.wasAborted && !lease.loss && !this.#parts.leases.pauses.ended
    if (this.#mayRun(task) && isHeld) await this.#run(task, lease)
    this.#leaseByTask.delete(task)
    lease.release()
    await this.#parts.leases.pauses.pause(YIELD_MS, { signal: task.stopped })
  }

  async #run(task: Task, lease: Lease): Promise<void> {
    const { clock } = this.#parts.leases.host
    const { signal, token } = lease
    const startMs = clock.now()
    const end = this.#parts.activity.jobs.beginRun('singleton', task.name)
    try {
      await awaitAs(this.#awaiterOf(lease), () => task.run({ signal, token }))
      if (!signal.aborted) await new Promise<void>((resolve) => onAbort(signal, resolve))
      end(lease.loss === undefined ? 'succeeded' : 'interrupted')
    } catch (error) {
      end(signal.aborted ? 'interrupted' : 'failed')
      if (signal.aborted) return
      lease.abort(error)
      if (clock.now() - startMs >= BACK_OFF_MS_MAX) task.retries = 0
      // The lease is kept meanwhile, so that the pause holds for the whole cluster.
      await this.#backOff(task, error)
    }
  }

  async #backOff(task: Task, err: unknown): Promise<void> {
    const { host, pauses } = this.#parts.leases
    const { name, stopped } = task
    const pauseMs = backOffMs(task.retries++)
    host.logger.error(
      { singleton: name, backOffMs: pauseMs, err },
      'a singleton has failed; it starts again after a pause',
    )
    await pauses.pause(pauseMs, { signal: stopped }).catch(() => {})
  }
}
