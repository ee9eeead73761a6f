// Runs the jobs of a simulation on worker threads, or on this thread if there are none, as in
// tests. The results do not depend on which thread runs a job.

import { setImmediate } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import type { Job } from './jobs.ts'

/** The workers of a simulation. */
export interface WorkerPool {
  /** Number of jobs that run at the same time. */
  readonly size: number
  /** Runs a job; rejects with the error that the job throws. */
  readonly give: <I, O>(job: Job<I, O>, input: I) => Promise<O>
  /** Stops all workers at once; jobs that are still running never resolve. */
  readonly dismiss: () => Promise<void>
}

/** A message that asks a worker to run a job. */
export interface Order {
  readonly id: number
  readonly name: string
  /** The input of the job with that name; the type cannot be checked across threads. */
  readonly input: never
}

export type Answer =
  { readonly id: number; readonly output: unknown } | { readonly id: number; readonly error: Error }

/** Runs jobs on this thread. It yields before each job, so that the user can interrupt it. */
export function soloPool(): WorkerPool {
  return {
    size: 1,
    give: async (job, input) => {
      await setImmediate()
      return await job.run(input)
    },
    dismiss: async () => undefined,
  }
}

/** Runs jobs on `size` worker threads with the module at `url`; they start with their first job. */
export function threadPool(url: URL, size: number): WorkerPool {
  const threads = Array.from({ length: size }, () => new Thread(url))
  return {
    size,
    give: (job, input) => {
      const idle = threads.reduce((best, one) => (one.waiting < best.waiting ? one : best))
      return idle.give(job, input)
    },
    dismiss: async () => void (await Promise.all(threads.map((one) => one.dismiss()))),
  }
}

interface Waiting {
  readonly resolve: (output: never) => void
  readonly reject: (error: unknown) => void
}

class Thread {
  readonly #url: URL
  #worker: Worker | undefined
  #lastId = 0
  readonly #waitingById = new Map<number, Waiting>()

  constructor(url: URL) {
    this.#url = url
  }

  get waiting(): number {
    return this.#waitingById.size
  }

  give<I, O>(job: Job<I, O>, input: I): Promise<O> {
    this.#worker ??= this.#started()
    const id = ++this.#lastId
    this.#worker.postMessage({ id, name: job.name, input })
    return new Promise((resolve, reject) => {
      this.#waitingById.set(id, { resolve, reject })
    })
  }

  async dismiss(): Promise<void> {
    this.#waitingById.clear()
    await this.#worker?.terminate()
  }

  #started(): Worker {
    const worker = new Worker(this.#url)
    worker.on('message', (answer) => this.#take(answer))
    worker.on('error', (error) => this.#failAll(error))
    worker.on('exit', () => this.#failAll(new Error('a worker thread ended before its job')))
    return worker
  }

  #take(answer: { readonly id: number; readonly output: never; readonly error?: Error }): void {
    const waiting = this.#waitingById.get(answer.id)
    this.#waitingById.delete(answer.id)
    if (answer.error === undefined) waiting?.resolve(answer.output)
    else waiting?.reject(answer.error)
  }

  #failAll(error: unknown): void {
    for (const { reject } of this.#waitingById.values()) reject(error)
    this.#waitingById.clear()
  }
}
