// The scheduled jobs of this process that look for open runs. It refers to them weakly, so a job that the
// application has dropped is freed. New jobs are kept for a while: a scheduler drops a job whose only date
// has passed, and its run may still need a repeat.

import type { Millis } from '../../core/index.ts'
import { JOBS_MAX, type PlannedRun } from './run-notes.ts'

export interface Follower {
  /** Receives each open run of its job, again and again. */
  found(run: PlannedRun): void
}

const NEW_MS = 10_000
const NEW_MAX = 256

export class Followers {
  readonly #refByJob = new Map<string, WeakRef<Follower>>()
  readonly #newByJob = new Map<string, { readonly follower: Follower; readonly sinceMs: Millis }>()
  readonly #freed = new FinalizationRegistry<string>((job) => {
    if (this.of(job) === undefined) this.#refByJob.delete(job)
  })

  /** Replaces an earlier follower of the job. Returns whether there was none. */
  add(job: string, follower: Follower, nowMs: Millis): boolean {
    const isNew = !this.#refByJob.has(job)
    setNewest(this.#refByJob, job, new WeakRef(follower), JOBS_MAX)
    setNewest(this.#newByJob, job, { follower, sinceMs: nowMs }, NEW_MAX)
    this.#freed.register(follower, job)
    return isNew
  }

  of(job: string): Follower | undefined {
    return this.#refByJob.get(job)?.deref()
  }

  jobs(): readonly string[] {
    return [...this.#refByJob.keys()]
  }

  /** The followers have received the runs that were open at this time. */
  served(atMs: Millis): void {
    for (const [job, { sinceMs }] of this.#newByJob)
      if (atMs >= sinceMs + NEW_MS) this.#newByJob.delete(job)
  }
}

function setNewest<T>(map: Map<string, T>, key: string, value: T, sizeMax: number): void {
  map.delete(key)
  map.set(key, value)
  if (map.size > sizeMax) map.delete(map.keys().next().value ?? key)
}
