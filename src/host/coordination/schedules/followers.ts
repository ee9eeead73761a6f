// The scheduled jobs of this process that look for open and missed runs. It refers to them weakly, so a job that the
// application has dropped is freed. New jobs are kept for a while: a scheduler drops a job whose only date
// has passed, and its run may still need a repeat.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis } from '../../../core/index.ts'
import type { PlannedRun } from './job-record.ts'
import { JOBS_MAX } from './job-records.ts'

export interface Review {
  /** The record may lack the runs of these times, so the seats must be asked first. */
  readonly needsFresh: boolean
  /** The next planned time, as Unix time. */
  readonly nextMs: Millis | undefined
}

export interface Follower {
  /** Receives each open run of its job, again and again. */
  found(run: PlannedRun): void
  /** Looks for planned times that have passed without a run. `isFresh`: a quorum has just sent the job's record. */
  review(isFresh: boolean): Review
}

const NEW_MS = 10_000
const NEW_MAX = 256
/** A further follower of one job replaces the newest. */
const PER_JOB_MAX = 16

export class Followers {
  readonly #refsByJob = new BoundedMap<string, readonly WeakRef<Follower>[]>(JOBS_MAX)
  readonly #newByJob = new BoundedMap<string, { follower: Follower; sinceMs: Millis }>(NEW_MAX)
  readonly #freed = new FinalizationRegistry<string>((job) => {
    if (this.of(job) === undefined) this.#refsByJob.delete(job)
  })

  /** Returns whether the job had no follower. */
  add(job: string, follower: Follower, nowMs: Millis): boolean {
    const earlier = this.#livingOf(job).slice(0, PER_JOB_MAX - 1)
    this.#refsByJob.setNewest(job, [...earlier, new WeakRef(follower)])
    this.#newByJob.setNewest(job, { follower, sinceMs: nowMs })
    this.#freed.register(follower, job)
    return earlier.length === 0
  }

  /** The newest follower that the application has not dropped. */
  of(job: string): Follower | undefined {
    return this.#livingOf(job).at(-1)?.deref()
  }

  countOf(job: string): number {
    return this.#livingOf(job).length
  }

  jobs(): readonly string[] {
    return [...this.#refsByJob.keys()]
  }

  /** Stops keeping new followers alive, once they have received the runs that were open at this time. */
  weakenNew(atMs: Millis): void {
    for (const [job, { sinceMs }] of this.#newByJob)
      if (atMs >= sinceMs + NEW_MS) this.#newByJob.delete(job)
  }

  #livingOf(job: string): readonly WeakRef<Follower>[] {
    return this.#refsByJob.get(job)?.filter((ref) => ref.deref() !== undefined) ?? []
  }
}
